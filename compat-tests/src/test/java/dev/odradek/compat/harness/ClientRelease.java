package dev.odradek.compat.harness;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;

/// A release of `kafka-clients` in its own class loader, with the codec libraries it was released
/// with.
///
/// Threads: one.
public enum ClientRelease {
    V2_1_1("2.1.1"),
    V2_8_2("2.8.2"),
    V3_9_2("3.9.2"),
    /// The reference release.
    CURRENT(AppInfoParser.getVersion());

    private static final String PROGRAMS = "dev.odradek.compat.clients.programs.";

    private final String version;

    /// Cached, so that later runs reuse loaded and compiled classes.
    private @Nullable ClassLoader loader;

    ClientRelease(String version) {
        this.version = version;
    }

    public String version() {
        return version;
    }

    /// Runs a program of [dev.odradek.compat.clients.programs] with this release, on the calling
    /// thread.
    public Map<String, String> run(String program, Properties task) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            if (loader == null) {
                loader = new URLClassLoader(urls(), ClassLoader.getPlatformClassLoader());
            }
            thread.setContextClassLoader(loader);
            @SuppressWarnings("unchecked") // every program has this type
            var function =
                    (Function<Properties, Map<String, String>>)
                            loader.loadClass(PROGRAMS + program)
                                    .getDeclaredConstructor()
                                    .newInstance();
            return function.apply(task);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(
                    "Failed to run " + program + " with kafka-clients " + version, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /// Starts a program of [dev.odradek.compat.clients.programs] with this release in a separate
    /// process.
    public Child start(Node node, String program, Properties task) {
        var command = new ArrayList<>(List.of(Home.java(), "-XX:TieredStopAtLevel=1", "-cp"));
        try {
            command.add(paths().stream().map(Path::toString).collect(joining(File.pathSeparator)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        task.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.add(PROGRAMS + program);
        return Child.start(node.directory(), program + "-" + version, Map.of(), command);
    }

    private URL[] urls() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path path : paths()) {
            urls.add(path.toUri().toURL());
        }
        return urls.toArray(new URL[0]);
    }

    /// Returns the class path: the jars of the release and the test programs.
    List<Path> paths() throws IOException {
        List<Path> paths = new ArrayList<>();
        if (this == CURRENT) {
            for (String element : Home.kafkaClassPath().split(File.pathSeparator)) {
                paths.add(Path.of(element));
            }
        } else {
            Path folder = Home.clients().resolve(version).toAbsolutePath();
            if (!Files.isDirectory(folder)) {
                Requirement.missing("kafka-clients " + version, "mvn package -DskipTests");
            }
            try (var jars = Files.newDirectoryStream(folder, "*.jar")) {
                jars.forEach(paths::add);
            }
            paths.add(testClasses());
        }
        return paths;
    }

    private static Path testClasses() throws MalformedURLException {
        return Path.of(
                URI.create(
                        ClientRelease.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()));
    }
}
