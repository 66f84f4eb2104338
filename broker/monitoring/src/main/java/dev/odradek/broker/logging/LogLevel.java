package dev.odradek.broker.logging;

import java.util.logging.Level;

/// Kafka's levels, the least talkative first, each with the JDK's level under which slf4j logs it.
/// Nothing is logged as FATAL.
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

    /// That of a name of log4j's, which has two more.
    static LogLevel named(String name) {
        return switch (name) {
            case "OFF" -> FATAL;
            case "ALL" -> TRACE;
            default -> valueOf(name);
        };
    }

    /// The last that a logger of this level still lets through.
    static LogLevel of(Level threshold) {
        LogLevel last = FATAL;
        for (LogLevel each : values()) {
            if (each.jdk.intValue() >= threshold.intValue()) {
                last = each;
            }
        }
        return last;
    }

    /// That of a record, which may have any of the JDK's.
    static LogLevel ofRecord(Level level) {
        for (LogLevel each : values()) {
            if (each != FATAL && level.intValue() >= each.jdk.intValue()) {
                return each;
            }
        }
        return TRACE;
    }
}
