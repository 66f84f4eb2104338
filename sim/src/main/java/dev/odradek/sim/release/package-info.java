/// What each Kafka release supports, for tests of clusters with older nodes.
///
/// Threads: everything is immutable.
@NullMarked
package dev.odradek.sim.release;

import org.jspecify.annotations.NullMarked;
