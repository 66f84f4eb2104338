package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.broker.partition.DelaySample.Delay;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the delays of followers from the partitions that this broker leads, and lets them hold
/// one slow broker out of their ISRs ([FollowerHold]).
///
/// Four times a second, it visits the partitions that have had an append, an open [DelaySample] or
/// a hold since the last round. An idle broker has no timer.
@OwnedBy("the replication queue; the monitor is a leaf lock")
public final class FollowerDelays {
    private static final Logger log = LoggerFactory.getLogger(FollowerDelays.class);
    private static final int NONE = -1;

    private final Clock clock;
    private final Timer timer;
    private final BrokerStates brokers;
    private final LongSupplier thresholdMs;
    private final Predicate<String> isThrottled;
    private final Map<Integer, FollowerSpeed> speeds = new HashMap<>();

    @GuardedBy("this")
    private final PauseDetector pauses = new PauseDetector();

    @GuardedBy("this")
    private List<Source> watched = new ArrayList<>();

    @GuardedBy("this")
    private boolean isScheduled;

    private int heldId = NONE;
    private volatile @Nullable HeldFollower held;

    /// Runs tasks on the replication queue.
    @FunctionalInterface
    public interface Timer {
        void schedule(long delayMs, Runnable task);
    }

    /// The follower that this broker holds out, and the number of partitions that do so.
    public record HeldFollower(int brokerId, int partitions) {}

    /// A partition that this broker leads.
    @FunctionalInterface
    interface Source {
        /// Reports the partition's delays, and updates its hold.
        ///
        /// @param sinceMs the end of this node's last pause
        Activity visit(long sinceMs, long nowMs);
    }

    /// The state of a partition after a visit. Unless it is idle, it is visited again.
    enum Activity {
        IDLE,
        SAMPLING,
        HOLDING
    }

    /// @param thresholdMs `odradek.slow.follower.ms`; 0 if no follower is held out
    /// @param isThrottled whether a topic has throttled replicas; called on any thread
    public FollowerDelays(
            Clock clock,
            Timer timer,
            BrokerStates brokers,
            LongSupplier thresholdMs,
            Predicate<String> isThrottled) {
        this.clock = clock;
        this.timer = timer;
        this.brokers = brokers;
        this.thresholdMs = thresholdMs;
        this.isThrottled = isThrottled;
    }

    /// Returns null if no follower is held out. May be called on any thread.
    public @Nullable HeldFollower held() {
        return held;
    }

    /// May be called on any thread.
    boolean isEnabled() {
        return thresholdMs.getAsLong() > 0;
    }

    /// May be called on any thread.
    boolean isThrottled(String topic) {
        return isThrottled.test(topic);
    }

    /// Visits a partition until it is idle. May be called on any thread.
    void watch(Source source) {
        synchronized (this) {
            watched.add(source);
            if (isScheduled) {
                return;
            }
            isScheduled = true;
            var _ = runningSinceMs(clock.monotonicMs());
        }
        timer.schedule(PauseDetector.INTERVAL_MS, this::visitAll);
    }

    private void visitAll() {
        List<Source> sources;
        long nowMs;
        long sinceMs;
        synchronized (this) {
            nowMs = clock.monotonicMs();
            sinceMs = runningSinceMs(nowMs);
            sources = watched;
            watched = new ArrayList<>();
            isScheduled = false;
        }
        speeds.entrySet().removeIf(each -> startsOver(each.getKey(), each.getValue()));
        int holding = 0;
        for (Source source : sources) {
            Activity activity = source.visit(sinceMs, nowMs);
            if (activity != Activity.IDLE) {
                watch(source);
            }
            holding += activity == Activity.HOLDING ? 1 : 0;
        }
        if (holding == 0 && heldId != NONE) {
            log.info("Follower {} is no longer held out of any ISR", heldId);
            heldId = NONE;
        }
        held = heldId == NONE ? null : new HeldFollower(heldId, holding);
    }

    /// Notes that this node is running, and returns the end of its last pause.
    @GuardedBy("this")
    private long runningSinceMs(long nowMs) {
        return nowMs - pauses.onRun(nowMs);
    }

    /// A restart may have fixed the follower, and a rolling restart must not wait for its backoff.
    private boolean startsOver(int brokerId, FollowerSpeed speed) {
        return !isEnabled()
                || !brokers.isEligible(brokerId)
                || brokers.epoch(brokerId) != speed.brokerEpoch();
    }

    /// Records a delay, and returns whether it is a long one of a slow follower.
    boolean report(Delay delay, long nowMs) {
        long threshold = thresholdMs.getAsLong();
        FollowerSpeed speed = speed(delay.brokerId());
        if (delay.isEvidence()) {
            speed.add(delay, threshold, nowMs);
        }
        return speed.isSlow(nowMs) && FollowerSpeed.isLong(delay, threshold);
    }

    boolean isSlow(int brokerId, long nowMs) {
        return speed(brokerId).isSlow(nowMs);
    }

    private FollowerSpeed speed(int brokerId) {
        return speeds.computeIfAbsent(brokerId, id -> new FollowerSpeed(brokers.epoch(id)));
    }

    private boolean holdsOtherThan(int brokerId) {
        return heldId != NONE && heldId != brokerId;
    }

    /// Lets a partition hold out the follower with this delay, unless another broker is held out.
    boolean tryHold(Delay delay, TopicPartition partition) {
        if (holdsOtherThan(delay.brokerId())) {
            return false;
        }
        if (heldId != delay.brokerId()) {
            heldId = delay.brokerId();
            log.warn(
                    "Follower {} is slow: it was {} ms behind the other followers of {}, whose"
                            + " latency was {} ms. Holding it out of the ISRs that it delays until it"
                            + " has kept up for {} ms (odradek.slow.follower.ms). Check its disks,"
                            + " network and garbage collection",
                    heldId,
                    delay.delayMs(),
                    partition,
                    delay.othersLatencyMs(),
                    speed(heldId).recoveryMs());
        }
        return true;
    }
}
