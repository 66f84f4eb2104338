/// Measures the latencies by which the controller finds slow brokers, and reports stalled log
/// directories.
@NullMarked
package dev.odradek.broker.replica.slow;

import org.jspecify.annotations.NullMarked;
