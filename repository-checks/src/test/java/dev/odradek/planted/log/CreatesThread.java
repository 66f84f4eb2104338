package dev.odradek.planted.log;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class CreatesThread {
    private CreatesThread() {}

    static Thread create() {
        return new Thread(() -> {});
    }
}
