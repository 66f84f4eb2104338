package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a main class in a separate JVM, with the test class path.
final class NodeProcess implements AutoCloseable {
    /// Exit status and output of the process.
    record Exit(int status, String output) {}

    private final Process process;
    private final Path output;

    /// @param root directory for the process's output
    NodeProcess(Path root, Class<?> main, String... args) throws IOException {
        var command =
                new ArrayList<String>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                main.getName()));
        command.addAll(List.of(args));
        output = root.resolve("output");
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
    }

    /// Runs a process until it exits.
    static Exit run(Path root, Class<?> main, String... args)
            throws IOException, InterruptedException {
        try (var process = new NodeProcess(root, main, args)) {
            return process.awaitExit();
        }
    }

    /// Sends SIGTERM.
    void terminate() {
        process.destroy();
    }

    /// Sends SIGKILL.
    void kill() {
        process.destroyForcibly();
    }

    Exit awaitExit() throws IOException, InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("the process exits").isTrue();
        return new Exit(process.exitValue(), Files.readString(output));
    }

    @Override
    public void close() {
        kill();
    }
}
