/// The guarantees that hold in every run: what clients may read, what replicas must contain, and
/// which records a cluster may lose.
@NullMarked
package dev.odradek.broker.simulation.invariant;

import org.jspecify.annotations.NullMarked;
