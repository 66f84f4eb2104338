package dev.odradek.broker.net.loop;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/// Measures the busy time of a thread. The kernel already tracks it, so nothing is measured per
/// request.
public final class BusyTime {
    /// Contains the nanoseconds spent on a CPU, the nanoseconds spent waiting for a CPU, and the
    /// number of time slices.
    private static final File SCHEDSTAT = new File("/proc/thread-self/schedstat");

    private static final int MAX_LINE_BYTES = 64;

    /// The total busy time at the previous call. It is kept per thread rather than per event loop,
    /// because the thread of an event loop may be replaced.
    private static final ThreadLocal<Long> PREVIOUS = new ThreadLocal<>();

    private BusyTime() {}

    /// Returns the busy time of the current thread since its previous call, in nanoseconds.
    public static long sincePreviousCall() {
        long total = currentThreadTotal();
        Long previous = PREVIOUS.get();
        PREVIOUS.set(total);
        return previous == null ? total : total - previous;
    }

    /// Returns the total busy time of the current thread. On Linux, this includes time spent
    /// waiting for a CPU.
    private static long currentThreadTotal() {
        // FileInputStream is the cheapest way to read a file. That matters because this read is a
        // large part of an idle node's work.
        try (var file = new FileInputStream(SCHEDSTAT)) {
            var line = new byte[MAX_LINE_BYTES];
            String[] numbers =
                    new String(line, 0, Math.max(0, file.read(line)), StandardCharsets.US_ASCII)
                            .split(" ", -1);
            return Long.parseLong(numbers[0]) + Long.parseLong(numbers[1]);
        } catch (IOException | NumberFormatException _) {
            // The system is not Linux, or the kernel has no schedstat.
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }
    }
}
