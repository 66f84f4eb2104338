package dev.odradek.broker.storage;

import dev.odradek.controller.decision.Uuids;
import dev.odradek.wire.codec.Uuid;
import java.security.SecureRandom;

/// Generates cluster IDs and directory IDs.
final class DirectoryIds {
    private DirectoryIds() {}

    /// Returns a random ID from a cryptographically strong source. It is never a reserved directory
    /// ID, because the version bits of those are zero.
    static Uuid random() {
        return new Uuids(new SecureRandom()).next();
    }
}
