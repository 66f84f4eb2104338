package dev.odradek.sim.mutation;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.sim.mutation.MutationScope.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutationRunTest {
    private static final Path CLASSES = Path.of("target/test-classes");
    private static final MutationScope SCOPE =
            new MutationScope(List.of(new Part("tank", CLASSES, ".*\\.Tank")), List.of());
    private static final CheckLimits SHORT = new CheckLimits(1_000, 1_000);

    private final List<String> log = new ArrayList<>();

    @TempDir Path directory;

    @Test
    void triesTestsBeforeSeedsAndOnlyThoseThatReachTheMutant() throws Exception {
        List<String> report =
                measure(
                        mutants("(fill|isFull):.*"),
                        List.of(seed("full"), test("fills"), test("fillsNothing")));

        assertThat(verdicts())
                .containsExactly(
                        "fill negate ifle to ifgt: detected by test Checks#fills",
                        "fill boundary ifle to iflt: survived 1 tests and 0 seeds",
                        "fill drop Tank.add: detected by test Checks#fills",
                        "isFull negate if_icmplt to if_icmpge: detected by seed full",
                        "isFull boundary if_icmplt to if_icmple: not reached");
        assertThat(report)
                .anyMatch(line -> line.matches("tank +2 +1 +0 +1 +1"))
                .anyMatch(line -> line.startsWith("Detected 3 of 5 mutants"))
                .filteredOn(line -> line.contains("boundary"))
                .hasSize(2);
    }

    @Test
    void continuesWithTheSavedOutcomes() throws Exception {
        List<Mutant> sample = mutants("isFull:.*");
        List<String> first = measure(sample, List.of(seed("full")));
        String saved = Files.readString(outcomes());
        Files.writeString(outcomes(), "2\tSEED fu", APPEND);

        assertThat(measure(sample, List.of(seed("full")))).isEqualTo(first);
        assertThat(outcomes()).hasContent(saved);
    }

    @Test
    void leavesOutCheckThatLeavesTheTemporaryDirectory() throws Exception {
        Path outside = Files.createFile(directory.resolve("outside"));

        measure(List.of(), List.of(seed(outside.toString()), seed("inside")));

        assertThat(outside).exists();
        assertThat(log)
                .filteredOn(line -> line.startsWith("Left out"))
                .singleElement()
                .asString()
                .endsWith("outside is outside the temporary directory");
    }

    @Test
    @Tag("extended")
    void countsEndlessLoopAndBlockedCheckAsDetected() throws Exception {
        measure(
                mutants("drain:.*lower|passValve:.*release"),
                List.of(seed("drain"), seed("valve")));

        assertThat(log)
                .anyMatch(line -> line.endsWith("timeout of seed drain: loops"))
                .anyMatch(line -> line.endsWith("timeout of seed valve: is blocked"));
    }

    @Test
    @Tag("extended")
    void doesNotBlameMutantForTheStateThatAnotherHasLeft() throws Exception {
        List<Mutant> sample = new ArrayList<>(mutants("lease:.*"));
        sample.addAll(mutants("fill:.* boundary .*"));

        measure(sample, List.of(seed("lease")));

        assertThat(verdicts())
                .containsExactly(
                        "lease drop Tank.returnLease: survived 0 tests and 1 seeds",
                        "fill boundary ifle to iflt: survived 0 tests and 1 seeds");
    }

    @Test
    void findsTestMethods() {
        assertThat(Check.testsIn(Set.of(CLASSES), ".*MutationRunTest\\$Checks"))
                .containsExactly(test("fills"), test("fillsNothing"));
    }

    private List<String> measure(List<Mutant> sample, List<Check> checks) throws Exception {
        var saved = new OutcomeFile(outcomes(), (_, _) -> false);
        var run = new MutationRun(SCOPE, sample, saved, Child.class, SHORT, log::add);
        run.runControls(checks);
        return run.judge(IntStream.rangeClosed(1, sample.size()).boxed().toList(), checks).lines();
    }

    private Path outcomes() {
        return directory.resolve("outcomes");
    }

    /// Returns the line of each mutant, without its numbers and its failure.
    private Stream<String> verdicts() {
        return log.stream()
                .filter(line -> line.contains(" Tank."))
                .map(line ->
                        line.replaceAll("^ *\\d+ Tank\\.|:\\d+|MutationRunTest\\$|: org.*", ""));
    }

    private static List<Mutant> mutants(String pattern) throws IOException {
        return SCOPE.mutants().stream()
                .filter(mutant -> mutant.toString().matches("Tank\\.(" + pattern + ")"))
                .toList();
    }

    private static Check test(String method) {
        return new Check(Check.Kind.TEST, Checks.class.getName() + "#" + method + "()");
    }

    private static Check seed(String name) {
        return new Check(Check.Kind.SEED, name);
    }

    static final class Checks {
        @Test
        void fills() {
            var tank = new Tank();
            tank.fill(3);
            assertEquals(3, tank.level());
        }

        @Test
        void fillsNothing() {
            var tank = new Tank();
            tank.fill(0);
            assertEquals(0, tank.level());
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] args) {
            CheckRunner.serve(Child::simulate);
        }

        private static void simulate(String seed) {
            var tank = new Tank();
            switch (seed) {
                case "full" -> {
                    tank.fill(1);
                    assertTrue(Tank.isFull(2, 1));
                    assertFalse(Tank.isFull(1, 2));
                }
                case "drain" -> {
                    tank.fill(1);
                    tank.drain();
                }
                case "valve" -> Tank.passValve();
                case "lease" -> {
                    tank.fill(0);
                    assertEquals(0, Tank.lease());
                }
                default -> delete(Path.of(seed));
            }
        }

        private static void delete(Path file) {
            try {
                new RealDisk().delete(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
