/// Publishes the metrics of partitions, their logs and their traffic under Kafka's MBean names.
@NullMarked
package dev.odradek.broker.partition.metrics;

import org.jspecify.annotations.NullMarked;
