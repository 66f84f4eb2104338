/// Registers schemas through all brokers, and checks the history of the registry.
@NullMarked
package dev.odradek.broker.simulation.workload.registry;

import org.jspecify.annotations.NullMarked;
