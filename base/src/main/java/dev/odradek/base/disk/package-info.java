/// The abstraction for all file access. Calls are synchronous, so those that may block run on
/// worker threads or task queues, never on an event loop. The simulated disk loses data that was
/// not flushed; the real implementation calls the operating system.
///
/// Any thread may use a [dev.odradek.base.disk.Disk] or a [dev.odradek.base.disk.HandleCache].
/// Positional reads of a file may be concurrent, but only one thread at a time may append to it.
@NullMarked
package dev.odradek.base.disk;

import org.jspecify.annotations.NullMarked;
