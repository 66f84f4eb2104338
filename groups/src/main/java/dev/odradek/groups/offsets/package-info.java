/// Committed offsets: commits by members and by standalone consumers, transactional commits,
/// fetches, expiration, and deletion together with the topic.
///
/// Files: records of types 0 and 1 (OffsetCommit) in `__consumer_offsets`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.offsets;

import org.jspecify.annotations.NullMarked;
