/// What a node tells of itself while it runs: metrics under the names of Apache Kafka's MBeans, and
/// our own under `odradek.`. They are computed when somebody asks, so nobody pays who does not.
///
/// Threads: a metric is read by any thread, and answers from volatile or guarded state.
@NullMarked
package dev.odradek.broker.metrics;

import org.jspecify.annotations.NullMarked;
