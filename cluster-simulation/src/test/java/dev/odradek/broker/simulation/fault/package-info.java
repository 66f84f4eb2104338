/// Faults that depend on the state of the cluster: damaged files, lost metadata, deleted records
/// and provoked elections. Faults of machines and of the network come from `FaultSwarm`.
@NullMarked
package dev.odradek.broker.simulation.fault;

import org.jspecify.annotations.NullMarked;
