/// Measures how likely the tests and the simulation are to detect a bug that nobody has chosen.
///
/// A [MutationScope] draws a sample of [Mutant]s from the product's bytecode. A [MutationRun]
/// plants each in a child JVM, and runs the tests and seeds that reach it. Start with
/// [MutationRun].
///
/// Threads: one, except in [Probes].
@NullMarked
package dev.odradek.sim.mutation;

import org.jspecify.annotations.NullMarked;
