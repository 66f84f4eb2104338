/// Measures the tests and the simulated clusters with machine-chosen mutants, for `.ci/mutants`.
@NullMarked
package dev.odradek.broker.simulation.mutation;

import org.jspecify.annotations.NullMarked;
