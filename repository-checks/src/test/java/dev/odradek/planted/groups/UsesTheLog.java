package dev.odradek.planted.groups;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class UsesTheLog {
    private UsesTheLog() {}

    static boolean use(java.nio.file.Path file) {
        return dev.odradek.planted.log.OpensAFile.open(file);
    }
}
