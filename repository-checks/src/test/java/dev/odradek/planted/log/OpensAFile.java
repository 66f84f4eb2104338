package dev.odradek.planted.log;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class OpensAFile {
    private OpensAFile() {}

    public static boolean open(java.nio.file.Path file) {
        return java.nio.file.Files.exists(file);
    }
}
