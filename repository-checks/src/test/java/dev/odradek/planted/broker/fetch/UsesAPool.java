package dev.odradek.planted.broker.fetch;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class UsesAPool {
    private UsesAPool() {}

    static Object pool() {
        return java.util.concurrent.Executors.newCachedThreadPool();
    }
}
