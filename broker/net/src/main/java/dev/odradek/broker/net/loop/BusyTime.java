package dev.odradek.broker.net.loop;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/// How long a thread has worked. The kernel knows, so nothing is measured for a single request.
public final class BusyTime {
    /// Nanoseconds on a processor, nanoseconds of waiting for one, and how often.
    private static final File LINUX = new File("/proc/thread-self/schedstat");

    private static final int LINE_BYTES_MAX = 64;

    /// Per thread, because the thread of an event loop may be replaced.
    private static final ThreadLocal<Long> PREVIOUS = new ThreadLocal<>();

    private BusyTime() {}

    /// Of the current thread, since it last called this.
    public static long sincePreviousCall() {
        long total = ofThisThread();
        Long previous = PREVIOUS.get();
        PREVIOUS.set(total);
        return previous == null ? total : total - previous;
    }

    /// Of the current thread since it began; on Linux with the time in which it waited for a
    /// processor.
    private static long ofThisThread() {
        // The shortest way to a file: this is a good part of all that a resting node does.
        try (var file = new FileInputStream(LINUX)) {
            var line = new byte[LINE_BYTES_MAX];
            String[] numbers =
                    new String(line, 0, Math.max(0, file.read(line)), StandardCharsets.US_ASCII)
                            .split(" ", -1);
            return Long.parseLong(numbers[0]) + Long.parseLong(numbers[1]);
        } catch (IOException | NumberFormatException _) {
            // Another system, or a kernel without it.
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }
    }
}
