package dev.odradek.broker.logging;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/// Writes all log records to standard output and to files. Each line is written immediately, so
/// that nothing is lost if the process crashes.
final class LogOutput extends Handler {
    private final LogLineFormatter lines = new LogLineFormatter();
    private final PrintStream stdout;
    private @Nullable LogFiles files;

    LogOutput(PrintStream stdout) {
        this.stdout = stdout;
    }

    /// Also writes all further lines to the files in `directory`.
    ///
    /// @param rolledBytesMax see [LogFiles]
    /// @return a one-line warning if the files cannot be written; otherwise empty
    synchronized List<String> addFiles(
            Path directory, ZoneId zone, Instant now, @Nullable Long rolledBytesMax) {
        List<String> problems = new ArrayList<>();
        files = new LogFiles(directory, zone, this::warn, rolledBytesMax);
        files.open(now, problems::add);
        return problems;
    }

    @Override
    public void publish(LogRecord entry) {
        byte[] line;
        try {
            line = lines.format(entry).getBytes(StandardCharsets.UTF_8);
        } catch (RuntimeException e) {
            // Thrown while formatting the logged exception. It must not reach the logging caller.
            reportError(null, e, ErrorManager.FORMAT_FAILURE);
            return;
        }
        String logger = entry.getLoggerName() == null ? "" : entry.getLoggerName();
        synchronized (this) {
            if (files == null || files.write(logger, line, entry.getInstant())) {
                stdout.write(line, 0, line.length);
                stdout.flush();
            }
        }
    }

    private void warn(String message) {
        var entry = new LogRecord(Level.WARNING, message);
        entry.setLoggerName(LogFiles.class.getName());
        byte[] line = lines.format(entry).getBytes(StandardCharsets.UTF_8);
        stdout.write(line, 0, line.length);
        stdout.flush();
    }

    @Override
    public void flush() {
        stdout.flush();
    }

    @Override
    public synchronized void close() {
        LogFiles closing = files;
        files = null;
        if (closing != null) {
            closing.close();
        }
    }
}
