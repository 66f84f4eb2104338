/// Compares a source with its mirrors, and changes neither. It uses no code and no conclusion of
/// the copier, so that a fault there cannot hide itself. [ClusterComparison] is the entry point.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.compare;

import org.jspecify.annotations.NullMarked;
