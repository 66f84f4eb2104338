package dev.odradek.benchmarks.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Reads garbage collection pauses from a JVM's GC log.
public final class GcLog {
    private static final String FILE = "gc-pauses.log";
    private static final Pattern PAUSE = Pattern.compile("(?m) Pause .* (\\d+)[.,](\\d+)ms$");

    /// Makes a JVM write the log into its working directory.
    public static final String FLAG = "-Xlog:gc:file=" + FILE;

    private GcLog() {}

    /// Returns the duration of each pause so far, in log order.
    ///
    /// @param directory the JVM's working directory
    public static List<Double> pausesMs(Path directory) {
        try {
            return PAUSE.matcher(Files.readString(directory.resolve(FILE)))
                    .results()
                    .map(pause -> Double.parseDouble(pause.group(1) + "." + pause.group(2)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
