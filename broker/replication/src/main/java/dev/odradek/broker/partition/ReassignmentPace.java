package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Paces the replicas that reassignments add, while the balancer acts. A broker has one pace for
/// what it sends as a leader and one for what it fetches.
///
/// A replica stays paced after the balancer has stopped acting, because an operator who turns it
/// off does not want the running reassignments to speed up.
///
/// Thread-safe. The monitor is a leaf lock, and is taken only for replicas that are being added.
public final class ReassignmentPace {
    /// Waiting callers check again after this time, so that a new rate applies at once.
    private static final long RECHECK_MS = 100;

    private final Clock clock;
    private final Predicate<TopicPartition> hasOperatorThrottle;

    @GuardedBy("this")
    private final Map<Key, Replica> replicas = new HashMap<>();

    @GuardedBy("this")
    private CopyBudget budget;

    @GuardedBy("this")
    private boolean balancerActs;

    private volatile boolean isActive;

    private record Key(Uuid topicId, int partition, int brokerId) {
        static Key of(Partition partition, int brokerId) {
            return new Key(partition.topicId(), partition.topicPartition().partition(), brokerId);
        }

        boolean isJoiningIn(ClusterImage image) {
            PartitionRegistration registration = image.topics().partition(topicId, partition);
            return registration != null && registration.isJoining(brokerId);
        }
    }

    ReassignmentPace(Clock clock, Predicate<TopicPartition> hasOperatorThrottle) {
        this.clock = clock;
        this.hasOperatorThrottle = hasOperatorThrottle;
        this.budget = new CopyBudget(BalancerSettings.DEFAULTS.bytesPerSecond(), clock.nanoTime());
    }

    /// Applies the settings, and forgets the replicas that are no longer being added.
    public synchronized void onImage(ClusterImage image, BalancerSettings settings) {
        if (settings.bytesPerSecond() != budget.baseBytesPerSecond()) {
            budget = new CopyBudget(settings.bytesPerSecond(), clock.nanoTime());
        }
        replicas.keySet().removeIf(key -> !key.isJoiningIn(image));
        balancerActs = settings.mode().acts();
        isActive = balancerActs || !replicas.isEmpty();
    }

    /// Whether any replica can be paced.
    public boolean isActive() {
        return isActive;
    }

    /// Returns the state of the partition's replica on a broker, or null if it is not paced.
    public @Nullable Replica find(Partition partition, int brokerId) {
        if (!isActive
                || !partition.isJoining(brokerId)
                || hasOperatorThrottle.test(partition.topicPartition())) {
            return null;
        }
        Key key = Key.of(partition, brokerId);
        synchronized (this) {
            Replica replica =
                    balancerActs
                            ? replicas.computeIfAbsent(key, _ -> new Replica())
                            : replicas.get(key);
            return replica == null || replica.isReleased ? null : replica;
        }
    }

    /// Exempts a paced replica from the pace, or ends the exemption.
    public synchronized void setReleased(Partition partition, int brokerId, boolean isReleased) {
        Replica replica = replicas.get(Key.of(partition, brokerId));
        if (replica != null) {
            replica.isReleased = isReleased;
            // A high watermark that catches up in the meantime must not count as writes.
            replica.leaderPosition = Replica.UNKNOWN;
        }
    }

    /// Whether a replica that is being added is exempt from the pace.
    public boolean isReleased(Partition partition, int brokerId) {
        if (!isActive || !partition.isJoining(brokerId)) {
            return false;
        }
        synchronized (this) {
            Replica replica = replicas.get(Key.of(partition, brokerId));
            return replica != null && replica.isReleased;
        }
    }

    /// Returns 0 if records may be transferred now, or else the time until the next check.
    public synchronized int waitMs() {
        return (int) Math.min(RECHECK_MS, budget.waitMs(clock.nanoTime()));
    }

    /// Returns the size limit of a transfer that starts now. A larger first batch may exceed it.
    public synchronized int transferBytesMax() {
        return budget.transferBytesMax(clock.nanoTime());
    }

    /// A paced replica.
    @OwnedBy("the monitor of its ReassignmentPace")
    public final class Replica {
        private static final long UNKNOWN = -1;

        private long leaderPosition = UNKNOWN;

        private long observedMs;

        private boolean isReleased;

        private Replica() {}

        /// Raises the pace by the growth of the leader's log since the previous call.
        ///
        /// @param position the size or an offset of the leader's log
        /// @param bytesPerUnit converts a difference of positions to bytes
        public void onLeaderAt(long position, double bytesPerUnit) {
            synchronized (ReassignmentPace.this) {
                long nowMs = clock.monotonicMs();
                // The writes during an outage of either broker are part of the backlog.
                boolean isRecent =
                        leaderPosition != UNKNOWN
                                && nowMs - observedMs < CopyBudget.CREDIT_PERIOD_MS;
                long growth = isRecent ? Math.max(0, position - leaderPosition) : 0;
                budget.onWritten(growth * bytesPerUnit, clock.nanoTime());
                leaderPosition = position;
                observedMs = nowMs;
            }
        }

        /// Counts bytes sent to this replica, or fetched by it.
        public void onCopied(int sizeBytes) {
            synchronized (ReassignmentPace.this) {
                budget.onCopied(sizeBytes, clock.nanoTime());
            }
        }
    }
}
