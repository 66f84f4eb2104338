package dev.odradek.sim.planted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.odradek.sim.planted.PlantedBug.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// The tests of a module's planted bugs. A subclass lists the bugs; it is both a test class and the
/// main class of the [PlantingJvm] that its tests start.
public abstract class PlantedBugSuite {
    private static final Duration TIER_LIMIT = Duration.ofMinutes(30);
    private static final Duration ON_REQUEST_LIMIT = Duration.ofHours(4);

    /// The module's simulations, with the bugs that each must find.
    protected abstract List<Simulation> simulations();

    /// Covers all tiers, so that a rename cannot silently disable a bug.
    @TestFactory
    protected Stream<DynamicTest> everyEditFitsTheCode() {
        return bugs().map(bug -> dynamicTest(bug.name(), () -> Planting.editedClasses(bug)));
    }

    @Test
    protected void everyInvariantOfTheModuleCanFail() throws Exception {
        List<String> gaps = InvariantCoverage.gaps(getClass(), _ -> true);
        assertTrue(gaps.isEmpty(), String.join("\n", gaps));
    }

    @Test
    @Tag("extended")
    protected void findsCommonBugs(@TempDir Path directory) throws Exception {
        run(directory, TIER_LIMIT, List.of("tier", Tier.BUILD.name()));
    }

    @Test
    @Tag("long")
    protected void findsRareAndExpensiveBugs(@TempDir Path directory) throws Exception {
        run(directory, TIER_LIMIT, List.of("tier", Tier.LONG.name()));
    }

    /// `-Dplanted.search=all`, or names separated by commas.
    @Test
    @EnabledIfSystemProperty(named = "planted.search", matches = ".+")
    protected void findsRequestedBugs(@TempDir Path directory) throws Exception {
        String names = System.getProperty("planted.search");
        String command = names.equals("all") ? "search" : "search," + names;
        run(directory, ON_REQUEST_LIMIT, List.of(command.split(",")));
    }

    /// Runs a command of [PlantedBugCommands], and exits with status 1 if a bug fails its check.
    public final void main(String[] arguments) {
        var commands = new PlantedBugCommands(simulations());
        System.exit(commands.run(List.of(arguments)) ? 0 : 1);
    }

    final Stream<PlantedBug> bugs() {
        return simulations().stream().flatMap(simulation -> simulation.bugs().stream());
    }

    private void run(Path directory, Duration limit, List<String> command)
            throws IOException, InterruptedException {
        PlantingJvm.Result result = PlantingJvm.run(directory, limit, getClass(), command);
        assertEquals(0, result.status(), result.output());
        System.out.print(result.output());
    }
}
