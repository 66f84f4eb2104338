/// Overwrites the keys of a compacted topic, and checks that their latest values survive.
@NullMarked
package dev.odradek.broker.simulation.workload.compaction;

import org.jspecify.annotations.NullMarked;
