/// Replaces the nodes of an older Kafka release while the other workloads run.
@NullMarked
package dev.odradek.broker.simulation.workload.upgrade;

import org.jspecify.annotations.NullMarked;
