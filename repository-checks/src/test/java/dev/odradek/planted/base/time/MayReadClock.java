package dev.odradek.planted.base.time;

/// Violates no architecture rule. See `ArchitectureTest`.
public final class MayReadClock {
    private MayReadClock() {}

    public static long now() {
        return System.nanoTime();
    }
}
