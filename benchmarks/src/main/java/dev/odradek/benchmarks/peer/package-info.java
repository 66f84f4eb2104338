/// The brokers under comparison and how each is started: Odradek by its own script, Apache Kafka
/// with the JVM flags of its scripts, and Apache Kafka tuned through JVM flags alone.
///
/// Threads: the benchmark's main thread.
@NullMarked
package dev.odradek.benchmarks.peer;

import org.jspecify.annotations.NullMarked;
