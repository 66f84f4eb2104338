/// Producers and consumers that use the request versions that Kafka 4 removed.
@NullMarked
package dev.odradek.broker.simulation.workload.legacy;

import org.jspecify.annotations.NullMarked;
