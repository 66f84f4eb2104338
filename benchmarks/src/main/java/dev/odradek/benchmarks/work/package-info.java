/// The workloads that run against each broker in each round, with one class per kind of workload.
/// [dev.odradek.benchmarks.BenchmarkPlan] lists them all.
///
/// A workload rejects its measurement if there was an error, records were lost, the broker did not
/// sustain the offered load, or the client was the bottleneck.
///
/// Threads: the benchmark's main thread; the load generator has its own threads.
@NullMarked
package dev.odradek.benchmarks.work;

import org.jspecify.annotations.NullMarked;
