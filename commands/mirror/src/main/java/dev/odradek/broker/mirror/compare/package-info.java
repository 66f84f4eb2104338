/// Compares a source with its mirrors, and changes neither. It shares with the copier only the code
/// that lists offsets, configs and groups, and none of its conclusions, so that a wrong conclusion
/// cannot hide itself. [ClusterComparison] is the entry point.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.compare;

import org.jspecify.annotations.NullMarked;
