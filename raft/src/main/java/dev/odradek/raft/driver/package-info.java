/// The metadata quorum as the rest of the node sees it: appends on the leader, delivery of
/// committed records and snapshots to listeners, and requests from other nodes. It owns the
/// consensus core, its timers, and the store under `<metadata.log.dir>/__cluster_metadata-0`.
///
/// Threads: one [dev.odradek.base.task.TaskQueue] owns everything. Appends take a separate lock,
/// and any thread may read the volatile fields.
@NullMarked
package dev.odradek.raft.driver;

import org.jspecify.annotations.NullMarked;
