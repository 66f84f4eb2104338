package dev.odradek.broker.net.loop;

/// The counters of an event loop.
public enum LoopWork {
    /// Time spent running or waiting for a CPU.
    BUSY_NANOS,
    /// Time spent idle or waiting for a lock.
    IDLE_NANOS,
    /// The number of times that a connection had data to read.
    READ_CYCLES
}
