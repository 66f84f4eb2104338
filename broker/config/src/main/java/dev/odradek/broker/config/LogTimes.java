package dev.odradek.broker.config;

import dev.odradek.broker.config.table.LogSettings;
import java.util.concurrent.TimeUnit;

/// Resolves the log settings that can be given in several time units. The finest unit that is set
/// takes precedence.
final class LogTimes {
    private LogTimes() {}

    /// Returns the age in ms at which a segment is rolled.
    static long rollMs(BrokerConfig config) {
        Long ms = config.get(LogSettings.LOG_ROLL_MS);
        return ms != null ? ms : TimeUnit.HOURS.toMillis(config.get(LogSettings.LOG_ROLL_HOURS));
    }

    /// Returns the maximum jitter in ms that is subtracted from the roll age.
    static long rollJitterMs(BrokerConfig config) {
        Long ms = config.get(LogSettings.LOG_ROLL_JITTER_MS);
        return ms != null
                ? ms
                : TimeUnit.HOURS.toMillis(config.get(LogSettings.LOG_ROLL_JITTER_HOURS));
    }

    /// Returns the retention time in ms; any negative value becomes -1 (unlimited).
    static long retentionMs(BrokerConfig config) {
        Long ms = config.get(LogSettings.LOG_RETENTION_MS);
        Integer minutes = config.get(LogSettings.LOG_RETENTION_MINUTES);
        long result =
                ms != null
                        ? ms
                        : minutes != null
                                ? TimeUnit.MINUTES.toMillis(minutes)
                                : TimeUnit.HOURS.toMillis(
                                        config.get(LogSettings.LOG_RETENTION_HOURS));
        return Math.max(result, -1);
    }
}
