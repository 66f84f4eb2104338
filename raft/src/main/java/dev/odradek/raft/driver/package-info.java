/// The interface of the metadata quorum to the rest of the node: appends on the leader, delivery of
/// committed records and snapshots to listeners, and requests from other nodes. This package owns
/// the consensus core, its timers, and the store under `<metadata.log.dir>/__cluster_metadata-0`.
///
/// The state is confined to one [dev.odradek.base.task.TaskQueue], the quorum's task queue. There
/// are two exceptions: appends are guarded by a separate lock, and any thread may read the volatile
/// fields.
@NullMarked
package dev.odradek.raft.driver;

import org.jspecify.annotations.NullMarked;
