/// Restoring tiered topics in a new cluster: which segments of a bucket form a partition, and how a
/// leader starts its log after them. `docs/reference/restore.md` describes the procedure.
///
/// 1. The tool creates the topic with a `TopicRestore` config. Only the leader is in the ISR.
/// 2. It writes the segments to `__remote_log_metadata`, and advances the config.
/// 3. Each leader loads the epochs and producers of its last segment. Followers start from remote
///    storage like any new replica.
/// 4. When all are in sync, the tool deletes the config. Open transactions await the operator.
@NullMarked
package dev.odradek.broker.tier.restore;

import org.jspecify.annotations.NullMarked;
