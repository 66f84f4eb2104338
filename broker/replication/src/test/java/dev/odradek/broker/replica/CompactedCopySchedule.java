package dev.odradek.broker.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes and deletes the keys of a compacted partition while replicas are added and removed, the
/// leader changes, and each broker compacts at its own times. A fetch returns at most one of the
/// small segments, so a new replica's copy spans several steps.
final class CompactedCopySchedule {
    /// Each ISR member has the latest value of every key, and no deleted key.
    static final NamedInvariant ISR_HAS_LATEST_VALUES = NamedInvariant.of("IsrHasLatestValues");

    private static final int STEPS = 200;
    private static final int KEYS = 12;
    private static final int DELETE_RETENTION_MS = 500;
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with(SegmentConfig.DEFAULTS.withSegmentBytes(200))
                    .with(new RetentionConfig(false, -1, -1, 60_000))
                    .with(new CompactionConfig(true, DELETE_RETENTION_MS, 0, Long.MAX_VALUE, 0));
    private static final CleanerLimits WITHOUT_THREADS =
            new CleanerLimits(true, 0, 1 << 16, 0.9, 1 << 16, Double.MAX_VALUE, 15_000);

    private final SplittableRandom random;
    private final ReplicaCluster cluster;
    private final Map<String, String> model = new TreeMap<>();

    CompactedCopySchedule(long seed) throws IOException {
        random = new SplittableRandom(seed);
        cluster = new ReplicaCluster(seed);
        for (ReplicaNode node : cluster.nodes.values()) {
            node.config = CONFIG;
            node.logs.cleaner().start(WITHOUT_THREADS);
        }
    }

    void run() throws IOException {
        cluster.create(0, 1, 1, 2, 3);
        for (int i = 0; i < STEPS; i++) {
            step();
            cluster.tasks.runForMs(random.nextInt(1, 8));
            for (int id : cluster.registration(0).isr()) {
                Map<String, String> values = valuesOf(cluster.replica(id, 0).log());
                ViolationException.check(
                        values.equals(model),
                        ISR_HAS_LATEST_VALUES,
                        "broker %d has %s instead of %s",
                        id,
                        values,
                        model);
            }
        }
    }

    private void step() {
        int id = random.nextInt(1, cluster.nodes.size() + 1);
        List<Integer> isr = cluster.registration(0).isr();
        switch (random.nextInt(12)) {
            case 0 -> cluster.tasks.runForMs(random.nextInt(4 * DELETE_RETENTION_MS));
            case 1, 2 -> cluster.node(id).logs.cleaner().cleanOne();
            case 3, 4, 5 ->
                    cluster.elect(
                            0, isr.get(random.nextInt(isr.size())), isr.toArray(Integer[]::new));
            case 6, 7 -> addOrRemoveReplica(id);
            default ->
                    write(
                            "key" + random.nextInt(KEYS),
                            random.nextBoolean() ? null : "value" + random.nextInt(100));
        }
    }

    private void addOrRemoveReplica(int id) {
        PartitionRegistration partition = cluster.registration(0);
        var replicas = new ArrayList<>(partition.replicas());
        if (!replicas.contains(id)) {
            replicas.add(id);
        } else if (id != partition.leader() && replicas.size() > 2) {
            replicas.remove((Integer) id);
        }
        Integer[] isr = partition.isr().stream().filter(replicas::contains).toArray(Integer[]::new);
        cluster.publish(ReplicaCluster.change(0, partition.leader(), isr).replicas(replicas));
    }

    /// Appends a record, and waits until it is committed.
    private void write(String key, @Nullable String value) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(Compression.NONE))) {
            builder.append(
                    cluster.clock.wallMs(),
                    key.getBytes(UTF_8),
                    value == null ? null : value.getBytes(UTF_8));
            builder.finish();
        }
        Partition leader = cluster.replica(cluster.registration(0).leader(), 0);
        assertThat(leader.append(batch, AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Appended.class);
        PartitionLog log = leader.log();
        assertThat(
                        cluster.tasks.runUntil(
                                () -> log.highWatermark() == log.logEndOffset(),
                                ReplicaNode.LAG_MS))
                .as("the record is committed")
                .isTrue();
        model.compute(key, (_, _) -> value);
    }

    private static Map<String, String> valuesOf(PartitionLog log) throws IOException {
        Map<String, String> values = new TreeMap<>();
        long offset = log.logStartOffset();
        while (log.read(offset, Integer.MAX_VALUE, ReadBound.LOG_END, true)
                        instanceof LogSlice slice
                && !slice.isEmpty()) {
            ByteBuf bytes = Unpooled.buffer();
            slice.readInto(bytes);
            slice.release();
            var scanner = new BatchScanner().over(bytes);
            while (scanner.next()) {
                apply(scanner.batch(), values);
                offset = scanner.batch().nextOffset();
            }
        }
        return values;
    }

    private static void apply(RecordBatchView batch, Map<String, String> values) {
        try (var cursor = new RecordCursor(Integer.MAX_VALUE)) {
            cursor.open(batch);
            while (cursor.next()) {
                String key = requireNonNull(cursor.key()).toString(UTF_8);
                ByteBuf value = cursor.value();
                values.compute(key, (_, _) -> value == null ? null : value.toString(UTF_8));
            }
        }
    }
}
