package dev.odradek.broker.logging;

import static java.util.stream.Collectors.toMap;

import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import java.util.List;
import java.util.Map;
import java.util.logging.ErrorManager;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/// Passes all log records to a custom logging configuration.
final class ConfiguredOutput extends Handler {
    private final Formatter lines = new LogLineFormatter();
    private final ConfiguredLog log;

    ConfiguredOutput(ConfiguredLog.Opener opener) throws UnusableConfigurationException {
        log = opener.open(() -> NodeLog.setLevels(levels()));
    }

    Map<String, Level> levels() {
        return log.levels().entrySet().stream()
                .collect(toMap(Map.Entry::getKey, entry -> LogLevel.named(entry.getValue()).jdk));
    }

    List<String> ignored() {
        return log.ignored();
    }

    @Override
    public void publish(LogRecord entry) {
        try {
            log.write(
                    entry.getInstant(),
                    LogLevel.ofRecord(entry.getLevel()).name(),
                    entry.getLoggerName() == null ? "" : entry.getLoggerName(),
                    lines.formatMessage(entry),
                    entry.getThrown());
        } catch (RuntimeException e) {
            // Thrown by an appender that propagates its failures. It must not reach the logging
            // caller.
            reportError(null, e, ErrorManager.WRITE_FAILURE);
        }
    }

    @Override
    public void flush() {
        // Each appender flushes according to its own configuration.
    }

    @Override
    public void close() {
        log.close();
    }
}
