package dev.odradek.log.node;

import dev.odradek.log.LogScheduler;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.ProducerBudget;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Runs an [EarlyExpiry] whenever the producer entries grow under pressure, and periodically for as
/// long as the pressure lasts, because entries become idle. Without pressure, it has no timer.
final class EarlyExpiryTask {
    private static final long INTERVAL_MS = 15_000;

    private final ProducerBudget budget;
    private final LogDirectories logs;
    private final LogScheduler scheduler;
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final AtomicBoolean hasTimer = new AtomicBoolean();

    /// @param scheduler has workers that belong to no log directory
    EarlyExpiryTask(ProducerBudget budget, LogDirectories logs, LogScheduler scheduler) {
        this.budget = budget;
        this.logs = logs;
        this.scheduler = scheduler;
    }

    void start() {
        budget.onPressure(this::runSoon);
        runSoon();
    }

    private void runSoon() {
        if (budget.isUnderPressure() && !isQueued.getAndSet(true)) {
            scheduler.run(this::run);
        }
    }

    private void run() {
        isQueued.set(false);
        if (!hasTimer.getAndSet(true)) {
            scheduler.schedule(
                    INTERVAL_MS,
                    () -> {
                        hasTimer.set(false);
                        runSoon();
                    });
        }
        Stream<PartitionLog> all = Stream.concat(logs.all().stream(), logs.futures().stream());
        new EarlyExpiry(budget, all, (log, task) -> log.io().run(task)).run();
    }
}
