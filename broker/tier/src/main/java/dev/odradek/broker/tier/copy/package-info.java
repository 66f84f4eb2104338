/// Copies the closed segments of tiered partitions to remote storage, and deletes remote segments
/// that have expired or whose topic was deleted. The counterpart of the copy, expiration and
/// follower tasks of Kafka's `RemoteLogManager`.
///
/// One queue owns all state. Calls to the store run on two worker pools, and their results return
/// to that queue.
@NullMarked
package dev.odradek.broker.tier.copy;

import org.jspecify.annotations.NullMarked;
