/// Measures the load of this broker, and of the Apache Kafka brokers that the controller assigns to
/// it, and sends it to the balancer. Start with `LoadPart`.
@NullMarked
package dev.odradek.broker.load;

import org.jspecify.annotations.NullMarked;
