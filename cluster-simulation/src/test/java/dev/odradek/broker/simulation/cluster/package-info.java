/// One simulated cluster with its shared topics, and the traits that a seed draws for it.
@NullMarked
package dev.odradek.broker.simulation.cluster;

import org.jspecify.annotations.NullMarked;
