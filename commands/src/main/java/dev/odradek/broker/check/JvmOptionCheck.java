package dev.odradek.broker.check;

import com.sun.management.OperatingSystemMXBean;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DryRunDisk;
import dev.odradek.broker.check.Finding.Area;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the JVM options that bind ports, write files or allocate the heap, and removes them. A
/// real JVM validates the remaining options, when the [CheckProcess] starts with them.
final class JvmOptionCheck {
    /// Names the output file of `-daemon` or `-loggc`, whose directory the start script creates.
    private static final String REQUIRED_OUTPUT = "odradek.check.required.output";

    /// Options that write files or run commands, and cannot be checked without doing so.
    private static final Pattern UNCHECKED =
            Pattern.compile(
                    "-XX:[+-]?(StartFlightRecording|FlightRecorderOptions|ArchiveClassesAtExit"
                            + "|AutoCreateSharedArchive|DumpLoadedClassList|AOTCacheOutput"
                            + "|AOTConfiguration|AOTMode=(record|create)|AllocateHeapAt|LogFile"
                            + "|LogVMOutput|LogCompilation|PerfDataSave|DumpPerfMapAtExit"
                            + "|HeapDump(Before|After)FullGC).*"
                            + "|-Djava\\.util\\.logging\\.config\\.(file|class)=.*");

    /// Options that have no effect on whether the JVM starts.
    private static final Pattern IRRELEVANT = Pattern.compile("-XX:On(OutOfMemory)?Error=.*");

    /// Matches `-Xlog:<tags>:<file>:<decorators>:<output options>`. The file may be quoted.
    private static final Pattern LOG_TO_FILE =
            Pattern.compile(
                    "-Xlog:(?!async:)([^:]*):(?!(?:stdout|stderr|#\\d+)(?::|$))(?:file=)?"
                            + "(?:\"([^\"]+)\"|([^:]+))(?::([^:]*))?(?::(.+))?.*");

    private static final Pattern SIZE = Pattern.compile("(?i)(\\d{1,18})([kmgt]?)");
    private static final String[] INITIAL_HEAP = {
        "-Xms", "-XX:InitialHeapSize=", "-XX:MinHeapSize="
    };

    /// A larger heap gets a small young generation. The JVM would otherwise fill gigabytes with
    /// garbage before its first collection, while the running node still occupies the memory.
    private static final long LARGE_HEAP_BYTES = 1L << 30;

    private static final String SMALL_YOUNG_GENERATION = "-XX:MaxNewSize=64m";
    private static final Pattern YOUNG_GENERATION =
            Pattern.compile("(-Xmn|-XX:(Max)?NewSize=)" + SIZE.pattern());

    private static final List<String> OVERRIDES =
            List.of(
                    "-XX:InitialRAMPercentage=0",
                    "-XX:-AlwaysPreTouch",
                    "-XX:-UseLargePages",
                    "-XX:-UsePerfData",
                    "-XX:-HeapDumpOnOutOfMemoryError",
                    "-XX:-CrashOnOutOfMemoryError",
                    "-XX:-CreateCoredumpOnCrash",
                    "-XX:+ErrorFileToStderr");

    private final JvmOptions original;
    private final Findings findings;
    private final @Nullable String requiredOutput;

    private JvmOptionCheck(JvmOptions original, Findings findings) {
        this.original = original;
        this.findings = findings;
        this.requiredOutput = original.properties().get(REQUIRED_OUTPUT);
    }

    /// Returns the options for a JVM that has no side effects, but is otherwise like the node's.
    static JvmOptions harmless(JvmOptions options, Findings findings) {
        return new JvmOptionCheck(options, findings).harmless();
    }

