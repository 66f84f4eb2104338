package dev.odradek.broker.coordinator.hanging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.coordinator.TransactionGate;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.ActiveProducer;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Delays the produce requests and markers that may belong to another transaction than the one that
/// their producer has open in the partition. It also requests a *check*: a [Resolution] finds out
/// from the coordinator whether the open transaction hangs, and tries to end it if so. The epochs
/// in the table are producer epochs, relative to that of the open transaction.
///
/// | what arrives | how long it waits |
/// | --- | --- |
/// | records of a later epoch, or a marker that skips an epoch | until the open transaction has ended |
/// | an abort marker that skips just one epoch, as from Kafka 4.0.0 (KAFKA-19367) | for one check |
/// | a marker of the next epoch, except a commit of transaction version 2 | for one check |
/// | records or a marker of the same epoch before transaction version 2, if [#usesTimestamps] | for one check |
///
/// The last two cases also occur when no records were lost, so they wait only if the open
/// transaction began under an earlier leader.
@OwnedBy("any thread")
public final class TransactionHolds implements TransactionGate {
    /// The longest delay of a produce request or marker that probably belongs to the open
    /// transaction, if the attempts to find out whether that transaction hangs keep failing.
    private static final long FAILING_MS_MAX = 30_000;

    /// The longest delay of a produce request or marker that probably belongs to the open
    /// transaction, if finding out whether that transaction hangs is only slow, for example because
    /// thousands of other producers are queued before it.
    private static final long CHECKING_MS_MAX = 300_000;

    private static final int ABORT_BUMPS_MAX = 2;
    private static final long RECHECK_MS_MIN = 20;
    private static final long RECHECK_MS_MAX = 5_000;
    private static final long NOT_WAITING = Long.MIN_VALUE;

    private record Key(TopicPartition partition, long producerId) {}

    /// What is known about whether one open transaction hangs, and the state of the produce
    /// requests and markers that are delayed because of it. Valid for one leader epoch of the
    /// partition.
    private static final class Hold {
        final OpenTransaction open;
        final int leaderEpoch;
        // Produce requests and markers up to this producer epoch are let through, because the
        // coordinator may continue or end the open transaction with them. -1 until that is known.
        int admittedEpoch = -1;
        boolean isHanging;
        boolean isRequested;
        boolean isMarking;
        long waitMsMax = CHECKING_MS_MAX;
        long waitingSinceMs = NOT_WAITING;
        long dueMs = Long.MIN_VALUE;

        Hold(Partition partition, ActiveProducer producer) {
            this.open = new OpenTransaction(partition, producer, 0, true);
            this.leaderEpoch = partition.leadership().epoch();
        }

        boolean isCurrent() {
            return open.isStillOpen() && open.partition().leadership().epoch() == leaderEpoch;
        }
    }

    private final Clock clock;
    private final Supplier<ClusterImage> image;
    private final boolean mayHaveLostRecords;
    private volatile Runnable onRequest = () -> {};
    private volatile boolean hasSeenOtherBrokers;

    @GuardedBy("this")
    private final Map<Key, Hold> holds = new LinkedHashMap<>();

    /// @param mayHaveLostRecords false if this broker's logs certainly kept all their records when
    ///   it last stopped
    public TransactionHolds(Clock clock, Supplier<ClusterImage> image, boolean mayHaveLostRecords) {
        this.mayHaveLostRecords = mayHaveLostRecords;
        this.clock = clock;
        this.image = image;
    }

    /// Sets the callback that runs, on any thread, when a delayed produce request or marker needs
    /// to know whether its producer's open transaction hangs. [#requested] then returns that
    /// transaction.
    void onRequest(Runnable action) {
        onRequest = action;
    }

    /// Whether a comparison of timestamps may end a transaction that its coordinator still has in
    /// progress. Markers and coordinator records must then get their timestamps from the same
    /// clock, so this must be the only broker. Even one clock can jump, so timestamps are used only
    /// if the broker's last stop may have lost records.
    boolean usesTimestamps() {
        observeBrokers();
        return mayHaveLostRecords && !hasSeenOtherBrokers;
    }

    /// Remembers if the cluster has more than one broker. This is never reset, because the
    /// timestamps that another broker gave to markers and coordinator records remain after it is
    /// unregistered.
    void observeBrokers() {
        if (image.get().brokers().size() > 1) {
            hasSeenOtherBrokers = true;
        }
    }

