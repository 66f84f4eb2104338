/// Starts broker processes, Odradek through `bin/` and Apache Kafka from Maven Central, and runs
/// stock clients against them. Every process binds to 127.0.0.1 on free ports, every wait has a
/// timeout, and a test stops the processes that it started by process ID.
@NullMarked
package dev.odradek.compat.harness;

import org.jspecify.annotations.NullMarked;