    private JvmOptions harmless() {
        checkLogDirectory();
        var agents = new AgentCheck(findings);
        agents.checkJmx(original.properties());
        boolean keepsInitialHeap = !isInitialHeapValid();
        List<String> kept = new ArrayList<>();
        for (String option : original.options()) {
            Matcher log = LOG_TO_FILE.matcher(option.replaceFirst("^-Xloggc:", "-Xlog:gc:"));
            if (log.matches()) {
                checkLogFile(option, Objects.requireNonNullElse(log.group(2), log.group(3)));
                String decorators = Objects.requireNonNullElse(log.group(4), "");
                String outputOptions = log.group(5) == null ? "" : log.group(5) + ",";
                kept.add(
                        "-Xlog:%s:file=/dev/null:%s:%sfilecount=0"
                                .formatted(log.group(1), decorators, outputOptions));
            } else if (UNCHECKED.matcher(option).matches()) {
                findings.unchecked(Area.JVM, "The JVM option " + option + ", which writes files");
            } else if (AgentCheck.isAgent(option)) {
                agents.check(option);
            } else if (!IRRELEVANT.matcher(option).matches()
                    && (keepsInitialHeap || !isInitialHeap(option))) {
                kept.add(option);
            }
        }
        if (mayHaveLargeHeap()) {
            kept.removeIf(YOUNG_GENERATION.asMatchPredicate());
            kept.add(SMALL_YOUNG_GENERATION);
        }
        kept.addAll(agents.replacements(original));
        kept.addAll(OVERRIDES);
        return new JvmOptions(kept);
    }

    /// Returns -1 if the options set no valid size.
    private double maxHeapBytes() {
        return bytes(original.last("-Xmx", "-XX:MaxHeapSize="));
    }

    /// Without a maximum size, the heap is a share of the machine's or the container's memory.
    private boolean mayHaveLargeHeap() {
        double max = maxHeapBytes();
        return max >= 0
                ? max > LARGE_HEAP_BYTES
                : ManagementFactory.getOperatingSystemMXBean()
                                instanceof OperatingSystemMXBean system
                        && system.getTotalMemorySize() > 2 * LARGE_HEAP_BYTES;
    }

    private static boolean isInitialHeap(String option) {
        return Stream.of(INITIAL_HEAP).anyMatch(option::startsWith);
    }

    /// Returns false if the JVM will reject the initial heap size, which it does before it
    /// allocates the heap.
    private boolean isInitialHeapValid() {
        String text = original.last(INITIAL_HEAP);
        if (text == null) {
            return true;
        }
        double initial = bytes(text);
        if (initial < 0) {
            return false;
        }
        double max = maxHeapBytes();
        if (max >= 0 && initial > max) {
            return false;
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                && initial > system.getTotalMemorySize() + system.getTotalSwapSpaceSize()) {
            findings.problem(
                    Area.JVM,
                    "The initial heap size %s exceeds the available memory of %d MiB; lower -Xms in"
                                    .formatted(text, system.getTotalMemorySize() >> 20)
                            + " KAFKA_HEAP_OPTS");
        }
        return true;
    }

    /// Returns -1 if the size is missing or malformed.
    private static double bytes(@Nullable String size) {
        Matcher parts = SIZE.matcher(size == null ? "" : size);
        if (!parts.matches()) {
            return -1;
        }
        int power =
                List.of("", "k", "m", "g", "t").indexOf(parts.group(2).toLowerCase(Locale.ROOT));
        return Double.parseDouble(parts.group(1)) * Math.pow(1024, power);
    }

    private void checkLogDirectory() {
        String directory = original.properties().get("kafka.logs.dir");
        if (directory == null
                || canWrite(
                        requiredOutput == null
                                ? Path.of(directory, "server.log")
                                : Path.of(requiredOutput),
                        true)) {
            return;
        }
        String message =
                "Cannot write logs to %s: set LOG_DIR to a directory that this user can write to"
                        .formatted(directory);
        if (requiredOutput == null) {
            findings.warning(Area.JVM, message + ". A start with -daemon will fail");
        } else {
            findings.problem(Area.JVM, message);
        }
    }

    private void checkLogFile(String option, String name) {
        Path file = Path.of(name).toAbsolutePath();
        boolean isInCreatedDirectory =
                requiredOutput != null
                        && Path.of(requiredOutput)
                                .toAbsolutePath()
                                .resolveSibling(".")
                                .normalize()
                                .equals(file.getParent());
        if (!canWrite(file, isInCreatedDirectory)) {
            findings.problem(
                    Area.JVM,
                    "Error opening log file '%s': create its directory and make it writable, or"
                                    .formatted(name)
                            + " change "
                            + option);
        }
    }

    private static boolean canWrite(Path file, boolean createsDirectory) {
        var disk = new DryRunDisk(_ -> true, _ -> false);
        try {
            if (createsDirectory) {
                disk.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            }
            disk.open(file, Disk.Access.WRITE).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
