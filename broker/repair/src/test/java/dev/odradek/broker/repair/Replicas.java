package dev.odradek.broker.repair;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.repair.OtherReplicas.Fault;
import dev.odradek.broker.repair.OtherReplicas.Read;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replicas of one partition, each with segments of its own size, and the fetches between them.
final class Replicas {
    static final int FETCH_BYTES = 700;

    final SimClock clock = new SimClock();
    final SimTasks tasks;
    final Records records;
    final List<Replica> all = new ArrayList<>();

    /// The IDs of the replicas that, like Kafka, send damaged batches unchecked.
    final Set<Integer> unchecked = new HashSet<>();

    /// The IDs of the replicas that have resigned, once for each time.
    final List<Integer> resignations = new ArrayList<>();

    final List<PartitionRange> givenUp = new ArrayList<>();

    ScrubSettings scrub;

    /// Whether each read reports its result twice, as only a bug would.
    boolean respondsTwice;

    /// Runs whenever a replica sends a read to another.
    Runnable onRead = () -> {};

    private final TaskQueue network;

    /// A successful read.
    record Fetched(ByteBuf batches, List<AbortedTransaction> aborted) {}

    Replicas(
            SplittableRandom random,
            int count,
            boolean isCompacted,
            ScrubSettings scrub,
            long checkpointMs) {
        this.tasks = new SimTasks(clock, random.split());
        this.records = new Records(random.split());
        this.scrub = scrub;
        this.network = tasks.queue("network", Integer.MAX_VALUE);
        var hosts = new SimNetwork(tasks, random.split());
        for (int id = 1; id <= count; id++) {
            LogConfig config =
                    LogConfig.defaults()
                            .with(
                                    SegmentConfig.DEFAULTS
                                            .withSegmentBytes(random.nextInt(1_500, 4_000))
                                            .withIndexIntervalBytes(300))
                            .with(
                                    new CompactionConfig(
                                            isCompacted,
                                            Math.max(2_000, checkpointMs),
                                            0,
                                            Long.MAX_VALUE,
                                            0));
            MetadataOrder order =
                    random.nextBoolean() ? MetadataOrder.ANY : MetadataOrder.JOURNALLED;
            all.add(
                    new Replica(
                            id,
                            new SimMachine(tasks, hosts, "broker" + id, random.split(), order),
                            config,
                            checkpointMs));
            start(all.getLast());
        }
    }

    /// Returns replicas with several segments, all flushed and checkpointed.
    static Replicas withClosedSegments(long seed, int count, ScrubSettings scrub) {
        var replicas = new Replicas(new SplittableRandom(seed), count, false, scrub, 1_000);
        replicas.append(120);
        replicas.tasks.runForMs(2_000);
        return replicas;
    }

    Replica get(int id) {
        return all.get(id - 1);
    }

    /// Appends batches, with transactions, to all replicas.
    void append(int batches) {
        for (int i = 0; i < batches; i++) {
            records.append(clock.wallMs(), true);
        }
        records.endTransactions(clock.wallMs());
        all.forEach(each -> each.catchUp(records));
    }

    void start(Replica replica) {
        replica.start(scrub, new Others(replica.id));
    }

    /// @return null if the read fails
    static @Nullable Fetched fetch(PartitionLog log, long offset, ReadBound bound) {
        try {
            if (!(log.read(offset, FETCH_BYTES, bound, true) instanceof LogSlice slice)) {
                return null;
            }
            try {
                ByteBuf batches = Unpooled.buffer();
                slice.readInto(batches);
                return new Fetched(batches, slice.abortedTransactions());
            } finally {
                slice.release();
            }
        } catch (IOException | LogFailureException | NodeCrashed e) {
            return null;
        }
    }

    /// Returns the bytes from the first header that reaches `offset`, in whichever file it is.
    private static ByteBuf readUnchecked(Replica source, long offset) {
        Long from = source.segments().floorKey(offset);
        for (byte[] content : source.segments().tailMap(from == null ? 0 : from, true).values()) {
            var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(content));
            while (scanner.next()) {
                if (scanner.batch().lastOffset() >= offset) {
                    int at = scanner.batch().at();
                    return Unpooled.copiedBuffer(
                            content, at, Math.min(content.length - at, FETCH_BYTES));
                }
            }
        }
        return Unpooled.EMPTY_BUFFER;
    }

    private final class Others implements OtherReplicas {
        private final int ownId;

        Others(int ownId) {
            this.ownId = ownId;
        }

        @Override
        public List<Source> of(PartitionLog log) {
            return all.stream().filter(each -> each.id != ownId).<Source>map(Peer::new).toList();
        }

        @Override
        public List<PartitionRange> givenUp(PartitionLog log) {
            return givenUp;
        }

        @Override
        public String commandToGiveUp(PartitionRange range) {
            return "give-up " + range;
        }

        @Override
        public boolean startAt(PartitionLog log, long offset) {
            boolean leads = ownId == 1;
            if (leads) {
                for (Replica each : all) {
                    each.log().deleteRecordsBefore(offset);
                    each.log().checkpointStartOffset(_ -> {});
                }
            }
            return leads;
        }

        @Override
        public boolean resign(PartitionLog log) {
            return resignations.add(ownId);
        }
    }

    private final class Peer implements OtherReplicas.Source {
        private final Replica source;

        Peer(Replica source) {
            this.source = source;
        }

        @Override
        public String name() {
            return "broker " + source.id;
        }

        @Override
        public boolean isInSync() {
            return true;
        }

        @Override
        public void read(long offset, Consumer<Read> onDone) {
            onRead.run();
            for (int i = respondsTwice ? 2 : 1; i > 0; i--) {
                network.schedule(5, () -> onDone.accept(read(offset)));
            }
        }

        private Read read(long offset) {
            if (!source.isRunning()) {
                return new Read.Failed("did not respond", Fault.UNAVAILABLE);
            }
            Fetched fetched =
                    unchecked.contains(source.id)
                            ? new Fetched(readUnchecked(source, offset), List.of())
                            : fetch(source.log(), offset, ReadBound.HIGH_WATERMARK);
            if (fetched == null) {
                return new Read.Failed(
                        "cannot read its copy either",
                        Fault.NO_COPY,
                        source.log().repair().unavailable().stream()
                                .filter(range -> range.contains(offset))
                                .mapToLong(DamagedRange::untilOffset)
                                .findAny()
                                .orElse(-1));
            }
            return fetched.batches().isReadable()
                    ? new Read.Records(fetched.batches())
                    : new Read.Failed("returned no committed records", Fault.UNAVAILABLE);
        }
    }
}
