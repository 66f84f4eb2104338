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
    private final LogLines lines = new LogLines();
    private final PrintStream standard;
    private @Nullable LogFiles files;

    LogOutput(PrintStream standard) {
        this.standard = standard;
    }

    /// Also writes all further lines to the files in `folder`.
    ///
    /// @return a one-line warning if the files cannot be written; otherwise empty
    synchronized List<String> addFiles(Path folder, ZoneId zone, Instant now) {
        List<String> problems = new ArrayList<>();
        files = new LogFiles(folder, zone, this::complain);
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
                standard.write(line, 0, line.length);
                standard.flush();
            }
        }
    }

    private void complain(String what) {
        var entry = new LogRecord(Level.WARNING, what);
        entry.setLoggerName(LogFiles.class.getName());
        byte[] line = lines.format(entry).getBytes(StandardCharsets.UTF_8);
        standard.write(line, 0, line.length);
        standard.flush();
    }

    @Override
    public void flush() {
        standard.flush();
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
