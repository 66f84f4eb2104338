package dev.odradek.planted.metadata;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class UsesController {
    private UsesController() {}

    static boolean use(java.nio.file.Path file) {
        return dev.odradek.planted.controller.SeesTheLog.use(file);
    }
}
