package dev.odradek.compat.harness;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Runs clients on a Java version that still has the Security Manager, which clients before 3.9
/// need for SASL.
public final class OldJava {
    private static final Path INSTALLED = Path.of("/usr/lib/jvm");
    private static final Path SOURCES = Home.checkout().resolve("compat-tests/src/test/java");
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");
    private static final int MIN_VERSION = 17;
    private static final int MAX_VERSION = 22;

    private OldJava() {}

    /// Runs a program of [dev.odradek.compat.clients.programs] to completion with a client release.
    /// Skips the test if no suitable Java is installed.
    ///
    /// @param program the class name; the program must compile for Java 17
    public static Child.Ended run(
            Path directory, ClientRelease release, String program, List<String> arguments) {
        String java = find().toString();
        String mainClass = "dev.odradek.compat.clients.programs." + program;
        try {
            var paths = new ArrayList<>(List.of(compiled(directory, mainClass)));
            paths.addAll(release.paths());
            var command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-cp"));
            command.add(paths.stream().map(Path::toString).collect(joining(File.pathSeparator)));
            command.add(mainClass);
            command.addAll(arguments);
            return Child.run(directory, Map.of(), command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the `java` executable, or skips the test if no suitable Java is installed.
    static Path find() {
        try (Stream<Path> homes = Files.list(INSTALLED)) {
            for (Path home : homes.sorted().toList()) {
                Path java = home.resolve("bin/java");
                int version = Files.isExecutable(java) ? version(home) : 0;
                if (version >= MIN_VERSION && version <= MAX_VERSION) {
                    return java;
                }
            }
        } catch (IOException _) {
            // The directory does not exist; reported below.
        }
        Requirement.missing(
                "Java " + MIN_VERSION + " to " + MAX_VERSION,
                "apt-get install default-jre-headless");
        throw new AssertionError("not reached");
    }

    private static int version(Path home) throws IOException {
        Path release = home.resolve("release");
        if (!Files.isReadable(release)) {
            return 0;
        }
        Matcher found = VERSION.matcher(Files.readString(release));
        return found.find() ? Integer.parseInt(found.group(1)) : 0;
    }

    /// Compiles the program again, because the test classes target the Java version that runs the
    /// tests.
    private static Path compiled(Path directory, String mainClass) {
        Path classes = directory.resolve("old-java");
        String name = mainClass.replace('.', '/');
        if (!Files.exists(classes.resolve(name + ".class"))) {
            compile(SOURCES.resolve(name + ".java"), Home.kafkaClassPath(), classes);
        }
        return classes;
    }

    /// Compiles a source file, and the test sources that it uses, into `classes`.
    static void compile(Path source, String classPath, Path classes) {
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "--release",
                                Integer.toString(MIN_VERSION),
                                "-proc:none",
                                "-Xprefer:source",
                                "-sourcepath",
                                SOURCES.toString(),
                                "-cp",
                                classPath,
                                "-d",
                                classes.toString(),
                                source.toString());
        if (status != 0) {
            throw new AssertionError(source + " does not compile for Java " + MIN_VERSION);
        }
    }
}
