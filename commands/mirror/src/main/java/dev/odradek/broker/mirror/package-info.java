/// Copies topics and groups from another cluster, with the same offsets. A broker loads none of it.
///
/// Threads: one event loop owns all state of a command.
@NullMarked
package dev.odradek.broker.mirror;

import org.jspecify.annotations.NullMarked;
