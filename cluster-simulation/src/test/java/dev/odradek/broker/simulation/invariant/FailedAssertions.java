package dev.odradek.broker.simulation.invariant;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.List;

/// Collects the assertions of the product that fail in one run. A node contains such a failure, and
/// its clients retry, so the other invariants may still hold.
public final class FailedAssertions implements AutoCloseable {
    static final NamedInvariant ASSERTIONS_HOLD = NamedInvariant.of("AssertionsHold");

    private final List<BrokenInvariantException> failures = new ArrayList<>();

    /// Observes the current thread, which must be the one that runs the simulation.
    public FailedAssertions() {
        BrokenInvariantException.observe(failures::add);
    }

    public void check() {
        if (!failures.isEmpty()) {
            throw ViolationException.causedBy(ASSERTIONS_HOLD, failures.getFirst());
        }
    }

    @Override
    public void close() {
        BrokenInvariantException.observe(null);
    }
}
