package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Canary for the static checks: compiles sources that must be rejected, with exactly the compiler
/// arguments of the root `pom.xml`. A check that no longer runs would otherwise go unnoticed. Error
/// Prone and NullAway are on this test's class path for that purpose, in the versions that the
/// build uses.
class BuildChecksTest {
    private static final Path ROOT_POM = Path.of("..", "pom.xml");
    private static final Path JVM_OPTIONS = Path.of("..", ".mvn", "jvm.config");

    @TempDir Path directory;

    @Test
    void compilesValidSource() throws Exception {
        String output =
                compile(
                        """
                        package canary;

                        final class Fine {
                            private Fine() {}

                            static int length(String text) {
                                return text.length();
                            }
                        }
                        """);

        assertThat(output).isEqualTo("exit 0\n");
    }

    @Test
    void nullAwayAndErrorProneRejectViolations() throws Exception {
        String output =
                compile(
                        """
                        package canary;

                        import org.jspecify.annotations.Nullable;

                        final class Bad {
                            private Bad() {}

                            static int nullAway(@Nullable String text) {
                                return text.length();
                            }

                            static boolean errorProne(Integer left, Integer right) {
                                return left == right;
                            }
                        }
                        """);

        assertThat(output)
                .startsWith("exit 1\n")
                .contains("error: [NullAway]")
                .containsAnyOf("error: [ReferenceEquality]", "error: [BoxedPrimitiveEquality]");
    }

    @Test
    void treatsWarningsAsErrors() throws Exception {
        String output =
                compile(
                        """
                        package canary;

                        final class Bad {
                            private Bad() {}

                            static java.util.List lint() {
                                return java.util.List.of();
                            }
                        }
                        """);

        assertThat(output)
                .startsWith("exit 1\n")
                .contains("warning: [rawtypes]")
                .contains("warnings found and -Werror specified");
    }

    private String compile(String source) throws Exception {
        Path packageInfo = directory.resolve("package-info.java");
        Path type = directory.resolve(source.contains("class Bad") ? "Bad.java" : "Fine.java");
        Files.writeString(packageInfo, "@org.jspecify.annotations.NullMarked\npackage canary;\n");
        Files.writeString(type, source);
        String classPath = System.getProperty("java.class.path");
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "javac").toString());
        command.addAll(compilerArguments());
        command.addAll(
                List.of(
                        "-cp",
                        classPath,
                        "-processorpath",
                        classPath,
                        "-d",
                        directory.resolve("classes").toString()));
        command.addAll(List.of(packageInfo.toString(), type.toString()));
        File output = directory.resolve("output").toFile();
        Process javac =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output)
                        .start();
        try {
            assertThat(javac.waitFor(2, TimeUnit.MINUTES)).as("javac exits").isTrue();
        } finally {
            javac.destroyForcibly();
        }
        try (Stream<String> lines = Files.lines(output.toPath(), StandardCharsets.UTF_8)) {
            return lines.filter(line -> !line.startsWith("WARNING: "))
                    .reduce("exit " + javac.exitValue() + "\n", (text, line) -> text + line + "\n");
        }
    }

    /// Returns the compiler arguments of the build: every `<arg>`, the JVM's options, and the
    /// release.
    private static List<String> compilerArguments() throws Exception {
        var document =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(ROOT_POM.toFile());
        var arguments = new ArrayList<String>();
        NodeList args = document.getElementsByTagName("arg");
        for (int i = 0; i < args.getLength(); i++) {
            if (((Element) args.item(i).getParentNode()).getTagName().equals("compilerArgs")) {
                arguments.add(
                        args.item(i)
                                .getTextContent()
                                .replace("${maven.multiModuleProjectDirectory}", ".."));
            }
        }
        if (arguments.isEmpty()) {
            throw new IOException(ROOT_POM.toAbsolutePath() + " has no compilerArgs");
        }
        Files.readAllLines(JVM_OPTIONS).forEach(option -> arguments.add("-J" + option));
        arguments.add("--release");
        arguments.add(
                document.getElementsByTagName("maven.compiler.release").item(0).getTextContent());
        return arguments;
    }
}
