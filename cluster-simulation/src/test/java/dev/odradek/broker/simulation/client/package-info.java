/// Simulated producers, consumers and admin clients, which behave like Kafka's.
@NullMarked
package dev.odradek.broker.simulation.client;

import org.jspecify.annotations.NullMarked;
