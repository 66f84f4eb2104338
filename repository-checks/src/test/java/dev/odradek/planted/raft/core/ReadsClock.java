package dev.odradek.planted.raft.core;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class ReadsClock {
    private ReadsClock() {}

    static long now() {
        return System.nanoTime();
    }
}
