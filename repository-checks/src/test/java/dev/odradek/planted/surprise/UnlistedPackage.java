package dev.odradek.planted.surprise;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class UnlistedPackage {
    private UnlistedPackage() {}

    static int of() {
        return 0;
    }
}
