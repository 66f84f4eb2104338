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

/// Writes all that is logged to standard output and to files, line by line: a log that is not there
/// when the process dies explains nothing.
final class LogOutput extends Handler {
    private final LogLines lines = new LogLines();
    private final PrintStream standard;
    private @Nullable LogFiles files;

    LogOutput(PrintStream standard) {
        this.standard = standard;
    }

    /// From now on the files in `folder` have all lines too.
    ///
    /// @return why they cannot, in one line; empty when they can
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
            // Of the exception that was to be logged; whoever logs it must not meet it again.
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
