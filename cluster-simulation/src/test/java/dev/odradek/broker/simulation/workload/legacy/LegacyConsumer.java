package dev.odradek.broker.simulation.workload.legacy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.LegacyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Reads a partition with one of the Fetch versions 0 to 3. Like an old client, it advances only
/// past messages, and knows no leader epochs.
public final class LegacyConsumer {
    public static final NamedInvariant READS_THE_LOG =
            NamedInvariant.of("LegacyConsumerReadsTheLog");
    public static final NamedInvariant NEVER_STUCK = NamedInvariant.of("LegacyConsumerNeverStuck");

    private static final int FIRST_VERSION_WITH_MAGIC_1 = 2;
    private static final int VERSION_WITH_SOFT_LIMITS = 3;
    private static final int BYTES_MAX = 4_096;
    private static final int WAIT_MS = 1_000;
    private static final long TIMEOUT_MS = 5_000;

    private final SimCluster cluster;
    private final ClusterClient client;
    private final TopicPartition partition;
    private final History history;
    private final short version;
    private final int bytesMax;
    private final List<Read> reads = new ArrayList<>();
    private @Nullable RawConnection connection;
    private ScheduledTask timer = () -> {};
    private long position;
    private long furthest;
    private long progressMs;

    /// @param value null if the offset was skipped
    private record Read(long offset, @Nullable Long value) {}

    LegacyConsumer(
            SimCluster cluster, ClusterClient client, TopicPartition partition, History history) {
        this.cluster = cluster;
        this.client = client;
        this.partition = partition;
        this.history = history;
        SplittableRandom random = cluster.newRandom();
        this.version = (short) random.nextInt(VERSION_WITH_SOFT_LIMITS + 1);
        // The smallest limit reads one batch at a time, which may be a marker.
        this.bytesMax = version == VERSION_WITH_SOFT_LIMITS && random.nextBoolean() ? 1 : BYTES_MAX;
    }

    void reconnect() {
        if (connection != null) {
            connection.close();
        }
        client.refresh();
        after(WAIT_MS / 2, this::connect);
    }

    private void connect() {
        if (client.leader(partition) instanceof ClusterClient.Leader leader) {
            after(TIMEOUT_MS, this::reconnect);
            connection = new RawConnection(client, leader.address(), "old-consumer", _ -> fetch());
        } else {
            reconnect();
        }
    }

    private void after(long delayMs, Runnable step) {
        timer.cancel();
        timer = client.loop().schedule(delayMs, step);
    }

    private void fetch() {
        var wanted =
                new FetchRequest.FetchPartition()
                        .partition(partition.partition())
                        .fetchOffset(position)
                        .partitionMaxBytes(bytesMax);
        var topic =
                new FetchRequest.FetchTopic().topic(partition.topic()).partitions(List.of(wanted));
        var request = new FetchRequest().maxWaitMs(WAIT_MS).minBytes(1).topics(List.of(topic));
        after(TIMEOUT_MS, this::reconnect);
        requireNonNull(connection).send(Apis.FETCH, version, request, this::onResponse);
    }

    private void onResponse(FetchResponse response) {
        long before = position;
        // A throttled response has no topics.
        for (var topic : response.responses()) {
            var data = topic.partitions().getFirst();
            if (data.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
                position =
                        Math.min(
                                cluster.durability.logStart(partition),
                                cluster.durability.retainedFrom(partition));
            }
            if (data.errorCode() != ErrorCode.NONE.code()) {
                reconnect();
                return;
            }
            if (data.records() instanceof BufferedRecords(var messages)) {
                read(new BatchScanner().over(messages));
            }
        }
        if (position > furthest) {
            furthest = position;
            progressMs = cluster.clock.monotonicMs();
        }
        after(position > before ? 0 : ClusterClient.BACKOFF_MS, this::fetch);
    }

    private void read(BatchScanner messages) {
        int magic = version < FIRST_VERSION_WITH_MAGIC_1 ? 0 : 1;
        while (messages.next()) {
            ViolationException.check(
                    messages.batch().magic() == magic && messages.batch().isCrcValid(),
                    READS_THE_LOG,
                    "%s got an unreadable message at offset %d",
                    this,
                    position);
            for (LegacyRecord record : LegacyBatches.records(messages.batch(), BYTES_MAX)) {
                while (position < record.offset()) {
                    reads.add(new Read(position++, null));
                }
                if (position == record.offset()) {
                    reads.add(new Read(position++, requireNonNull(record.value()).getLong(0)));
                    cluster.events.count(ClientEvent.LEGACY_RECORD_READ);
                }
            }
        }
    }

    long progressMs() {
        return progressMs;
    }

    void checkAtEnd() {
        ViolationException.check(
                history.endsBefore(partition, position),
                NEVER_STUCK,
                "%s is stuck at offset %d",
                this,
                position);
    }

    /// Compares the reads with those of current clients, which must be complete.
    void checkRecords() {
        for (Read read : reads) {
            Long known = history.valueAt(partition, read.offset);
            ViolationException.check(
                    Objects.equals(known, read.value)
                            || Exemption.DELETED_RECORDS.appliesIf(
                                    known == null
                                            && read.offset
                                                    < cluster.durability.retainedFrom(partition))
                            || Exemption.PERMITTED_LOSS.appliesIf(
                                    cluster.durability.isLost(partition, read.offset)),
                    READS_THE_LOG,
                    "%s got value %x at offset %d, where the log has %x",
                    this,
                    read.value,
                    read.offset,
                    known);
        }
    }

    @Override
    public String toString() {
        return "the consumer of %s with Fetch v%d".formatted(partition, version);
    }
}
