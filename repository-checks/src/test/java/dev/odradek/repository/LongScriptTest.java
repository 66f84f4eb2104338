package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the steps of `.ci/share` and of both forms of `.ci/long` against the sources, so that
/// every build notices a renamed test or property.
class LongScriptTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern PROPERTY = Pattern.compile("-D([\\w.]+)");
    private static final Pattern MAVEN_PROPERTY =
            Pattern.compile("test|skipTests|(maven|surefire)\\..*");
    private static final Pattern TESTS = Pattern.compile("-Dtest=(\\S+)");
    private static final Pattern SIMULATION_MODE = Pattern.compile("\\.sh (--\\w+) FROM");
    private static final Pattern LONG_FORM = Pattern.compile("Seeds\\.forEach|\"thorough\"");

    /// The script runs these simulations with `bin/odradek-simulate.sh` instead.
    private static final Set<String> SIMULATIONS =
            Set.of("ClusterSimulationTest", "QuorumSimulationTest");

    /// Source code by simple class name. Classes with the same name are concatenated.
    private static final Map<String, String> SOURCES = new HashMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes any) {
                        return path.endsWith("target") || path.endsWith(".git")
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes any)
                            throws IOException {
                        String name = file.getFileName().toString();
                        if (name.endsWith(".java")) {
                            SOURCES.merge(
                                    name.replace(".java", ""),
                                    Files.readString(file),
                                    String::concat);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"--list", "--list --hour"})
    void namedTestsExist(String arguments) throws Exception {
        List<String> tests = namedTests(commands(arguments));

        assertThat(tests).isNotEmpty();
        assertThat(tests.stream().filter(test -> !SOURCES.containsKey(test)))
                .as("tests that do not exist")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--list", "--list --hour"})
    void propertiesAreReadByTheNamedTestsOrTheirFixtures(String arguments) throws Exception {
        for (String command : commands(arguments)) {
            List<String> tests = namedTests(List.of(command));
            List<String> readers =
                    SOURCES.entrySet().stream()
                            .filter(it -> tests.contains(it.getKey()) || !isTest(it.getKey()))
                            .map(Map.Entry::getValue)
                            .toList();

            assertThat(
                            find(PROPERTY, command)
                                    .filter(name -> !MAVEN_PROPERTY.matcher(name).matches())
                                    .filter(name -> !isRead(name, readers)))
                    .as("properties that nothing reads in: %s", command)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--list", "--list --hour"})
    void everyUnitTestWithALongFormIsNamed(String arguments) throws Exception {
        List<String> tests = namedTests(commands(arguments));

        assertThat(
                        SOURCES.entrySet().stream()
                                .filter(it -> isTest(it.getKey()))
                                .filter(it -> LONG_FORM.matcher(it.getValue()).find())
                                .map(Map.Entry::getKey)
                                .filter(test -> !tests.contains(test))
                                .filter(test -> !SIMULATIONS.contains(test)))
                .as("tests that .ci/long omits, other than the test of Seeds itself")
                .containsExactly("SeedsTest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--list", "--list --hour"})
    void everySimulationModeRuns(String arguments) throws Exception {
        String script = Files.readString(ROOT.resolve("bin/odradek-simulate.sh"));
        List<String> modes = find(SIMULATION_MODE, script).toList();
        List<String> commands = commands(arguments);

        assertThat(modes).contains("--quorum");
        for (String mode : modes) {
            assertThat(commands)
                    .as(mode)
                    .anyMatch(it -> it.startsWith("bin/odradek-simulate.sh " + mode));
        }
    }

    @Test
    void sharesCoverEveryLongTest() throws Exception {
        List<String> first = output(".ci/share --list 0");
        int shares = Integer.parseInt(first.getFirst().replace("Share 0 of ", ""));
        var files = new ArrayList<>(first);
        for (int share = 1; share < shares; share++) {
            files.addAll(output(".ci/share --list " + share));
        }

        assertThat(files.stream().map(file -> file.replaceAll(".*/|\\.java", "")))
                .contains("PlantedClusterBugsTest")
                .containsAll(
                        SOURCES.keySet().stream()
                                .filter(name ->
                                        isTest(name)
                                                && SOURCES.getOrDefault(name, "")
                                                        .contains("Tag(\"long\")"))
                                .toList());
    }

    /// `.ci/released` puts the sources of other versions there.
    @Test
    void sharesIgnoreTheBuildDirectory(@TempDir Path clone) throws Exception {
        Path script = copyOfShareScript(clone);
        writeLongTest(clone.resolve("log"), "SlowTest");
        writeLongTest(clone.resolve("target/released/log"), "SlowTest");

        assertThat(output(script + " --list --of 1 OtherTest 0"))
                .containsExactly("Share 0 of 1", "log/SlowTest.java");
    }

    @Test
    void successiveSubmissionsRunEveryShare(@TempDir Path clone) throws Exception {
        Path script = copyOfShareScript(clone);
        writeLongTest(clone, "SlowTest");
        var shares = new ArrayList<String>();

        for (int submission = 0; submission < 16; submission++) {
            output(script + " --next");
            shares.add(output(script + " --list").getFirst());
        }

        assertThat(shares).doesNotHaveDuplicates().allMatch(it -> it.endsWith(" of 16"));
    }

    @Test
    void newTestChangesTheShareOfNoOtherTest(@TempDir Path clone) throws Exception {
        Path script = copyOfShareScript(clone);
        for (int i = 0; i < 8; i++) {
            writeLongTest(clone.resolve("log"), "Slow" + i + "Test");
        }
        Map<String, Integer> before = sharesByClass(script);

        writeLongTest(clone.resolve("base"), "AddedTest");
        Files.move(clone.resolve("log/Slow7Test.java"), clone.resolve("base/Slow7Test.java"));

        assertThat(Set.copyOf(before.values())).hasSizeGreaterThan(1);
        assertThat(sharesByClass(script))
                .hasSize(9)
                .containsKey("AddedTest")
                .containsAllEntriesOf(before);
    }

    private static Map<String, Integer> sharesByClass(Path script) throws Exception {
        var shares = new HashMap<String, Integer>();
        for (int share = 0; share < 16; share++) {
            for (String line : output(script + " --list " + share)) {
                if (line.endsWith(".java")) {
                    assertThat(shares.put(line.replaceAll(".*/|\\.java", ""), share)).isNull();
                }
            }
        }
        return shares;
    }

    private static void writeLongTest(Path directory, String name) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve(name + ".java"),
                "class " + name + " extends PlantedBugSuite {}");
    }

    private static Path copyOfShareScript(Path clone) throws IOException {
        Path scripts = Files.createDirectory(clone.resolve(".ci"));
        Files.copy(ROOT.resolve(".ci/share-number"), scripts.resolve("share-number"));
        return Files.copy(ROOT.resolve(".ci/share"), scripts.resolve("share"));
    }

    private static List<String> commands(String arguments)
            throws IOException, InterruptedException {
        return output(".ci/long " + arguments);
    }

    private static List<String> output(String command) throws IOException, InterruptedException {
        Process script =
                new ProcessBuilder(("bash " + command).split(" "))
                        .directory(ROOT.toFile())
                        .redirectErrorStream(true)
                        .start();
        List<String> lines = script.inputReader().lines().toList();
        assertThat(script.waitFor()).as("%s", lines).isZero();
        return lines.stream().filter(line -> !line.startsWith("#")).toList();
    }

    private static List<String> namedTests(List<String> commands) {
        return find(TESTS, String.join("\n", commands))
                .flatMap(names -> Stream.of(names.split(",")))
                .map(name -> name.replaceFirst("#.*", ""))
                .toList();
    }

    private static boolean isTest(String className) {
        return className.endsWith("Test") || className.endsWith("IT");
    }

    private static boolean isRead(String property, List<String> sources) {
        String call = "(\"" + property + "\"";
        String condition = "named = \"" + property + "\"";
        return sources.stream().anyMatch(it -> it.contains(call) || it.contains(condition));
    }

    private static Stream<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
