/// Creates mirrors, follows the partitions and configs of their sources, and advances their stages.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.topics;

import org.jspecify.annotations.NullMarked;
