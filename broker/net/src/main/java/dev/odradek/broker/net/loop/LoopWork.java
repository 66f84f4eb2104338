package dev.odradek.broker.net.loop;

/// What is counted of an event loop.
public enum LoopWork {
    /// Time in which it worked, or wanted to and had no processor.
    BUSY_NANOS,
    /// Time in which it had nothing to do, or waited for a lock.
    IDLE_NANOS,
    /// How often a connection had something to read.
    TURNS
}
