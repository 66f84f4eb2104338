/// Deterministic simulation for tests: virtual time, tasks of many owners interleaved on one thread
/// by a seed, and an in-memory disk that can fail and lose unflushed data. The same seed produces
/// the same run.
///
/// Threads: only the test thread, except that the disk may be shared between threads.
@NullMarked
package dev.odradek.sim;

import org.jspecify.annotations.NullMarked;
