/// Runs the same workloads on Odradek and Apache Kafka in alternating rounds. Started by
/// `bin/odradek-benchmark.sh`, and not part of the distribution.
///
/// Threads: the main thread, plus the load generator's threads in `benchmarks.load`.
@NullMarked
package dev.odradek.benchmarks;

import org.jspecify.annotations.NullMarked;
