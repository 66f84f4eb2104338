/// This node as a follower, and what it tells the controller as a leader: fetchers that copy
/// partitions from their leaders, and proposals of in-sync sets.
///
/// Threads: a fetcher is owned by the loop of its channel; truncation runs on workers; the table of
/// fetchers and the sender of proposals have owners of their own.
@NullMarked
package dev.odradek.broker.replica;

import org.jspecify.annotations.NullMarked;
