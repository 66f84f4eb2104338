/// What a node tells of itself in Prometheus' text format: the metrics of the registry under the
/// names that dashboards for Apache Kafka know, consumers' lag, and the JVM.
///
/// Threads: a scrape runs on one thread, which may wait for whoever takes its bytes.
@NullMarked
package dev.odradek.broker.metrics.text;

import org.jspecify.annotations.NullMarked;
