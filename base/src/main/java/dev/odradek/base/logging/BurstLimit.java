package dev.odradek.base.logging;

import org.slf4j.Logger;

/// Admits messages while their rate is low, and logs a summary of the rest at the end of each
/// period. No timer runs while there are no messages.
final class BurstLimit implements LogLimit {
    static final int MESSAGES_MAX = 10;
    static final long PERIOD_MS = 5_000;

    private final Logger log;
    private final RateLimitedLog.Scheduler scheduler;
    private final String events;
    private int count;
    private int demoted;
    private boolean isBurst;
    private boolean isScheduled;

    BurstLimit(Logger log, RateLimitedLog.Scheduler scheduler, String events) {
        this.log = log;
        this.scheduler = scheduler;
        this.events = events;
    }

    @Override
    public synchronized long admit(Object key) {
        count++;
        if (!isScheduled) {
            isScheduled = true;
            scheduler.schedule(PERIOD_MS, this::endPeriod);
        }
        if (isBurst || count > MESSAGES_MAX) {
            demoted++;
            return DEMOTE;
        }
        return 0;
    }

    private synchronized void endPeriod() {
        if (demoted > 0) {
            log.info(
                    "Suppressed {} messages about {} in the last {} s; they are logged at DEBUG",
                    demoted,
                    events,
                    PERIOD_MS / 1000);
        }
        // A burst usually continues, so in the next period all messages are demoted and only
        // summarized.
        isBurst = count > MESSAGES_MAX;
        isScheduled = isBurst;
        count = 0;
        demoted = 0;
        if (isScheduled) {
            scheduler.schedule(PERIOD_MS, this::endPeriod);
        }
    }
}
