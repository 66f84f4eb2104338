package dev.odradek.sim.planted;

import dev.odradek.sim.NamedInvariant;
import java.util.List;
import java.util.OptionalLong;

/// A known bug, the edits that recreate it, and the invariant that must find it.
///
/// @param fault the number of its row in `sim/faults.md`
/// @param name unique within its [PlantedBugSuite]
/// @param description the source of the bug, and its effect
/// @param invariant the one that a seed must violate
/// @param recordedSeed a seed that has found the bug; empty if a search finds it quickly anyway
public record PlantedBug(
        int fault,
        String name,
        String description,
        List<CodeEdit> edits,
        NamedInvariant invariant,
        OptionalLong recordedSeed,
        Tier tier) {

    /// The run that searches for a bug.
    public enum Tier {
        /// Every build. For bugs that a short search finds from any seed.
        BUILD,
        /// The tests tagged `long`. For bugs that need more seeds, or expensive ones.
        LONG,
        /// Only a search on request. For bugs that take minutes to find once their seed is stale.
        SEARCH
    }

    /// A bug that still lacks its invariant.
    public record Draft(int fault, String name, String description, List<CodeEdit> edits) {
        public Draft describedAs(String text) {
            return new Draft(fault, name, text, edits);
        }

        public Draft plantedBy(CodeEdit... changes) {
            return new Draft(fault, name, description, List.of(changes));
        }

        public PlantedBug foundBy(NamedInvariant invariant, Tier tier) {
            return new PlantedBug(
                    fault, name, description, edits, invariant, OptionalLong.empty(), tier);
        }

        /// @param seed the first seed to try; if it no longer finds the bug, the following ones are
        ///   tried
        public PlantedBug foundBy(NamedInvariant invariant, long seed, Tier tier) {
            return new PlantedBug(
                    fault, name, description, edits, invariant, OptionalLong.of(seed), tier);
        }
    }

    public static Draft bug(int fault, String name) {
        return new Draft(fault, name, "", List.of());
    }
}
