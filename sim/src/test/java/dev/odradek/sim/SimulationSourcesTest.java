package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks the rules for invariants and exemptions that span modules.
class SimulationSourcesTest {
    /// This module, and the test code that uses it, by test directory.
    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        try (Stream<Path> poms =
                Files.find(Path.of(".."), 3, (file, _) -> file.endsWith("pom.xml"))) {
            for (Path pom : poms.toList()) {
                Path tests = pom.resolveSibling("src/test/java");
                if (Files.isDirectory(tests)) {
                    boolean isThisModule = pom.endsWith("sim/pom.xml");
                    SOURCES.put(tests, read(isThisModule ? pom.resolveSibling("src") : tests));
                }
            }
        }
    }

    private static String read(Path directory) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (source.contains("dev.odradek.sim")) {
                    all.append(source);
                }
            }
        }
        return all.toString();
    }

    @Test
    void everyModuleWithInvariantsChecksThatTheyCanFail() {
        SOURCES.forEach((tests, source) ->
                assertThat(
                                !source.contains("NamedInvariant")
                                        || source.contains("extends PlantedBugSuite"))
                        .as("%s has invariants, so it needs a PlantedBugSuite", tests)
                        .isTrue());
    }

    @Test
    void everyExemptionIsUsed() {
        Set<String> used = find("Exemption\\s*\\.(\\w+)\\s*\\.appliesIf");

        assertThat(Exemption.values())
                .filteredOn(each -> !used.contains(each.name()))
                .as("exemptions to delete")
                .isEmpty();
    }

    @Test
    void exemptionsNameExistingInvariants() {
        // A name is a string literal or an enum constant.
        Set<String> names = find("\"(\\w+)\"");
        names.addAll(find("(?m)^ +([A-Z_]+)[,;]?$"));

        assertThat(Exemption.values())
                .filteredOn(each -> !names.containsAll(each.invariants()))
                .as("exemptions from unknown invariants")
                .isEmpty();
    }

    private static Set<String> find(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return SOURCES.values().stream()
                .flatMap(source -> pattern.matcher(source).results())
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
