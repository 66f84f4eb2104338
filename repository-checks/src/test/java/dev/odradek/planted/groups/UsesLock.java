package dev.odradek.planted.groups;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class UsesLock {
    private UsesLock() {}

    static Object lock() {
        return new java.util.concurrent.locks.ReentrantLock();
    }
}
