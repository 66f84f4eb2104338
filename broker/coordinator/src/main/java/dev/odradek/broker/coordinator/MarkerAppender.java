package dev.odradek.broker.coordinator;

import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.TransactionGate.Admission;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.ControlRecords;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Writes transaction markers to partitions that this broker leads. Markers for
/// `__consumer_offsets` go through the group coordinator's shards, which need them to apply
/// transactional offset commits.
public final class MarkerAppender {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(MarkerAppender.class));

    private final PartitionLookup lookup;
    private final CoordinatorRuntime<?> groups;
    private final TransactionGate gate;
    private final Clock clock;

    public MarkerAppender(
            PartitionLookup lookup,
            CoordinatorRuntime<?> groups,
            TransactionGate gate,
            Clock clock) {
        this.gate = gate;
        this.lookup = lookup;
        this.groups = groups;
        this.clock = clock;
    }

    /// Starts writing a marker. Must be called on `loop`, and does not block on the disk.
    ///
    /// @param written called once, on any thread, with NONE when the marker is committed
    /// @return an action that abandons the marker, for a caller that has timed out
    public Runnable append(
            TaskQueue loop, TransactionEnd end, TopicPartition id, CommitWaiter written) {
        switch (lookup.find(Uuid.ZERO, id.topic(), id.partition(), false)) {
            case PartitionLookup.NotHosted _ -> {
                written.onComplete(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
                return () -> {};
            }
            case PartitionLookup.Found(var partition) -> {
                if (partition.log().isStalled()) {
                    written.onComplete(ErrorCode.REQUEST_TIMED_OUT);
                    return () -> {};
                }
                Admission admission =
                        hasNothingToEnd(partition, end)
                                ? Admission.SKIP
                                : gate.admit(partition, end);
                if (admission == Admission.WRITE) {
                    return appendResolved(loop, end, partition, written);
                }
                // Apache Kafka's coordinator retries this error too.
                written.onComplete(
                        admission == Admission.WAIT
                                ? ErrorCode.NOT_ENOUGH_REPLICAS
                                : ErrorCode.NONE);
                return () -> {};
            }
        }
    }

    /// Like [#append], for a marker that is known to belong to the open transaction.
    public Runnable appendResolved(
            TaskQueue loop, TransactionEnd end, Partition partition, CommitWaiter written) {
        TopicPartition id = partition.topicPartition();
        var waiter = new StallAwareWaiter(loop, partition, written);
        if (id.topic().equals(InternalTopics.GROUP_OFFSETS)) {
            CoordinatorMoment.OFFSETS_MARKER_WRITING.reach();
            waiter.giveUpOnStall(() -> {});
            groups.endTransaction(
                    id.partition(), end, error -> waiter.onComplete(toPartitionError(error)));
            return () -> {};
        }
        var write = new MarkerWrite(end, partition, waiter);
        partition.log().io().writes().submit(loop, write);
        return write::abandon;
    }

    /// Whether a producer of this cluster has added a mirror to its transaction. Its records were
    /// rejected. A marker would take an offset of the source, and an error would block the
    /// transaction.
    private static boolean hasNothingToEnd(Partition partition, TransactionEnd end) {
        TopicMirror mirror = partition.mirror();
        return mirror != null
                && mirror.stage() != TopicMirror.Stage.CLOSING
                && end.producerId() < TopicMirror.PRODUCER_ID_MIN
                && partition.isLeader();
    }

    /// Maps the group coordinator's errors to NOT_LEADER_OR_FOLLOWER, because a transaction
    /// coordinator expects the errors of a partition leader. Apache Kafka's transaction coordinator
    /// does not retry after the original codes, so the transaction would never complete.
    private static ErrorCode toPartitionError(ErrorCode error) {
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    NOT_COORDINATOR,
                    UNKNOWN_SERVER_ERROR ->
                    ErrorCode.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }

    private final class MarkerWrite implements WriteLane.Write {

        private final TransactionEnd end;
        private final Partition partition;
        private final StallAwareWaiter written;
        private volatile boolean isAbandoned;
        private int leaderEpoch;
        // Null if the append threw an unexpected exception.
        private @Nullable AppendOutcome outcome;

        MarkerWrite(TransactionEnd end, Partition partition, StallAwareWaiter written) {
            this.end = end;
            this.partition = partition;
            this.written = written;
        }

        /// Cancels the write. The transaction coordinator resends the marker, so this copy could
        /// otherwise be appended late and end the producer's next transaction.
        void abandon() {
            isAbandoned = true;
            partition.removeWaiter(written);
            written.cancel();
        }

        @Override
        public int sizeBytes() {
            return ControlRecords.MARKER_BATCH_BYTES;
        }

        @Override
        public void run() {
            if (isAbandoned) {
                return;
            }
            leaderEpoch = partition.leadership().epoch();
            try {
                outcome =
                        partition.append(
                                markerBatch(),
                                AppendOrigin.COORDINATOR,
                                true,
                                Partition.ANY_EPOCH,
                                VerificationGuard.NONE,
                                end.transactionVersion());
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report(
                        "appending a transaction marker to ",
                        partition.topicPartition().toString(),
                        bug);
            }
        }

        private ByteBuf markerBatch() {
            return ControlRecords.markerBatch(
                    end.producerId(), end.producerEpoch(), clock.wallMs(), end.marker());
        }

        @Override
        public void delayed() {
            written.giveUpOnStall(this::abandon);
        }

        @Override
        public void complete() {
            if (isAbandoned) {
                return;
            }
            switch (outcome) {
                case AppendOutcome.Appended appended ->
                        partition.whenCommitted(appended.lastOffset() + 1, leaderEpoch, written);
                case AppendOutcome.Duplicate duplicate ->
                        partition.whenCommitted(duplicate.lastOffset() + 1, leaderEpoch, written);
                case AppendOutcome.Rejected rejected -> written.onComplete(rejected.error());
                case null -> reject();
            }
        }

        /// Fails the write with an error that Apache Kafka's coordinator also retries.
        @Override
        public void reject() {
            written.onComplete(ErrorCode.REQUEST_TIMED_OUT);
        }
    }
}
