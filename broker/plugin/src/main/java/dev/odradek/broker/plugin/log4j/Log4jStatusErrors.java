package dev.odradek.broker.plugin.log4j;

import dev.odradek.base.text.LogText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.status.StatusData;
import org.apache.logging.log4j.status.StatusListener;

/// Collects the errors that log4j reports while it loads a configuration.
final class Log4jStatusErrors implements StatusListener {
    private static final int LINES_MAX = 5;

    /// Matches runs of whitespace, so that a message can be put on one line. Configuration parsers
    /// print file positions on separate lines.
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    private final Set<String> lines = new LinkedHashSet<>();

    @Override
    public synchronized void log(StatusData data) {
        if (lines.size() < LINES_MAX) {
            Throwable cause = data.getThrowable();
            String text = data.getMessage().getFormattedMessage();
            String whole = cause == null ? text : text + ": " + cause.getMessage();
            lines.add(LogText.line(WHITESPACE.matcher(whole).replaceAll(" ")));
        }
    }

    @Override
    public Level getStatusLevel() {
        return Level.ERROR;
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized String firstOr(String other) {
        return lines.isEmpty() ? other : lines.iterator().next();
    }

    @Override
    public void close() {
        // There is nothing to close.
    }
}
