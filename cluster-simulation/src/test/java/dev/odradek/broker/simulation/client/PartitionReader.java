package dev.odradek.broker.simulation.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.MissingRecords;
import dev.odradek.broker.simulation.invariant.RecordSink;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a partition from the beginning, and reports a violation if offsets are skipped, or records
/// that it has read are truncated. It continues at the log start after a deletion or a permitted
/// loss, so its sink may then receive records again.
///
/// Each reader is a consumer with its own connections, because a consumer has only one fetch in
/// flight to each broker.
public final class PartitionReader {
    public static final NamedInvariant NO_OFFSET_SKIPPED = NamedInvariant.of("NoOffsetSkipped");

    private static final byte READ_COMMITTED = 1;
    private static final int WAIT_MS = 500;
    private static final int FETCHES_PER_LOOKUP = 8;
    private static final long LATEST_TIMESTAMP = -1;
    private static final int BYTES_MAX = 256 * 1024;

    private final TopicPartition partition;
    private final ClusterClient client;
    private final ClusterClient.Connections connections;
    private final RecordSink sink;
    private final boolean committedOnly;
    private final MissingRecords missing;
    private final RecordCursor cursor = new RecordCursor(BYTES_MAX);
    private long position;
    private @Nullable PeerAddress replica;
    private LongSupplier replicaStart = () -> 0;
    private long endOffset = Long.MAX_VALUE;
    private int lastEpoch = -1;

    /// Creates a reader of a partition that keeps all its records.
    public PartitionReader(
            TopicPartition partition,
            ClusterClient client,
            RecordSink sink,
            boolean committedOnly) {
        this(partition, client, sink, committedOnly, MissingRecords.NONE);
    }

    /// @param committedOnly whether to use the `read_committed` isolation level
    public PartitionReader(
            TopicPartition partition,
            ClusterClient client,
            RecordSink sink,
            boolean committedOnly,
            MissingRecords missing) {
        this.missing = missing;
        this.partition = partition;
        this.client = client;
        this.connections = client.newConnections();
        this.sink = sink;
        this.committedOnly = committedOnly;
    }

    /// Reads a range of offsets from one replica, and then stops.
    ///
    /// @param from the replica's log start offset, which its own retention can move past the
    ///   leader's
    public void readReplica(PeerAddress broker, LongSupplier from, long until) {
        replica = broker;
        replicaStart = from;
        position = from.getAsLong();
        endOffset = until;
        read();
    }

    public boolean isDone() {
        return position >= endOffset;
    }

    public void read() {
        if (isDone()) {
            return;
        }
        ClusterClient.Leader leader = client.leader(partition);
        if (leader == null) {
            client.refresh();
            readLater();
            return;
        }
        PeerAddress broker = replica == null ? leader.address() : replica;
        connections.send(broker, Apis.FETCH, _ -> request(leader.epoch()), this::onOutcome);
        if (client.onceIn(FETCHES_PER_LOOKUP)) {
            lookUpBehindFetch(broker);
        }
    }

    /// The Java consumer requests the end offset and metadata on the connection of a waiting fetch.
    private void lookUpBehindFetch(PeerAddress broker) {
        if (client.onceIn(2)) {
            connections.refresh(broker, () -> {});
            return;
        }
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(partition.topic());
        topic.partitions()
                .add(
                        new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(partition.partition())
                                .timestamp(LATEST_TIMESTAMP));
        var request = new ListOffsetsRequest().replicaId(-1).topics(List.of(topic));
        connections.send(broker, Apis.LIST_OFFSETS, _ -> request, _ -> {});
    }

    private void readLater() {
        client.loop().schedule(ClusterClient.BACKOFF_MS, this::read);
    }

    private FetchRequest request(int leaderEpoch) {
        return new FetchRequest()
                .isolationLevel(committedOnly ? READ_COMMITTED : 0)
                .maxWaitMs(WAIT_MS)
                .minBytes(1)
                .maxBytes(BYTES_MAX)
                .topics(
                        List.of(
                                new FetchRequest.FetchTopic()
                                        .topic(partition.topic())
                                        .topicId(client.topicId(partition.topic()))
                                        .partitions(
                                                List.of(
                                                        new FetchRequest.FetchPartition()
                                                                .partition(partition.partition())
                                                                .currentLeaderEpoch(leaderEpoch)
                                                                .fetchOffset(position)
                                                                .lastFetchedEpoch(lastEpoch)
                                                                .partitionMaxBytes(BYTES_MAX)))));
    }

