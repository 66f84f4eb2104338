/// The quorum's files under `<metadata.log.dir>/__cluster_metadata-0`: the log, `quorum-state`, and
/// the `<offset>-<epoch>.checkpoint` snapshots. The package also handles `bootstrap.checkpoint` in
/// each log directory. All formats are those of Apache Kafka 4.3.1.
///
/// Not thread-safe: used only on the quorum's task queue, except that a snapshot is written on the
/// thread that supplies its records.
@NullMarked
package dev.odradek.raft.store;

import org.jspecify.annotations.NullMarked;
