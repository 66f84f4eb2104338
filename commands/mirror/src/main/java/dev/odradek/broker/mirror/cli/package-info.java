/// The commands of `odradek-mirror.sh`.
///
/// Threads: the main thread, which waits for each call that it starts on the event loop.
@NullMarked
package dev.odradek.broker.mirror.cli;

import org.jspecify.annotations.NullMarked;
