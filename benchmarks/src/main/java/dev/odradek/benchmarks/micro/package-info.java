/// JMH microbenchmarks that compare an Odradek component with the equivalent Apache Kafka class,
/// using the same JVM options and the same input. Each class covers one component, and its method
/// names begin with `odradek` or `kafka`. Setup methods verify the results, so that incorrect code
/// is never measured.
///
/// Both sides use the compression libraries that Odradek ships.
///
/// Files: a benchmark keeps its files in the temporary directory and deletes them afterwards.
///
/// Threads: one JMH thread per benchmark, which owns the benchmark's state.
@NullMarked
package dev.odradek.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
