/// The effect on producer latency of a consumer whose backlog is not in the page cache.
///
/// Threads: the producers have their own, and a [ColdReader] is a process; everything else runs on
/// the test thread.
@NullMarked
package dev.odradek.compat.cold;

import org.jspecify.annotations.NullMarked;
