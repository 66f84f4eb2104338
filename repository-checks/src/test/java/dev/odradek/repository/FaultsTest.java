package dev.odradek.repository;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.repository.KnownFaults.Fault;
import dev.odradek.repository.KnownFaults.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks [KnownFaults] and the page that is generated from it.
class FaultsTest {
    private static final Path ROOT = Path.of("..");
    private static final Path PAGE = ROOT.resolve("sim/faults.md");
    private static final Path GENERATED_PAGE = Path.of("target", "faults.md");
    private static final String INTRODUCTION =
            """
            # Faults that other brokers shipped

            Each row is a fault that a broker had in production, with the tests that would find it here. Many are also
            [planted](planted-bugs.md) under their numbers. KAFKA, KIP and CVE numbers refer to Apache Kafka.

            `FaultsTest` generates this page from `KnownFaults`, and fails if a named test does not exist.
            """;
    private static final List<Fault> FAULTS =
            KnownFaults.SECTIONS.stream().flatMap(section -> section.faults().stream()).toList();

    @Test
    void numbersAreConsecutive() {
        assertThat(FAULTS.stream().map(Fault::number))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, FAULTS.size()).boxed().toList());
    }

    @Test
    void everyFaultHasTestsOrIsImpossible() {
        assertThat(FAULTS)
                .noneMatch(fault -> fault.tests().isEmpty() && fault.whyImpossible().isEmpty());
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<Path> sources = testSources(ROOT);
        List<String> missing = new ArrayList<>();
        for (Fault fault : FAULTS) {
            for (String test : fault.tests()) {
                if (!isDeclared(test, sources)) {
                    missing.add(test);
                }
            }
        }
        assertThat(missing).as("tests that KnownFaults names, but that do not exist").isEmpty();
    }

    @Test
    void pageMatchesKnownFaults() throws IOException {
        Files.writeString(
                GENERATED_PAGE,
                KnownFaults.SECTIONS.stream()
                        .map(FaultsTest::table)
                        .collect(joining("", INTRODUCTION, "")));

        assertThat(PAGE)
                .as("to update the page, copy %s", GENERATED_PAGE.toAbsolutePath())
                .hasSameTextualContentAs(GENERATED_PAGE);
    }

    private static String table(Section section) {
        String head =
                "\n## " + section.title() + "\n| no. | fault | tests |\n| --- | --- | --- |\n";
        return section.faults().stream().map(FaultsTest::row).collect(joining("", head, ""));
    }

    private static String row(Fault fault) {
        String tests =
                fault.tests().isEmpty()
                        ? "none, because " + fault.whyImpossible()
                        : fault.tests().stream().collect(joining("`, `", "`", "`"));
        return "| " + fault.number() + " | " + fault.description() + " | " + tests + " |\n";
    }

    private static boolean isDeclared(String test, List<Path> sources) throws IOException {
        int dot = test.indexOf('.');
        String fileName = test.substring(0, dot) + ".java";
        String declaration = "void " + test.substring(dot + 1) + "(";
        for (Path source : sources) {
            if (source.endsWith(fileName) && Files.readString(source).contains(declaration)) {
                return true;
            }
        }
        return false;
    }

    /// The test sources of a Maven module, and of the modules nested in it.
    private static List<Path> testSources(Path module) throws IOException {
        List<Path> sources = new ArrayList<>();
        Path tests = module.resolve("src/test/java");
        if (Files.isDirectory(tests)) {
            try (Stream<Path> files = Files.walk(tests)) {
                files.forEach(sources::add);
            }
        }
        try (Stream<Path> children = Files.list(module)) {
            for (Path child : children.toList()) {
                if (Files.exists(child.resolve("pom.xml"))) {
                    sources.addAll(testSources(child));
                }
            }
        }
        return sources;
    }
}
