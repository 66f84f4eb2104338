package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.AbortFilter;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.workload.tier.CommittedLog.Status;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A consumer that reads old records of some partitions from one broker, leader or follower, until
/// it has left the remote tier. Every response is compared with the committed log.
public final class CatchUpRead {
    public static final NamedInvariant FETCH_LIMIT_KEPT = NamedInvariant.of("FetchLimitKept");

    private static final byte READ_COMMITTED = 1;
    private static final int WAIT_MS = 300;
    // More than one batch.
    private static final int BYTES_MIN = 300;
    private static final int BYTES_MAX = 3_000;

    private final ClusterClient client;
    private final PeerAddress broker;
    private final EventCounts events;
    private final List<Cursor> cursors = new ArrayList<>();
    private final boolean isCommittedOnly;
    private final int bytesMax;
    private final int partitionBytesMax;
    private int attemptsLeft;

    /// The position in one partition.
    private static final class Cursor {
        final Replica replica;
        final SimProcess process;
        final long endOffset;
        long offset;
        // The state of the log when the last request was sent.
        long localStart;
        long logEnd;
        int lastEpoch;

        Cursor(Replica replica, long offset) {
            this.replica = replica;
            this.process = replica.node().machine.process();
            this.offset = offset;
            // Includes the first local batch, so that the read crosses the seam of the tiers.
            this.endOffset =
                    Math.min(
                            replica.log().localStartOffset() + 1, replica.log().lastStableOffset());
        }

        void onRequest() {
            localStart = replica.log().localStartOffset();
            logEnd = replica.log().logEndOffset();
            lastEpoch = replica.log().epochs().epochForOffset(logEnd - 1);
        }

        /// Whether the broker has dropped the replica, rather than restarted.
        boolean isRemoved() {
            return !process.hasEnded() && !replica.isCurrent();
        }

        /// Whether the log may have lost records since the last request.
        boolean mayBeTruncated() {
            return !replica.isCurrent()
                    || replica.log().logEndOffset() < logEnd
                    || replica.log().epochs().epochForOffset(logEnd - 1) != lastEpoch;
        }

        @Override
        public String toString() {
            return replica + " at offset " + offset;
        }
    }

    /// @param attempts the number of responses without records after which the consumer gives up
    CatchUpRead(
            ClusterClient client,
            ClusterNode broker,
            int attempts,
            EventCounts events,
            SplittableRandom random) {
        this.client = client;
        this.broker = ClusterPlan.brokerAddress(broker.id);
        this.attemptsLeft = attempts;
        this.events = events;
        this.isCommittedOnly = random.nextInt(4) > 0;
        this.bytesMax = random.nextInt(BYTES_MIN, BYTES_MAX);
        this.partitionBytesMax = random.nextInt(BYTES_MIN, BYTES_MAX);
    }

    /// Adds a replica of the broker, whose topic and partition differ from those added before.
    void add(Replica replica, long offset) {
        cursors.add(new Cursor(replica, offset));
    }

