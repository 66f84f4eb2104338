package dev.odradek.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import org.junit.jupiter.api.Test;

class InvariantCoverageTest {
    enum ExampleInvariant implements NamedInvariant {
        VIOLATED,
        FORGOTTEN
    }

    static final class ExampleChecks {
        // A bug of AccountBugs violates another invariant of this name.
        static final NamedInvariant NAMESAKE = NamedInvariant.of("NotOverdrawn");

        static void history() {
            ExampleInvariant.VIOLATED.assertViolatedBy(() -> violate(ExampleInvariant.VIOLATED));
        }

        static void undeclared() {
            violate(NamedInvariant.of("Inline"));
        }

        private ExampleChecks() {}
    }

    record ExampleRecord() implements NamedInvariant {}

    @Test
    void reportsInvariantsThatNothingViolatesOrThatAreNotConstants() throws Exception {
        assertThat(
                        InvariantCoverage.gaps(
                                getClass(),
                                file ->
                                        file.toString()
                                                .matches(".*(\\$Example\\w+|AccountBugs).class")))
                .map(gap ->
                        gap.replace("InvariantCoverageTest$", "")
                                .replaceAll(" needs a planted bug.*", ""))
                .containsExactlyInAnyOrder(
                        "AccountBugs.DEPOSITS_KEPT",
                        "ExampleChecks.NAMESAKE",
                        "ExampleInvariant.FORGOTTEN",
                        "ExampleChecks must assign each invariant to a static field",
                        "ExampleRecord must be an enum whose name ends in Invariant");
    }

    @Test
    void historyMustViolateItsOwnInvariant() {
        ExampleChecks.history();

        assertThatThrownBy(() -> ExampleInvariant.VIOLATED.assertViolatedBy(() -> {}))
                .hasMessageContaining("VIOLATED was not violated");
        assertThatThrownBy(
                        () -> ExampleInvariant.VIOLATED.assertViolatedBy(ExampleChecks::undeclared))
                .hasMessageContaining("Expected a violation of VIOLATED");
    }

    private static void violate(NamedInvariant invariant) {
        throw new ViolationException(invariant, "an example");
    }
}
