/// Metadata records as they are stored in `__cluster_metadata` and in snapshots: a versioned
/// message with Kafka's framing.
///
/// Threads: any.
@NullMarked
package dev.odradek.raft.record;

import org.jspecify.annotations.NullMarked;
