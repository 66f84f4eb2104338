/// Verified workloads for fault tests: stock producers that number their records and note the
/// acknowledgements, consumers that read along, and the checks of one against the other.
///
/// Threads: each [Writer] and reader has one, and a producer calls back on its own. They share a
/// [Strand], which is guarded by its lock. Everything else runs on the test thread.
@NullMarked
package dev.odradek.compat.traffic;

import org.jspecify.annotations.NullMarked;
