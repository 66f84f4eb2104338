package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The resource usage of a Java process, measured from outside.
public final class Vitals {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern HEAP =
            Pattern.compile("(?m)^ *(?!Metaspace|class space).*\\btotal\\b.* used (\\d+)K");
    private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files +(\\d+)");
    private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB");
    private static final Pattern RESIDENT_PEAK = Pattern.compile("(?m)^VmHWM:\\s+(\\d+) kB");
    private static final Pattern THREADS = Pattern.compile("(?m)^Threads:\\s+(\\d+)");
    // Native memory tracking counts direct buffers, however they were allocated, as "Other".
    private static final Pattern DIRECT =
            Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");
    private static final long KIB = 1024;

    private final long pid;

    private Vitals(long pid) {
        this.pid = pid;
    }

    /// Returns the resource usage of the process with the given ID.
    public static Vitals of(long pid) {
        return new Vitals(pid);
    }

    /// Bytes of heap in use, garbage included.
    public long heapUsedBytes() {
        Matcher generation = HEAP.matcher(jcmd("GC.heap_info"));
        long used = 0;
        while (generation.find()) {
            used += KIB * Long.parseLong(generation.group(1));
        }
        return used;
    }

    /// Bytes of heap in use after a full collection.
    public long heapLiveBytes() {
        jcmd("GC.run");
        return heapUsedBytes();
    }

    /// The resident set size in bytes.
    public long residentBytes() {
        return KIB * Long.parseLong(readProc(RESIDENT, "status"));
    }

    /// The peak resident set size in bytes.
    public long residentPeakBytes() {
        return KIB * Long.parseLong(readProc(RESIDENT_PEAK, "status"));
    }

    /// Bytes of direct buffers. The JVM must run with `-XX:NativeMemoryTracking=summary`.
    public long directBytes() {
        String summary = jcmd("VM.native_memory");
        Matcher found = DIRECT.matcher(summary);
        if (!found.find()) {
            throw new AssertionError("No match for " + DIRECT + " in\n" + summary);
        }
        return KIB * Long.parseLong(found.group(1));
    }

    public long threads() {
        return Long.parseLong(readProc(THREADS, "status"));
    }

    /// The number of open files and sockets.
    public long openFiles() {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return descriptors.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The limit on open files and sockets.
    public long openFilesMax() {
        return Long.parseLong(readProc(OPEN_FILES, "limits"));
    }

    /// The CPU time in seconds of the process and of its children that have exited.
    public double cpuSeconds() {
        return Double.parseDouble(
                shell(
                        "awk -v hz=$(getconf CLK_TCK) '{print ($14+$15+$16+$17)/hz}' /proc/$pid/stat"));
    }

    /// Runs a shell command and returns its output.
    ///
    /// @param command the command, in which `$pid` is the process ID
    public String shell(String command) {
        return run("sh", List.of("sh", "-c", "pid=" + pid + "; " + command)).strip();
    }

    /// Runs a diagnostic command in the JVM and returns its output.
    public String jcmd(String command) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return run("jcmd", List.of(jcmd, Long.toString(pid), command));
    }

    private static String run(String name, List<String> command) {
        try (Child child = Child.start(Home.work(), name, Map.of(), command)) {
            if (child.awaitExit(COMMAND_TIMEOUT) != 0) {
                throw new AssertionError(command + " failed\n" + child.printed());
            }
            return child.out();
        }
    }

    private String readProc(Pattern pattern, String file) {
        try {
            String text = Files.readString(Path.of("/proc", Long.toString(pid), file));
            Matcher found = pattern.matcher(text);
            if (!found.find()) {
                throw new AssertionError("No match for " + pattern + " in\n" + text);
            }
            return found.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
