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

/// Holds back the writes and markers that may not belong to an open transaction, and requests a
/// [Resolution] of that transaction.
///
/// | arrival | waits |
/// | --- | --- |
/// | records of a later epoch, or a marker that skips an epoch | until the transaction has ended |
/// | an abort that skips just one, as from Kafka 4.0.0 (KAFKA-19367) | for one check |
/// | a marker of the next epoch, except a commit of transaction version 2 | for one check |
/// | records or a marker of the same epoch without epoch bumps, if [#usesTimestamps] | for one check |
///
/// The last two are normal, so they wait only if the transaction began under an earlier leader.
@OwnedBy("any thread")
public final class TransactionHolds implements TransactionGate {
    /// The longest wait of a normal arrival, if its check keeps failing.
    private static final long FAILING_MS_MAX = 30_000;

    /// The same if its check is only slow, as behind those of thousands of other producers.
    private static final long CHECKING_MS_MAX = 300_000;

    private static final int ABORT_BUMPS_MAX = 2;
    private static final long RECHECK_MS_MIN = 20;
    private static final long RECHECK_MS_MAX = 5_000;
    private static final long NOT_WAITING = Long.MIN_VALUE;

    private record Key(TopicPartition partition, long producerId) {}

    /// The findings about one open transaction in one leader epoch.
    private static final class Hold {
        final OpenTransaction open;
        final int leaderEpoch;
        // The highest producer epoch in which the coordinator may continue or end the transaction.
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

    /// @param mayHaveLostRecords false if this broker has started with all that it had written
    public TransactionHolds(Clock clock, Supplier<ClusterImage> image, boolean mayHaveLostRecords) {
        this.mayHaveLostRecords = mayHaveLostRecords;
        this.clock = clock;
        this.image = image;
    }

    /// Sets the action that runs, on any thread, when [#requested] has a new transaction.
    void onRequest(Runnable action) {
        onRequest = action;
    }

    /// Whether timestamps may overrule the coordinator. Markers and coordinator records must take
    /// them from the same clock. Even that clock can step, so a loss must be possible too.
    boolean usesTimestamps() {
        observeBrokers();
        return mayHaveLostRecords && !hasSeenOtherBrokers;
    }

    /// Notes whether there are other brokers, whose transactions outlast their registration.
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
            // An operator's abort repeats the coordinator epoch that the partition knows.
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

    /// Whether an arrival must wait. If so, requests a check.
    ///
    /// @param epoch the producer epoch that a check must have admitted
    /// @param isLater whether the arrival certainly belongs to a later transaction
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

    /// Returns the transactions for which an arrival has requested a check.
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

    /// Whether an arrival has waited for a transaction, and has not been admitted.
    synchronized boolean isAwaited(Partition partition, long producerId) {
        return holds.get(new Key(partition.topicPartition(), producerId)) instanceof Hold hold
                && hold.isCurrent()
                && hold.waitingSinceMs != NOT_WAITING;
    }

    synchronized boolean isHanging(OpenTransaction open) {
        return find(open) instanceof Hold hold && hold.isHanging;
    }

    /// Admits the arrivals up to a producer epoch, because they belong to the transaction.
    synchronized void onKnown(OpenTransaction open, int epoch) {
        if (find(open) instanceof Hold hold && epoch > hold.admittedEpoch) {
            hold.admittedEpoch = epoch;
            hold.isHanging = false;
            hold.waitingSinceMs = NOT_WAITING;
        }
    }

    /// Admits the normal arrivals, because no check of the transaction can succeed.
    synchronized void onUncheckable(OpenTransaction open) {
        if (find(open) instanceof Hold hold && !hold.isHanging) {
            onKnown(open, open.producer().epoch() + ABORT_BUMPS_MAX);
        }
    }

    /// Shortens the wait of the normal arrivals, because a check has failed.
    synchronized void onFailed(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.waitMsMax = FAILING_MS_MAX;
        }
    }

    /// Notes that no marker of the coordinator may decide the transaction.
    synchronized void onHanging(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.isHanging = true;
        }
    }

    /// Whether the caller may write the transaction's marker. A second one in flight could end the
    /// producer's next transaction.
    synchronized boolean startMarking(OpenTransaction open) {
        if (!open.isUnchanged() || !(find(open) instanceof Hold hold) || hold.isMarking) {
            return false;
        }
        hold.isMarking = true;
        hold.isHanging = true;
        return true;
    }

    /// Notes that the write of a marker has succeeded or failed.
    synchronized void onMarked(OpenTransaction open) {
        if (find(open) instanceof Hold hold) {
            hold.isMarking = false;
        }
    }

    /// Sets the time from which an arrival requests the next check.
    ///
    /// @param needsOperator whether the next check would probably read the same logs in vain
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

    /// The transactions of a mirror have their coordinators in the source cluster.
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
