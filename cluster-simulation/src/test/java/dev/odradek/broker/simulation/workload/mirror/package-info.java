/// Mirrors a model of another cluster, and compares the copy with its history.
@NullMarked
package dev.odradek.broker.simulation.workload.mirror;

import org.jspecify.annotations.NullMarked;
