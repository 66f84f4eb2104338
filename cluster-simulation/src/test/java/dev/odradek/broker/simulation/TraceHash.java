package dev.odradek.broker.simulation;

import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.sim.SteppedThread;
import java.io.IOException;
import java.nio.file.Path;

/// Runs one seed and prints the hash of its trace: `TraceHash PRESET SEED`.
final class TraceHash {
    private TraceHash() {}

    public static void main(String[] args) {
        System.out.println(
                ClusterRun.completed(Preset.named(args[0]), Long.parseLong(args[1])).traceHash());
    }

    /// Runs [#main] in another JVM, whose heap differs from that of Maven's test JVMs. All its
    /// objects have the same identity hash code, because two JVMs that run the same code would
    /// otherwise often draw the same ones.
    static Process start(Preset preset, long seed) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=2",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        SteppedThread.JVM_OPTION,
                        "-cp",
                        System.getProperty("java.class.path"),
                        TraceHash.class.getName(),
                        preset.name(),
                        Long.toString(seed))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
