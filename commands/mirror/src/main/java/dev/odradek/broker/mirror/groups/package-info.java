/// Copies the committed offsets of groups, never ahead of the records. Records their age, and
/// compares them for a stop.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.groups;

import org.jspecify.annotations.NullMarked;
