/// The results of a run: figures, their samples by peer and round, rejected measurements, and
/// goals. These are plain values without I/O, produced by `benchmarks.work` and read by
/// `benchmarks.report`.
///
/// Threads: everything is immutable except [Findings], which one thread modifies.
@NullMarked
package dev.odradek.benchmarks.result;

import org.jspecify.annotations.NullMarked;
