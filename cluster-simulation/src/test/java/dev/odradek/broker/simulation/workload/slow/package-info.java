/// Slows down one disk, follower or client, and checks that nothing else is delayed.
@NullMarked
package dev.odradek.broker.simulation.workload.slow;

import org.jspecify.annotations.NullMarked;
