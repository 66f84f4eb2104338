package dev.odradek.compat.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.odradek.testing.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/// On a Java version that is too old for the broker, a test fails with a message that names the
/// required version.
class OldJavaIT {
    private static final Path INSTALLED = Path.of("/usr/lib/jvm");
    private static final Pattern OLD = Pattern.compile("(?m)^JAVA_VERSION=\"(17|18|19|2[0-4])\\b");
    private static final String PROGRAM =
            """
            public class Program {
                public static void main(String[] args) {
                    dev.odradek.testing.TestCluster.start();
                }
            }
            """;

    @TempDir Path directory;

    @Test
    void reportsRequiredJavaVersion() throws Exception {
        Path home = oldJava().orElseGet(OldJavaIT::skip);
        Path source = Files.writeString(directory.resolve("Program.java"), PROGRAM);
        String classPath =
                location(TestCluster.class) + File.pathSeparator + location(Logger.class);
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "--release",
                                "17",
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                directory.toString(),
                                source.toString());
        assertThat(status).isZero();

        Process process =
                new ProcessBuilder(
                                home.resolve("bin/java").toString(),
                                "-cp",
                                directory + File.pathSeparator + classPath,
                                "Program")
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();

        assertThat(output)
                .contains("IllegalStateException: Odradek needs Java 25 or later")
                .contains("this test runs on Java ");
    }

    /// `.ci/run` fails when its log contains the prefix of this message.
    private static Path skip() {
        String message =
                "Test skipped, requirement not met: a Java from 17 to 24 is missing;"
                        + " install it with: apt-get install default-jre-headless";
        System.out.println(message);
        return abort(message);
    }

    private static Path location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static Optional<Path> oldJava() throws IOException {
        if (!Files.isDirectory(INSTALLED)) {
            return Optional.empty();
        }
        try (Stream<Path> homes = Files.list(INSTALLED)) {
            for (Path home : homes.sorted().toList()) {
                Path release = home.resolve("release");
                if (Files.isExecutable(home.resolve("bin/java"))
                        && Files.isReadable(release)
                        && OLD.matcher(Files.readString(release)).find()) {
                    return Optional.of(home);
                }
            }
        }
        return Optional.empty();
    }
}
