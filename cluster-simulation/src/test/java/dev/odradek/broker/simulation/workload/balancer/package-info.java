/// Runs the balancer while machines join, slow down and fail, and checks each of its decisions.
@NullMarked
package dev.odradek.broker.simulation.workload.balancer;

import org.jspecify.annotations.NullMarked;
