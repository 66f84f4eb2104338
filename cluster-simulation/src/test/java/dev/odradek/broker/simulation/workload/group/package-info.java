/// The members of classic, consumer, streams and share groups, and their invariants.
@NullMarked
package dev.odradek.broker.simulation.workload.group;

import org.jspecify.annotations.NullMarked;
