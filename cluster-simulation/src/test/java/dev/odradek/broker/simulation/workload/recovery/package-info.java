/// Destroys data, lets an operator follow the runbooks, and reads every replica afterward.
@NullMarked
package dev.odradek.broker.simulation.workload.recovery;

import org.jspecify.annotations.NullMarked;
