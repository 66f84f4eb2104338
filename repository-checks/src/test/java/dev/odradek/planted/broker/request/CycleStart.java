package dev.odradek.planted.broker.request;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class CycleStart {
    private CycleStart() {}

    public static int call() {
        return dev.odradek.planted.broker.fetch.CycleEnd.call();
    }
}
