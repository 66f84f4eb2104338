package dev.odradek.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.planted.PlantingJvm.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A planted bug counts as found only when its own invariant fails because of it.
class PlantedBugSuiteTest {
    @Test
    void findsBugAtRecordedSeedOrAfterStaleOne(@TempDir Path directory) throws Exception {
        Result result = run(directory, "tier", "BUILD");

        assertThat(result.status()).isZero();
        assertThat(result.output().lines())
                .contains(
                        "FRESH_SEED: seed 7 violates NotOverdrawn",
                        "STALE_SEED: seed 5 violates NotOverdrawn (the recorded seed is 1)",
                        "NO_SEED: seed 5 violates NotOverdrawn",
                        "SELECTIVE: seed 100 violates NotOverdrawn (the recorded seed is 1)");
    }

    @Test
    void failsAndExplainsEveryOtherOutcome(@TempDir Path directory) {
        assertThatThrownBy(() -> new AccountBugs().findsRareAndExpensiveBugs(directory))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(
                        "FAILED RARE: no seed from -20 to -11 violates NotOverdrawn; other failures: none",
                        "FAILED FAILS_ANYWAY: seed 1000 also fails without the bug",
                        "FAILED OTHER_INVARIANT: no seed from 1 to 10 violates NotOverdrawn;"
                                + " other failures: {DepositsKept=10}",
                        "FAILED EXCEPTION: no seed from 1 to 10 violates NotOverdrawn;"
                                + " other failures: {IllegalStateException=10}",
                        "FAILED LINKAGE_ERROR: the planted code does not link: java.lang.NoSuchMethodError",
                        "FAILED MISSING_REPLACEMENT: the edit of sim.planted.Account#withdraw must be"
                                + " updated: there is no accessible static method",
                        "FAILED MISSING_CLASS: the edit of sim.Absent#withdraw must be updated:"
                                + " there is no class",
                        "FAILED MISSING_CALL: the edit of sim.planted.Account#withdraw must be"
                                + " updated: found no CALL of absent",
                        "FAILED UNVERIFIABLE: the edit of sim.planted.Account#<init> must be"
                                + " updated: it causes java.lang.VerifyError");
    }

    @Test
    void checksEditsWithoutRunningSimulation() {
        DynamicTest check =
                new AccountBugs()
                        .everyEditFitsTheCode()
                        .filter(test -> test.getDisplayName().equals("MISSING_CALL"))
                        .findFirst()
                        .orElseThrow();

        assertThatThrownBy(check.getExecutable()::execute).isInstanceOf(InvalidEditException.class);
    }

    @Test
    void searchesMoreSeedsOnRequest(@TempDir Path directory) throws Exception {
        Result result = run(directory, "search", "RARE");

        assertThat(result.status()).isZero();
        assertThat(result.output()).contains("RARE: seed 5 violates NotOverdrawn");
    }

    @Test
    void rejectsUnknownName() {
        var commands = new PlantedBugCommands(new AccountBugs().simulations());

        assertThatThrownBy(() -> commands.run(List.of("search", "TYPO")))
                .hasMessageStartingWith("Unknown planted bugs [TYPO]");
    }

    private static Result run(Path directory, String... command) throws Exception {
        return PlantingJvm.run(
                directory, Duration.ofMinutes(2), AccountBugs.class, List.of(command));
    }
}
