/// The start offset of each leader epoch: the cache behind the file `leader-epoch-checkpoint`.
///
/// The epochs are immutable values that any thread may read. A log replaces them under its lock.
@NullMarked
package dev.odradek.log.epoch;

import org.jspecify.annotations.NullMarked;
