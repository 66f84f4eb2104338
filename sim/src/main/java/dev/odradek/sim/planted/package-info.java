/// Plants known bugs into production classes, to prove that the simulations find them.
///
/// A module lists its [PlantedBug]s in a subclass of [PlantedBugSuite]. Bugs are edits of byte
/// code, so production code has no switch for them.
///
/// Threads: one. A planted bug affects the whole JVM.
@NullMarked
package dev.odradek.sim.planted;

import org.jspecify.annotations.NullMarked;
