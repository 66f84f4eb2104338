package dev.odradek.balance.simulation;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import org.jspecify.annotations.Nullable;

/// The invariants of [PlannerSchedule].
enum PlannerInvariant implements NamedInvariant {
    MOVES_KEEP_COPIES("MovesKeepCopies"),
    MOVES_KEEP_RACKS("MovesKeepRacks"),
    MOVES_FIT_DISKS("MovesFitDisks"),
    MOVES_ARE_PACED("MovesArePaced"),
    OPERATOR_WINS("OperatorWins"),
    NO_EARLY_REBUILD("NoEarlyRebuild"),
    TARGETS_ARE_HEALTHY("TargetsAreHealthy"),
    BALANCER_RESTS("BalancerRests"),
    HEALED_OR_EXPLAINED("HealedOrExplained");

    private final String title;

    PlannerInvariant(String title) {
        this.title = title;
    }

    /// @throws ViolationException if `holds` is false
    void check(boolean holds, String format, @Nullable Object... values) {
        ViolationException.check(holds, this, format, values);
    }

    @Override
    public String toString() {
        return title;
    }
}
