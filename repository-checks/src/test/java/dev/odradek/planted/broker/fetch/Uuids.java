package dev.odradek.planted.broker.fetch;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class Uuids {
    private Uuids() {}

    static Object id() {
        return java.util.UUID.randomUUID();
    }
}
