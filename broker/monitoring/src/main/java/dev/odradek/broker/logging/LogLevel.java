package dev.odradek.broker.logging;

import java.util.logging.Level;

/// Kafka's log levels, from least to most verbose, each with the JDK level that SLF4J maps it to.
/// Nothing is logged at FATAL.
enum LogLevel {
    FATAL(Level.OFF),
    ERROR(Level.SEVERE),
    WARN(Level.WARNING),
    INFO(Level.INFO),
    DEBUG(Level.FINE),
    TRACE(Level.FINEST);

    final Level jdk;

    LogLevel(Level jdk) {
        this.jdk = jdk;
    }

    /// Returns the level for a log4j level name. Log4j also has OFF and ALL.
    static LogLevel named(String name) {
        return switch (name) {
            case "OFF" -> FATAL;
            case "ALL" -> TRACE;
            default -> valueOf(name);
        };
    }

    /// Returns the most verbose level that a logger with this threshold lets through.
    static LogLevel of(Level threshold) {
        LogLevel last = FATAL;
        for (LogLevel each : values()) {
            if (each.jdk.intValue() >= threshold.intValue()) {
                last = each;
            }
        }
        return last;
    }

    /// Returns the level of a log record, which may have any JDK level.
    static LogLevel ofRecord(Level level) {
        for (LogLevel each : values()) {
            if (each != FATAL && level.intValue() >= each.jdk.intValue()) {
                return each;
            }
        }
        return TRACE;
    }
}