    @Override
    public boolean needsConfirmation(Partition partition, ClientTransaction writer) {
        if (writer.brokerAddsPartitions()
                && openIn(partition, writer.producerId()) instanceof ActiveProducer open
                && open.epoch() == writer.producerEpoch()
                && isInherited(partition, open)) {
            synchronized (this) {
                return holdOf(partition, open).admittedEpoch < open.epoch();
            }
        }
        return false;
    }

    @Override
    public synchronized void confirm(Partition partition, ClientTransaction writer) {
        if (openIn(partition, writer.producerId()) instanceof ActiveProducer open) {
            Hold hold = holdOf(partition, open);
            hold.admittedEpoch = Math.max(hold.admittedEpoch, writer.producerEpoch());
        }
    }

    @Override
    public boolean delaysWrite(Partition partition, ClientTransaction writer) {
        if (!(openIn(partition, writer.producerId()) instanceof ActiveProducer open)) {
            return false;
        }
        short epoch = writer.producerEpoch();
        if (epoch > open.epoch()) {
            return delays(partition, open, Integer.MAX_VALUE, true);
        }
        return epoch == open.epoch()
                && !writer.brokerAddsPartitions()
                && isInherited(partition, open)
                && usesTimestamps()
                && delays(partition, open, epoch, false);
    }

    @Override
    public Admission admit(Partition partition, TransactionEnd end) {
        if (!(openIn(partition, end.producerId()) instanceof ActiveProducer open)
                || !isSuspect(partition, open, end)
                || !delays(partition, open, end.producerEpoch(), isOfLaterTransaction(end, open))) {
            return Admission.WRITE;
        }
        synchronized (this) {
            return end.producerEpoch() == open.epoch() && holdOf(partition, open).isHanging
                    ? Admission.SKIP
                    : Admission.WAIT;
        }
    }

    private static boolean isOfLaterTransaction(TransactionEnd end, ActiveProducer open) {
        return end.producerEpoch() - open.epoch()
                > (end.marker().committed() ? 1 : ABORT_BUMPS_MAX);
    }

    private boolean isSuspect(Partition partition, ActiveProducer open, TransactionEnd end) {
        int bumps = end.producerEpoch() - open.epoch();
        boolean bumpsEpochs = end.transactionVersion() >= CoordinatorHistory.EPOCH_BUMPS_SINCE;
        return switch (bumps) {
            // A marker with the open transaction's producer epoch is delayed only if it comes from
            // a newer coordinator. An abort from `kafka-transactions.sh` is not delayed: it has the
            // coordinator epoch that the partition already knows.
            case 0 ->
                    !bumpsEpochs
                            && isInherited(partition, open)
                            && usesTimestamps()
                            && end.marker().coordinatorEpoch()
                                    > Math.max(0, open.coordinatorEpoch());
            case 1 -> !(bumpsEpochs && end.marker().committed()) && isInherited(partition, open);
            default -> bumps > 1;
        };
    }

    /// Whether a produce request or marker must be delayed because of its producer's open
    /// transaction. If so, also requests a [Resolution] of that transaction, subject to a backoff.
    ///
    /// @param epoch the delay ends once the coordinator is known to have the open transaction in
    ///   this producer epoch or a later one
    /// @param isLater whether the request certainly belongs to a later transaction than the open
    ///   one
    private boolean delays(Partition partition, ActiveProducer open, int epoch, boolean isLater) {
        long nowMs = clock.monotonicMs();
        synchronized (this) {
            Hold hold = holdOf(partition, open);
            if (epoch <= hold.admittedEpoch) {
                return false;
            }
            hold.isHanging |= isLater;
            if (hold.waitingSinceMs == NOT_WAITING) {
                hold.waitingSinceMs = nowMs;
            }
            if (!hold.isHanging && nowMs - hold.waitingSinceMs >= hold.waitMsMax) {
                return false;
            }
            if (hold.isRequested || nowMs < hold.dueMs) {
                return true;
            }
            hold.isRequested = true;
        }
        onRequest.run();
        return true;
    }

    /// Returns the open transactions that must be checked for hanging now, because a produce
    /// request or marker is being delayed for them.
    synchronized List<OpenTransaction> requested() {
        removeEnded();
        var requested = new ArrayList<OpenTransaction>();
        for (Hold hold : holds.values()) {
            Partition partition = hold.open.partition();
            if (hold.isRequested
                    && openIn(partition, hold.open.producer().producerId())
                            instanceof ActiveProducer now) {
                requested.add(new OpenTransaction(partition, now, 0, true));
            }
        }
        return requested;
    }

    synchronized void removeEnded() {
        holds.values().removeIf(hold -> !hold.isCurrent());
    }

