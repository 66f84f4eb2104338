/// Tiers the shared topics to a faulty object store, and reads their old records.
@NullMarked
package dev.odradek.broker.simulation.workload.tier;

import org.jspecify.annotations.NullMarked;
