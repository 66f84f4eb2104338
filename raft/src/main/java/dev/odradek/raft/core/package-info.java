/// The KRaft consensus core, a pure state machine that turns an event and the current time into
/// effects. It decides voting, leadership, truncation and commits. It inspects the log through
/// [LogView] and performs no I/O.
///
/// Threads: owned by the driver's queue.
@NullMarked
package dev.odradek.raft.core;

import org.jspecify.annotations.NullMarked;
