package dev.odradek.sim.planted;

import dev.odradek.sim.SteppedThread;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A child JVM with [Planting] as its agent. State that a planted bug corrupts ends with that JVM,
/// and cannot affect other tests.
public final class PlantingJvm {
    private static final String PROPERTY_PREFIX = "planted.";

    /// The exit status, and all that the JVM printed.
    public record Result(int status, String output) {}

    private PlantingJvm() {}

    /// Runs `main` with the class path and the `planted.*` properties of this JVM.
    ///
    /// @param directory for the agent, the output and the child's temporary files
    /// @throws AssertionError if the JVM does not exit within `limit`
    static Result run(Path directory, Duration limit, Class<?> main, List<String> arguments)
            throws IOException, InterruptedException {
        return run(directory, limit, System.getProperty("java.class.path"), main, arguments);
    }

    /// Like [#run(Path, Duration, Class, List)], with another class path.
    public static Result run(
            Path directory, Duration limit, String classPath, Class<?> main, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = javaCommand(directory, classPath);
        command.add(main.getName());
        command.addAll(arguments);
        Path output = directory.resolve("output.txt");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            if (!process.waitFor(limit)) {
                throw new AssertionError(
                        "%s did not exit within %d minutes. Its output:%n%s"
                                .formatted(main, limit.toMinutes(), Files.readString(output)));
            }
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    /// Returns the command of such a JVM, to which the caller adds options and the main class.
    ///
    /// @param directory for the agent and the child's temporary files
    public static List<String> javaCommand(Path directory, String classPath) throws IOException {
        Path noLogging = Files.writeString(directory.resolve("logging.properties"), "handlers=");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:+UseSerialGC",
                                // Each bug invalidates compiled code, so C2 does not pay off.
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx1g",
                                "--enable-native-access=ALL-UNNAMED",
                                SteppedThread.JVM_OPTION,
                                "-javaagent:" + writeAgent(directory),
                                "-Djava.io.tmpdir=" + directory,
                                "-Djava.util.logging.config.file=" + noLogging,
                                "-cp",
                                classPath));
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(PROPERTY_PREFIX)) {
                command.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        return command;
    }

    /// The jar holds only a manifest: the agent's class is on the class path.
    private static Path writeAgent(Path directory) throws IOException {
        var manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", Planting.class.getName());
        attributes.putValue("Can-Redefine-Classes", "true");
        Path agent = directory.resolve("planting.jar");
        try (OutputStream out = Files.newOutputStream(agent);
                var jar = new JarOutputStream(out, manifest)) {
            jar.finish();
        }
        return agent;
    }
}
