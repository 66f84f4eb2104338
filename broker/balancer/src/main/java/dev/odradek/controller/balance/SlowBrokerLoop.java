package dev.odradek.controller.balance;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.decision.Decision;
import dev.odradek.metadata.BalancerMode;
import java.util.SortedSet;

/// Checks the [SlowBrokers] periodically while the balancer is on, and appends their elections. It
/// does not depend on the planner, which may be busy for seconds.
@OwnedBy("the controller's queue")
final class SlowBrokerLoop {
    static final long CHECK_MS = 500;

    private final TaskQueue queue;
    private final Clock clock;
    private final MetadataWriter metadata;
    private final SlowBrokers slow;
    private final Runnable onBrokersChange;
    private final Runnable onChecked;
    private SortedSet<Integer> brokers;
    private ScheduledTask next = () -> {};
    private boolean isOn;

    /// @param onBrokersChange runs when [SlowBrokers#brokers()] has changed
    SlowBrokerLoop(
            TaskQueue queue,
            Clock clock,
            MetadataWriter metadata,
            SlowBrokers slow,
            Runnable onBrokersChange,
            Runnable onChecked) {
        this.queue = queue;
        this.clock = clock;
        this.metadata = metadata;
        this.slow = slow;
        this.onBrokersChange = onBrokersChange;
        this.onChecked = onChecked;
        brokers = slow.brokers();
    }

    /// @param mode `OFF` on a standby controller
    void setMode(BalancerMode mode) {
        slow.setMode(mode, clock.monotonicMs());
        isOn = mode != BalancerMode.OFF;
        checkAfter(0);
    }

    private void checkAfter(long delayMs) {
        next.cancel();
        if (isOn) {
            next = queue.schedule(delayMs, this::run);
        }
    }

    private void run() {
        checkAfter(CHECK_MS);
        BalancerLog.BUGS.run("checking for slow brokers", this::check);
    }

    private void check() {
        Decision<Boolean> decision = slow.check(metadata.view(), clock.monotonicMs());
        boolean isWritten = decision.records().isEmpty() || metadata.append(decision.records());
        if (isWritten && decision.response()) {
            checkAfter(0);
        }
        if (!brokers.equals(slow.brokers())) {
            brokers = slow.brokers();
            onBrokersChange.run();
        }
        onChecked.run();
    }
}
