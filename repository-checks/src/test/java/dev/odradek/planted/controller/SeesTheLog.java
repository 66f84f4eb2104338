package dev.odradek.planted.controller;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class SeesTheLog {
    private SeesTheLog() {}

    public static boolean use(java.nio.file.Path file) {
        return dev.odradek.planted.log.OpensAFile.open(file);
    }
}
