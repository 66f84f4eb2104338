/// Measures a broker's resource usage. CPU time by thread type, memory, files and system calls come
/// from the operating system, and heap allocation from the broker's JVM.
///
/// Threads: the benchmark's main thread.
@NullMarked
package dev.odradek.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
