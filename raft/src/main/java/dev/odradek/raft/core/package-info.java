/// The KRaft consensus core, a pure state machine that turns an event and the current time into
/// effects. It decides voting, leadership, truncation and commits. It inspects the log through
/// [LogView] and performs no I/O.
///
/// Not thread-safe: used only on the task queue of the driver,
/// [dev.odradek.raft.driver.MetadataQuorum].
@NullMarked
package dev.odradek.raft.core;

import org.jspecify.annotations.NullMarked;
