package dev.odradek.planted.broker.fetch;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class CycleEnd {
    private CycleEnd() {}

    public static int call() {
        return dev.odradek.planted.broker.request.CycleStart.call();
    }
}