    /// Whether a produce request or marker has been delayed because of this producer's open
    /// transaction in the partition, and has not been let through since.
    synchronized boolean isAwaited(Partition partition, long producerId) {
        return holds.get(new Key(partition.topicPartition(), producerId)) instanceof Hold hold
                && hold.isCurrent()
                && hold.waitingSinceMs != NOT_WAITING;
    }

    synchronized boolean isHanging(OpenTransaction open) {
        return find(open) instanceof Hold hold && hold.isHanging;
    }

    /// Lets produce requests and markers up to a producer epoch through, because the coordinator
    /// has turned out to know the open transaction, so they belong to it.
    synchronized void onKnown(OpenTransaction open, int epoch) {
        if (find(open) instanceof Hold hold && epoch > hold.admittedEpoch) {
            hold.admittedEpoch = epoch;
            hold.isHanging = false;
            hold.waitingSinceMs = NOT_WAITING;
        }
    }

    /// Stops delaying the produce requests and markers that probably belong to the open
    /// transaction, because this broker cannot find out whether it hangs, for example for lack of
    /// permissions. Has no effect if the transaction is already known to hang.
    synchronized void onUncheckable(OpenTransaction open) {
        if (find(open) instanceof Hold hold && !hold.isHanging) {
            onKnown(open, open.producer().epoch() + ABORT_BUMPS_MAX);
        }
    }

    /// Records a failed attempt to find out whether the open transaction hangs. Produce requests
    /// and markers that probably belong to it then wait at most [#FAILING_MS_MAX].
    synchronized void onFailed(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.waitMsMax = FAILING_MS_MAX;
        }
    }

    /// Marks the open transaction as hanging. The coordinator's markers belong to other
    /// transactions then, so they must not end this one, however long they have waited.
    synchronized void onHanging(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.isHanging = true;
        }
    }

    /// Claims the right to write the marker that ends an open transaction. Returns false if the
    /// leadership or the producer's state in the partition has changed since `open` was read, or if
    /// such a marker is already in flight: a second one could end the producer's next transaction.
    synchronized boolean startMarking(OpenTransaction open) {
        if (!open.isUnchanged() || !(find(open) instanceof Hold hold) || hold.isMarking) {
            return false;
        }
        hold.isMarking = true;
        hold.isHanging = true;
        return true;
    }

    /// Releases the claim of [#startMarking], after the write of the transaction's marker has
    /// succeeded or failed.
    synchronized void onMarked(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.isMarking = false;
        }
    }

    /// Records that an attempt to resolve a possibly hanging transaction has finished, and sets the
    /// backoff before a delayed produce request or marker may request the next one.
    ///
    /// @param needsOperator whether the outcome is unknown although no request failed. The backoff
    ///   then has no limit, because the next attempt would probably read the same logs in vain
    synchronized void onChecked(OpenTransaction open, boolean needsOperator) {
        if (find(open) instanceof Hold hold) {
            hold.isRequested = false;
            if (hold.waitingSinceMs != NOT_WAITING) {
                long nowMs = clock.monotonicMs();
                long pauseMsMax = needsOperator ? Long.MAX_VALUE : RECHECK_MS_MAX;
                hold.dueMs =
                        nowMs
                                + Math.clamp(
                                        (nowMs - hold.waitingSinceMs) / 2,
                                        RECHECK_MS_MIN,
                                        pauseMsMax);
            }
        }
    }

    @GuardedBy("this")
    private @Nullable Hold find(OpenTransaction open) {
        return open.isStillOpen() ? holdOf(open.partition(), open.producer()) : null;
    }

    @GuardedBy("this")
    private Hold holdOf(Partition partition, ActiveProducer open) {
        return holds.compute(
                new Key(partition.topicPartition(), open.producerId()),
                (_, known) ->
                        known != null && known.isCurrent() ? known : new Hold(partition, open));
    }

    /// Returns the producer's state if it has an open transaction in a partition that this broker
    /// leads, otherwise null. Mirrored partitions also return null, because the coordinators of
    /// their transactions are in the source cluster.
    private static @Nullable ActiveProducer openIn(Partition partition, long producerId) {
        return partition.log().activeProducer(producerId) instanceof ActiveProducer producer
                        && producer.transactionFirstOffset() >= 0
                        && partition.isLeader()
                        && partition.mirror() == null
                ? producer
                : null;
    }

    static boolean isInherited(Partition partition, ActiveProducer open) {
        return partition.leadership() instanceof Leading leading
                && open.transactionFirstOffset() < leading.startOffset();
    }
}
