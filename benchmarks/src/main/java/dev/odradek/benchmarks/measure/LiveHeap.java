package dev.odradek.benchmarks.measure;

import dev.odradek.compat.harness.Child;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures the live heap of a JVM, which pauses the JVM briefly.
public final class LiveHeap {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private LiveHeap() {}

    /// @param scratch the directory for the output of `jcmd`
    public static long bytes(Path scratch, long pid) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> command = List.of(jcmd, Long.toString(pid), "GC.class_histogram");
        Child.Ended ended = Child.run(scratch, Map.of(), command);
        Matcher total = TOTAL.matcher(ended.out());
        if (!total.find()) {
            throw new IllegalStateException("no total in the output of " + command + ": " + ended);
        }
        return Long.parseLong(total.group(1));
    }
}
