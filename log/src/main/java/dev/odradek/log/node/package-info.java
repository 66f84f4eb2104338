/// Manages all logs of a node. [dev.odradek.log.node.LogStartup] loads them, and
/// [dev.odradek.log.node.LogDirectories] creates, deletes and closes them. In the background it
/// also flushes, checkpoints, compacts and deletes, moves replicas between log directories, and
/// takes failed directories offline. A single log is described in [dev.odradek.log], which does not
/// depend on this package.
///
/// Owns everything under `log.dirs` except `__cluster_metadata-0`, which belongs to the metadata
/// quorum.
///
/// [dev.odradek.log.node.LogDirectories] is thread-safe. Blocking work runs on the worker threads
/// of each log directory.
@NullMarked
package dev.odradek.log.node;

import org.jspecify.annotations.NullMarked;
