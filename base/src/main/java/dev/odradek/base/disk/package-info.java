/// The abstraction for all file access. Calls are synchronous and run on worker threads or owner
/// queues, never on an event loop if they may block. The simulated disk loses data that was not
/// flushed; the real implementation calls the operating system.
///
/// Threads: any thread may use a [dev.odradek.base.disk.Disk] or a
/// [dev.odradek.base.disk.HandleCache]. Positional reads of a file may be concurrent; appends have
/// one caller at a time.
@NullMarked
package dev.odradek.base.disk;

import org.jspecify.annotations.NullMarked;
