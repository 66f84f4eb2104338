/// Metadata records as they are stored in `__cluster_metadata` and in snapshots: a versioned
/// message with Kafka's framing.
///
/// The classes of this package may be used from any thread.
@NullMarked
package dev.odradek.raft.record;

import org.jspecify.annotations.NullMarked;
