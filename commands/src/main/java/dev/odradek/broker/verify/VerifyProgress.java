package dev.odradek.broker.verify;

import dev.odradek.base.time.Clock;
import java.io.PrintStream;
import java.util.Locale;

/// Counts the work of a verification, and prints how far it has come. Thread-safe.
final class VerifyProgress {
    private static final long TERMINAL_INTERVAL_MS = 200;
    private static final long LINE_INTERVAL_MS = 10_000;
    private static final String CLEAR_LINE = "\r\033[K";

    private final Clock clock;
    private final PrintStream out;
    private final boolean isTerminal;
    private final long startMs;
    private long printedMs;
    private long totalBytes;
    private long doneBytes;
    private long segments;

    /// @param isTerminal whether each line replaces the previous one
    VerifyProgress(Clock clock, PrintStream out, boolean isTerminal) {
        this.clock = clock;
        this.out = out;
        this.isTerminal = isTerminal;
        this.startMs = clock.monotonicMs();
        this.printedMs = startMs;
    }

    synchronized void expect(long bytes) {
        totalBytes += bytes;
    }

    synchronized void onSegment() {
        segments++;
    }

    synchronized void onRead(long bytes) {
        doneBytes += bytes;
        long nowMs = clock.monotonicMs();
        if (nowMs - printedMs < (isTerminal ? TERMINAL_INTERVAL_MS : LINE_INTERVAL_MS)
                || doneBytes == 0) {
            return;
        }
        printedMs = nowMs;
        double share = Math.min(1, (double) doneBytes / (double) Math.max(1, totalBytes));
        long leftSeconds = Math.round((double) (nowMs - startMs) / 1000 * (1 - share) / share);
        String line =
                String.format(
                        Locale.ROOT,
                        "Read %s of %s (%d %%), %d:%02d left",
                        size(doneBytes),
                        size(totalBytes),
                        (int) (100 * share),
                        leftSeconds / 60,
                        leftSeconds % 60);
        out.print(isTerminal ? CLEAR_LINE + line : line + "\n");
        out.flush();
    }

    synchronized void end() {
        out.print(isTerminal ? CLEAR_LINE : "");
        out.flush();
    }

    synchronized long bytes() {
        return doneBytes;
    }

    synchronized long segments() {
        return segments;
    }

    static String size(long bytes) {
        int unit = Math.clamp((63 - Long.numberOfLeadingZeros(bytes)) / 10, 0, 4);
        return unit == 0
                ? bytes + " bytes"
                : String.format(
                        Locale.ROOT,
                        "%.1f %ciB",
                        (double) bytes / (double) (1L << (10 * unit)),
                        "KMGT".charAt(unit - 1));
    }
}
