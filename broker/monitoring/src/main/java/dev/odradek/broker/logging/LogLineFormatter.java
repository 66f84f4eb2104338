package dev.odradek.broker.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;

/// Formats each record as one line, in the format that Kafka users know and their log collectors
/// parse: `[2026-11-22 00:42:22,334] INFO message (logger)`. A stack trace follows on separate
/// lines.
final class LogLineFormatter extends Formatter {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss,SSS", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());

    @Override
    public String format(LogRecord entry) {
        var line = new StringBuilder(160);
        line.append('[');
        TIME.formatTo(entry.getInstant(), line);
        line.append("] ").append(LogLevel.ofRecord(entry.getLevel())).append(' ');
        line.append(formatMessage(entry)).append(" (").append(entry.getLoggerName()).append(")\n");
        if (entry.getThrown() != null) {
            var trace = new StringWriter();
            entry.getThrown().printStackTrace(new PrintWriter(trace, true));
            line.append(trace);
        }
        return line.toString();
    }
}
