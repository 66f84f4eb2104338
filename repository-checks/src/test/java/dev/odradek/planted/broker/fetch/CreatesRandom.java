package dev.odradek.planted.broker.fetch;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class CreatesRandom {
    private CreatesRandom() {}

    static int next() {
        return new java.util.Random().nextInt();
    }
}
