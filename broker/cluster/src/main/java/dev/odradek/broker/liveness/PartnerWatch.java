package dev.odradek.broker.liveness;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.controller.broker.SilenceTag;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reports the replication partners that are a second overdue to the controller, which needs such a
/// report to fence a frozen broker early.
@OwnedBy("the lifecycle queue")
public final class PartnerWatch implements HeartbeatExtension {
    static final long OVERDUE_MS = 1_000;

    /// Bounds the rate of heartbeats when many partners become overdue one after another.
    private static final long CHECK_MS_MIN = 50;

    private final TaskQueue queue;
    private final Clock clock;
    private final PartnerDeadlines deadlines;
    private final BooleanSupplier isEnabled;
    private final Supplier<ClusterImage> image;
    private final IntPredicate isPartner;
    private final Runnable heartbeatNow;
    private final PauseDetector pauses = new PauseDetector();

    /// The broker epochs that controllers have confirmed as eligible for an early fence, by ID.
    private final Map<Integer, Long> eligible = new HashMap<>();

    private boolean isRunning;
    private List<SilenceTag.Entry> overdue = List.of();
    private long reportedMs;

    /// @param isEnabled whether the settings allow early fences
    /// @param isPartner whether a broker must currently exchange fetches with this one
    /// @param heartbeatNow sends a heartbeat immediately
    public PartnerWatch(
            TaskQueue queue,
            Clock clock,
            PartnerDeadlines deadlines,
            BooleanSupplier isEnabled,
            Supplier<ClusterImage> image,
            IntPredicate isPartner,
            Runnable heartbeatNow) {
        this.queue = queue;
        this.clock = clock;
        this.deadlines = deadlines;
        this.isEnabled = isEnabled;
        this.image = image;
        this.isPartner = isPartner;
        this.heartbeatNow = heartbeatNow;
    }

    /// Also starts the checks, which end by themselves when early fences are disabled.
    @Override
    public byte @Nullable [] requestField() {
        if (!isEnabled.getAsBoolean()) {
            return null;
        }
        if (!isRunning) {
            isRunning = true;
            queue.schedule(0, this::check);
        }
        return SilenceTag.write(overdue);
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        if (field != null) {
            for (SilenceTag.Entry entry : SilenceTag.read(field)) {
                if (image.get().broker(entry.brokerId()) != null) {
                    eligible.put(entry.brokerId(), entry.brokerEpoch());
                }
            }
        }
    }

    private void check() {
        // If this check fails, the next heartbeat starts the checks again.
        isRunning = false;
        List<SilenceTag.Entry> before = overdue;
        overdue = List.of();
        if (!isEnabled.getAsBoolean()) {
            deadlines.watch(Set.of());
            return;
        }
        long nowMs = clock.monotonicMs();
        long runningMs = pauses.onRun(nowMs);
        List<BrokerRegistration> active =
                image.get().brokers().values().stream()
                        .filter(BrokerRegistration::isActive)
                        .toList();
        deadlines.watch(active.stream().map(BrokerRegistration::id).collect(Collectors.toSet()));
        var found = new ArrayList<SilenceTag.Entry>();
        long delayMs = PauseDetector.INTERVAL_MS;
        for (BrokerRegistration broker : active) {
            long lateMs = Math.min(deadlines.lateMs(broker.id()), runningMs);
            if (lateMs < OVERDUE_MS) {
                delayMs = Math.clamp(OVERDUE_MS - lateMs, CHECK_MS_MIN, delayMs);
            } else if (isPartner.test(broker.id())) {
                boolean isEligible = Long.valueOf(broker.epoch()).equals(eligible.get(broker.id()));
                found.add(new SilenceTag.Entry(broker.id(), broker.epoch(), isEligible));
            } else {
                deadlines.settle(broker.id());
            }
        }
        overdue = found;
        isRunning = true;
        queue.schedule(delayMs, this::check);
        if (!before.containsAll(found)
                || (!found.isEmpty() && nowMs - reportedMs >= SilenceTag.REPEAT_MS)) {
            reportedMs = nowMs;
            heartbeatNow.run();
        }
    }
}
