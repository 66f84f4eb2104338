/// The start offset of each leader epoch: the cache behind the file `leader-epoch-checkpoint`.
///
/// Threads: written under the log's lock, read from any thread.
@NullMarked
package dev.odradek.log.epoch;

import org.jspecify.annotations.NullMarked;
