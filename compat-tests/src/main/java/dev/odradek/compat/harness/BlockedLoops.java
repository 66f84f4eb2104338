package dev.odradek.compat.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Collects the reports of the broker's `LoopGuard` from the output of processes that have exited.
/// They are asserted later, so that a test still stops all its processes.
public final class BlockedLoops {
    /// The start of the guard's log message; `LoopGuardTest` of the broker pins the same text.
    public static final String LOG_PREFIX = "An event loop may block on the disk";

    private static final int STACK_LINES = 25;
    private static final Queue<String> reports = new ConcurrentLinkedQueue<>();

    private BlockedLoops() {}

    /// Records the first report in an output file.
    static void scan(Path output) {
        // Every byte is a character in this encoding, and tools print arbitrary bytes.
        try (BufferedReader reader = Files.newBufferedReader(output, StandardCharsets.ISO_8859_1)) {
            List<String> report =
                    reader.lines()
                            .dropWhile(line -> !line.contains(LOG_PREFIX))
                            .limit(STACK_LINES)
                            .toList();
            if (!report.isEmpty()) {
                reports.add(output + ":\n" + String.join("\n", report));
            }
        } catch (NoSuchFileException _) {
            // The test has deleted its directory.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Fails with the oldest report since the last call, if there is one.
    public static void assertNone() {
        String report = reports.poll();
        if (report != null) {
            reports.clear();
            throw new AssertionError(report);
        }
    }
}
