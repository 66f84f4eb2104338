package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Namespaces;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates a machine without JDK 25, using a mount namespace whose JVM directory contains only an
/// older JDK.
class MissingJdkIT {
    private static final Path JVM_DIRECTORY = Path.of("/usr/lib/jvm");
    private static final String MISSING_JDK_MESSAGE =
            "Odradek requires JDK 25 or later, but none was found in JAVA_HOME (%s), PATH,"
                    + " /usr/lib/jvm or %s/.sdkman/candidates/java";

    private final Path directory = Home.work().resolve("missing-jdk");

    @BeforeEach
    void createDirectory() throws IOException {
        Folders.deleteTree(directory);
        Files.createDirectories(directory);
    }

    @Test
    void scriptsReportMissingJdkAndSearchedLocationsInOneLine() {
        Path older = olderJdk();
        for (String script :
                List.of(
                        "kafka-server-start.sh",
                        "kafka-storage.sh random-uuid",
                        "odradek-build.sh")) {
            Child.Ended ended = withoutJdk25(older, Home.checkout() + "/bin/" + script);

            assertThat(ended.status()).as(script).isEqualTo(1);
            assertThat(ended.lines())
                    .containsExactly(MISSING_JDK_MESSAGE.formatted(older, directory));
        }
    }

    @Test
    void findsJdk25InSdkmanDirectory() throws IOException {
        Path jdk = directory.resolve(".sdkman/candidates/java/25");
        Files.createDirectories(jdk);
        Path own = Path.of(System.getProperty("java.home"));
        // Bind-mount the JDK, because its real location is hidden.
        String script = Home.checkout() + "/bin/kafka-storage.sh random-uuid";

        Child.Ended ended =
                inNamespace(
                        "mount --bind " + own + " " + jdk + "\n" + hide(olderJdk()),
                        olderJdk(),
                        script);

        assertThat(ended.err()).isEmpty();
        assertThat(ended.out()).matches("[A-Za-z0-9_-]{22}\n");
        assertThat(ended.status()).isZero();
    }

    /// Version managers put a shim on the PATH, away from the JDK that it starts.
    @Test
    void findsJdk25ThroughShimOnPath() throws IOException {
        Path jdk = directory.resolve("versions/25");
        Files.createDirectories(jdk);
        Path shim = Files.createDirectories(directory.resolve("shims")).resolve("java");
        Files.writeString(shim, "#!/bin/sh\nexec %s/bin/java \"$@\"\n".formatted(jdk));
        Files.setPosixFilePermissions(shim, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path own = Path.of(System.getProperty("java.home"));

        Child.Ended ended =
                inNamespace(
                        "mount --bind " + own + " " + jdk + "\n" + hide(olderJdk()),
                        olderJdk(),
                        "env -u JAVA_HOME PATH=%s:/usr/bin:/bin %s/bin/kafka-storage.sh random-uuid"
                                .formatted(shim.getParent(), Home.checkout()));

        assertThat(ended.err()).isEmpty();
        assertThat(ended.out()).matches("[A-Za-z0-9_-]{22}\n");
    }

    /// A second JVM with these options would rotate the GC log of the running node.
    @Test
    void queriesJdkWithoutTheOptionsOfTheNode() throws IOException {
        Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
        Files.createSymbolicLink(java, Path.of(System.getProperty("java.home"), "bin/java"));
        Path home = directory.resolve("jdk");
        Path log = directory.resolve("gc.log");

        Child.Ended ended =
                Child.run(
                        directory,
                        Map.of(
                                "JAVA_HOME",
                                home.toString(),
                                "JAVA_TOOL_OPTIONS",
                                "-Xlog:gc:" + log),
                        List.of(
                                "bash",
                                "-c",
                                ". " + Home.checkout() + "/bin/odradek-jdk.sh; odradek_find_jdk"));

        assertThat(ended.out()).isEqualTo(home + "\n");
        assertThat(log).doesNotExist();
    }

    @Tag("long")
    @Test
    void mavenReportsMissingJdkInOneLine() {
        Path older = olderJdk();
        if (!Files.isExecutable(Path.of("/usr/bin/mvn"))) {
            Requirement.missing("mvn in /usr/bin", "apt-get install maven");
        }
        String mvn = "mvn -o -q -B -f %s verify".formatted(Home.checkout().resolve("pom.xml"));

        Child.Ended ended = withoutJdk25(older, mvn);

        assertThat(ended.status()).isEqualTo(1);
        // Maven ends its error output with an ANSI reset sequence.
        List<String> lines =
                ended.lines().stream().map(line -> line.replaceAll("\u001B\\[0m", "")).toList();
        assertThat(lines).contains(MISSING_JDK_MESSAGE.formatted(older, directory));
        assertThat(lines.stream().filter(line -> line.contains("JDK 25"))).hasSize(1);
        assertThat(lines).noneMatch(line -> line.startsWith("\tat "));
    }

    private Child.Ended withoutJdk25(Path older, String command) {
        return inNamespace(hide(older), older, command);
    }

    /// Returns commands that hide everything in the JVM directory except `older`.
    private String hide(Path older) {
        Path kept = directory.resolve("kept");
        return String.join(
                "\n",
                "mkdir -p " + kept,
                "mount --bind " + older + " " + kept,
                "mount -t tmpfs none " + JVM_DIRECTORY,
                "mkdir -p " + older,
                "mount --bind " + kept + " " + older);
    }

    private Child.Ended inNamespace(String mounts, Path javaHome, String command) {
        String clean =
                "exec env -i HOME=" + directory + " PATH=/usr/bin:/bin JAVA_HOME=" + javaHome + " ";
        var namespace = new ArrayList<>(Namespaces.mounts(directory));
        namespace.addAll(List.of("bash", "-e", "-c"));
        namespace.add(mounts + "\n" + clean + command);
        return Child.run(directory, Map.of(), namespace);
    }

    /// Returns the home of a JDK older than 25 in the JVM directory.
    private static Path olderJdk() {
        if (Files.isDirectory(JVM_DIRECTORY)) {
            try (Stream<Path> homes = Files.list(JVM_DIRECTORY)) {
                for (Path home : homes.sorted().toList()) {
                    Path release = home.resolve("release");
                    if (Files.isExecutable(home.resolve("bin/java"))
                            && Files.isReadable(release)
                            && !Files.isSymbolicLink(home)
                            && Files.readString(release)
                                    .matches("(?s).*JAVA_VERSION=\"(1[1-9]|2[0-4]).*")) {
                        return home;
                    }
                }
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
        Requirement.missing(
                "a JDK from 11 to 24 in " + JVM_DIRECTORY,
                "apt-get install openjdk-17-jdk-headless");
        throw new AssertionError("not reached");
    }
}