    private void onOutcome(PeerOutcome<FetchResponse> outcome) {
        if (!(outcome instanceof PeerOutcome.Responded<FetchResponse> responded)
                || responded.response().errorCode() != ErrorCode.NONE.code()) {
            client.refresh();
            readLater();
            return;
        }
        var data = responded.response().responses().getFirst().partitions().getFirst();
        ErrorCode error = ErrorCode.of(data.errorCode());
        if (Exemption.LEADER_HAS_WRONG_EPOCH.appliesIf(
                data.divergingEpoch().epoch() >= 0
                        && missing.hasWrongEpoch(partition, position - 1))) {
            lastEpoch = -1;
            readLater();
            return;
        }
        if ((error == ErrorCode.OFFSET_OUT_OF_RANGE || data.divergingEpoch().epoch() >= 0)
                && mayBeOutsideLog()) {
            long leaderStart =
                    Math.min(missing.logStart(partition), missing.retainedFrom(partition));
            position = Math.max(leaderStart, replicaStart.getAsLong());
            lastEpoch = -1;
            sink.readTo(partition, position);
            client.refresh();
            readLater();
            return;
        }
        if (error != ErrorCode.NONE) {
            ViolationException.check(
                    error.retriable() && error != ErrorCode.OFFSET_OUT_OF_RANGE,
                    History.NO_TRUNCATION_SEEN,
                    "%s returned %s for a fetch at offset %d",
                    partition,
                    error,
                    position);
            client.refresh();
            readLater();
            return;
        }
        ViolationException.check(
                data.divergingEpoch().epoch() < 0,
                History.NO_TRUNCATION_SEEN,
                "%s diverges from the records read before offset %d: %s",
                partition,
                position,
                data.divergingEpoch());
        boolean isValid =
                !(data.records() instanceof BufferedRecords(var buffer))
                        || readBatches(
                                new BatchScanner().over(buffer),
                                new AbortFilter(data.abortedTransactions()));
        sink.readTo(partition, position);
        if (isValid) {
            read();
        } else {
            readLater();
        }
    }

    /// A stale leader may not have reached the log start of the newest one.
    private boolean mayBeOutsideLog() {
        long retainedFrom = missing.retainedFrom(partition);
        return Exemption.DELETED_RECORDS.appliesIf(retainedFrom > 0 && position <= retainedFrom)
                || Exemption.PERMITTED_LOSS.appliesIf(
                        missing.isLostRecord(partition, position - 1, lastEpoch));
    }

    /// @return false if it has stopped at a damaged batch
    private boolean readBatches(BatchScanner scanner, AbortFilter filter) {
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (!batch.isCrcValid() || hasDamagedBaseOffset(batch)) {
                return false;
            }
            ViolationException.check(
                    batch.baseOffset() <= position
                            || (missing.isCompacted(partition)
                                    || partition.topic().startsWith(ClusterPlan.MIRROR_PREFIX)),
                    NO_OFFSET_SKIPPED,
                    "%s continues at offset %d instead of %d",
                    partition,
                    batch.baseOffset(),
                    position);
            if (filter.isVisible(batch)) {
                read(batch);
            } else if (!batch.isControl() && cursor.open(batch).next()) {
                sink.skipped(partition, cursor);
            }
            position = batch.nextOffset();
            lastEpoch = batch.partitionLeaderEpoch();
        }
        return scanner.end() != BatchScanner.End.MALFORMED;
    }

    /// The simulation damages only the high bits of a base offset, so the low ones tell the batch.
    private boolean hasDamagedBaseOffset(RecordBatchView batch) {
        long written = (int) batch.baseOffset();
        return Exemption.WRONG_BASE_OFFSET_SERVED.appliesIf(
                written != batch.baseOffset()
                        && missing.wasDamagedOnAnyLeader(partition, offset -> offset == written));
    }

    private void read(RecordBatchView batch) {
        cursor.open(batch);
        while (cursor.next()) {
            if (cursor.offset() >= position) {
                sink.read(partition, cursor);
            }
        }
    }
}
