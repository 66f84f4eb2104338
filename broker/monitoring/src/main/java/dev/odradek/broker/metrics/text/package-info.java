/// Writes a node's metrics in the Prometheus text format: the registry's metrics under the names
/// that Apache Kafka dashboards use, consumer lag, and JVM metrics.
///
/// A scrape runs on one thread, which may block while its output is consumed.
@NullMarked
package dev.odradek.broker.metrics.text;

import org.jspecify.annotations.NullMarked;
