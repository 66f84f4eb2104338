package dev.odradek.benchmarks.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A broker process, observed through `/proc`. Source: proc(5).
public final class BrokerProcess {
    // The value of sysconf(_SC_CLK_TCK) on every Linux platform that runs a JVM.
    private static final double TICKS_PER_SECOND = 100;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int USER_TICKS = 11;
    private static final int KERNEL_TICKS = 12;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_KERNEL_TICKS = 14;
    private static final double KIB_PER_MIB = 1024;
    private static final Pattern COMPILERS = Pattern.compile("C[12] Compiler.*");
    private static final Pattern COLLECTORS =
            Pattern.compile("GC Thread.*|G1 .*|VM Thread|ZWorker.*|Shenandoah.*");
    private static final Pattern RESIDENT = Pattern.compile("(?m)^Rss:\\s+(\\d+) kB");
    private static final Pattern PEAK = Pattern.compile("(?m)^VmHWM:\\s+(\\d+) kB");
    private static final Pattern PROPORTIONAL = Pattern.compile("(?m)^Pss:\\s+(\\d+) kB");

    private static final Pattern FILES_MAX = Pattern.compile("(?m)^Max open files +(\\d+)");

    private final long pid;
    private final Path proc;
    // CPU seconds of each thread seen so far, including terminated threads.
    private final Map<Path, Double> compilers = new HashMap<>();
    private final Map<Path, Double> collectors = new HashMap<>();

    public BrokerProcess(long pid) {
        this.pid = pid;
        this.proc = Path.of("/proc", Long.toString(pid));
    }

    public long pid() {
        return pid;
    }

    /// Returns the CPU time so far, in seconds, including terminated child processes. This covers
    /// all commands that the broker's start script ran.
    public double withChildrenSeconds() {
        return ticks(USER_TICKS, KERNEL_TICKS, CHILDREN_USER_TICKS, CHILDREN_KERNEL_TICKS)
                / TICKS_PER_SECOND;
    }

    /// Returns the CPU time so far. A terminated compiler or GC thread counts in its category up to
    /// its last sample; the remainder counts as work.
    public ProcessorTime cpuTime() {
        double total = ProcessClock.seconds(pid);
        for (Path task : list(proc.resolve("task"))) {
            sampleThread(task);
        }
        double compiled = seconds(compilers);
        return new ProcessorTime(total - compiled, seconds(collectors), compiled);
    }

    private void sampleThread(Path task) {
        try {
            String name = Files.readString(task.resolve("comm")).strip();
            if (COMPILERS.matcher(name).matches()) {
                compilers.put(task, seconds(task));
            } else if (COLLECTORS.matcher(name).matches()) {
                collectors.put(task, seconds(task));
            }
        } catch (IOException e) {
            // Ignore the error if the thread has just terminated.
            if (Files.exists(task)) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static double seconds(Map<Path, Double> threads) {
        return threads.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    private long ticks(int... fields) {
        String stat = read(proc.resolve("stat"));
        // The command name, in parentheses, may contain spaces.
        String[] values = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(fields).mapToLong(field -> Long.parseLong(values[field])).sum();
    }

    private static double seconds(Path task) throws IOException {
        String ran = Files.readString(task.resolve("schedstat"));
        return Long.parseLong(ran.substring(0, ran.indexOf(' '))) / NANOS_PER_SECOND;
    }

    /// Returns the resident set size (RSS) in MiB.
    public double residentMib() {
        return kib("smaps_rollup", RESIDENT) / KIB_PER_MIB;
    }

    /// Returns the highest resident set size since the start, in MiB.
    public double peakResidentMib() {
        return kib("status", PEAK) / KIB_PER_MIB;
    }

    /// Returns the proportional set size (PSS) in MiB, which divides shared pages among their
    /// users.
    public double proportionalMib() {
        return kib("smaps_rollup", PROPORTIONAL) / KIB_PER_MIB;
    }

    public int threads() {
        return list(proc.resolve("task")).size();
    }

    /// Returns the number of open file descriptors, including sockets.
    public int files() {
        return list(proc.resolve("fd")).size();
    }

    /// Returns the limit on open file descriptors.
    public int filesMax() {
        Matcher found = FILES_MAX.matcher(read(proc.resolve("limits")));
        return found.find() ? Integer.parseInt(found.group(1)) : Integer.MAX_VALUE;
    }

    /// Returns the number of memory mappings, which `vm.max_map_count` limits.
    public int maps() {
        return (int) read(proc.resolve("maps")).lines().count();
    }

    private double kib(String file, Pattern pattern) {
        Matcher found = pattern.matcher(read(proc.resolve(file)));
        if (!found.find()) {
            throw new IllegalStateException(
                    "no match for " + pattern + " in " + file + " of process " + pid);
        }
        return Long.parseLong(found.group(1));
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
