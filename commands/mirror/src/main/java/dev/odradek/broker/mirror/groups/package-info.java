/// Copies the committed offsets of groups, only forward and never ahead of the records.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.groups;

import org.jspecify.annotations.NullMarked;