    /// Reads, and calls `onEnd` after the last record or attempt.
    void run(Runnable onEnd) {
        cursors.removeIf(cursor -> cursor.offset >= cursor.endOffset);
        if (cursors.isEmpty() || attemptsLeft == 0) {
            onEnd.run();
            return;
        }
        cursors.forEach(Cursor::onRequest);
        client.send(
                broker,
                Apis.FETCH,
                _ -> request(),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<FetchResponse> responded
                            && onResponse(responded.response())) {
                        // A consumer rotates its partitions, so that none starves.
                        Collections.rotate(cursors, 1);
                        run(onEnd);
                    } else {
                        attemptsLeft--;
                        client.loop().schedule(ClusterClient.BACKOFF_MS, () -> run(onEnd));
                    }
                });
    }

    /// Whether all records have been read, except from replicas that a reassignment has removed.
    boolean isComplete() {
        return cursors.stream().allMatch(Cursor::isRemoved);
    }

    private FetchRequest request() {
        var request =
                new FetchRequest()
                        .isolationLevel(isCommittedOnly ? READ_COMMITTED : 0)
                        .maxWaitMs(WAIT_MS)
                        .minBytes(1)
                        .maxBytes(bytesMax);
        for (Cursor cursor : cursors) {
            request.topics()
                    .add(topic(cursor.replica.partition().id, cursor.offset, partitionBytesMax));
        }
        return request;
    }

    /// Returns the part of a fetch request for one partition.
    static FetchRequest.FetchTopic topic(RemotePartitionId id, long offset, int bytesMax) {
        var partition =
                new FetchRequest.FetchPartition()
                        .partition(id.partition())
                        .fetchOffset(offset)
                        .partitionMaxBytes(bytesMax);
        return new FetchRequest.FetchTopic()
                .topic(id.topic())
                .topicId(id.topicId())
                .partitions(List.of(partition));
    }

    /// Returns the part of a fetch response for one partition, or null if it has none.
    static @Nullable PartitionData find(FetchResponse response, RemotePartitionId id) {
        return response.responses().stream()
                .filter(topic -> topic.topicId().equals(id.topicId()))
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.partitionIndex() == id.partition())
                .findFirst()
                .orElse(null);
    }

    /// @return whether the response had records
    private boolean onResponse(FetchResponse response) {
        int sizeBytes = 0;
        int remotePartitions = 0;
        for (Cursor cursor : cursors) {
            PartitionData data = find(response, cursor.replica.partition().id);
            if (data == null) {
                continue;
            }
            if (data.errorCode() != ErrorCode.NONE.code()) {
                onError(cursor, ErrorCode.of(data.errorCode()));
            } else if (data.records() instanceof BufferedRecords(ByteBuf records)
                    && records.isReadable()) {
                sizeBytes += records.readableBytes();
                if (cursor.offset < cursor.localStart) {
                    remotePartitions++;
                    events.count(
                            cursor.replica.local().isLeader()
                                    ? TierEvent.REMOTE_READ
                                    : TierEvent.REMOTE_READ_FROM_FOLLOWER);
                }
                onRecords(cursor, records, new AbortFilter(data.abortedTransactions()));
            }
        }
        events.count(TierEvent.REMOTE_READ_OF_SEVERAL_PARTITIONS, remotePartitions - 1);
        ViolationException.check(
                sizeBytes <= bytesMax,
                FETCH_LIMIT_KEPT,
                "a fetch of at most %d bytes returned %d for %s",
                bytesMax,
                sizeBytes,
                cursors);
        return sizeBytes > 0;
    }

    private static void onError(Cursor cursor, ErrorCode error) {
        ObservedPartition partition = cursor.replica.partition();
        if (!partition.isPredictable()) {
            return;
        }
        long retainedFrom = partition.retainedIn(cursor.replica.log());
        if (cursor.offset < retainedFrom) {
            cursor.offset =
                    Math.max(
                            cursor.offset,
                            error == ErrorCode.OFFSET_OUT_OF_RANGE ? retainedFrom : 0);
            return;
        }

        boolean isInRange =
                cursor.replica.isCurrent() && cursor.offset <= cursor.replica.log().logEndOffset();
        ViolationException.check(
                error == ErrorCode.OFFSET_OUT_OF_RANGE
                        ? Exemption.READ_FROM_LOST_COPY.appliesIf(!isInRange)
                        : error.retriable(),
                ObservedPartition.COMMITTED_READABLE,
                "a fetch of %s returned %s",
                cursor,
                error);
    }

    private void onRecords(Cursor cursor, ByteBuf records, AbortFilter filter) {
        var scanner = new BatchScanner().over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (Exemption.FILE_CUT_AFTER_SEND.appliesIf(
                    cursor.process.hasEnded() && !batch.isCrcValid())) {
                return;
            }
            if (cursor.replica.partition().isPredictable()) {
                check(cursor, batch, filter.isVisible(batch));
            }
            cursor.offset = batch.nextOffset();
        }
    }

    private void check(Cursor cursor, RecordBatchView batch, boolean isVisible) {
        ObservedPartition partition = cursor.replica.partition();
        CommittedLog.Batch expected = partition.committed.at(batch.baseOffset());
        ViolationException.check(
                expected.matches(batch)
                        && batch.nextOffset() > cursor.offset
                        && batch.baseOffset() <= Math.max(cursor.offset, partition.retainedFrom()),
                ObservedPartition.COMMITTED_READABLE,
                "a fetch of %s returned %s",
                cursor,
                batch);
        Status status =
                expected.status == Status.UNDECIDED
                        ? uncommittedOutcome(cursor.replica, expected)
                        : expected.status;
        if (isCommittedOnly
                && !Exemption.MARKER_TRUNCATED_DURING_READ.appliesIf(
                        status == Status.UNDECIDED && cursor.mayBeTruncated())) {
            ViolationException.check(
                    isVisible == (status == Status.VISIBLE),
                    isVisible
                            ? TransactionHistory.ABORTED_UNREAD
                            : TransactionHistory.COMMITTED_READ,
                    "a read_committed fetch of %s %s %s",
                    cursor,
                    isVisible ? "exposes" : "hides",
                    expected);
            if (expected.status == Status.ABORTED && batch.baseOffset() < cursor.localStart) {
                events.count(TierEvent.REMOTE_READ_OF_ABORTED_RECORDS);
            }
        }
    }

    /// Returns the outcome according to a marker that only the replica has so far. A restarted
    /// replica takes it as final, which is safe because the coordinator has decided.
    private static Status uncommittedOutcome(Replica replica, CommittedLog.Batch open) {
        List<Status> outcomes = new ArrayList<>();
        try (var records = new RecordCursor(BYTES_MAX)) {
            ReplicaFiles.scan(
                    replica.node().machine.disk(),
                    replica.log(),
                    open.nextOffset,
                    Long.MAX_VALUE,
                    batch -> {
                        if (batch.isControl()
                                && batch.producerId() == open.producerId
                                && records.open(batch).next()
                                && ControlRecords.endTxnMarker(records)
                                        instanceof EndTxnMarker marker) {
                            outcomes.add(marker.committed() ? Status.VISIBLE : Status.ABORTED);
                        }
                    });
        }
        return outcomes.isEmpty() ? Status.UNDECIDED : outcomes.getFirst();
    }

    @Override
    public String toString() {
        return cursors.toString();
    }
}
