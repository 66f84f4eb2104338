/// A partition as hosted by this broker: its leadership, its high watermark, and the requests that
/// wait for either.
///
/// Thread safety: each partition has a lock that is never held during I/O or across a callback.
/// Readers take no lock, because the leadership state is an immutable record in a volatile field.
/// Lock order: the partition's lock, then the log's.
@NullMarked
package dev.odradek.broker.partition;

import org.jspecify.annotations.NullMarked;
