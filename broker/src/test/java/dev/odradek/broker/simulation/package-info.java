/// Simulates whole clusters in one thread. Nodes are assembled as in production and run on
/// simulated machines, with clients that track the guarantees they were given.
@NullMarked
package dev.odradek.broker.simulation;

import org.jspecify.annotations.NullMarked;
