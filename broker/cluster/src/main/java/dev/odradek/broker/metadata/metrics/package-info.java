/// Publishes the metrics of the metadata quorum, the controller and the metadata image under
/// Kafka's MBean names.
@NullMarked
package dev.odradek.broker.metadata.metrics;

import org.jspecify.annotations.NullMarked;
