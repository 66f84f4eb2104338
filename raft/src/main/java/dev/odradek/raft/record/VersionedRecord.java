package dev.odradek.raft.record;

import dev.odradek.wire.codec.Message;

/// A metadata record with the version in which it was, or will be, written.
///
/// @param message a message from `wire.metadata`; must not be modified afterwards
/// @param version between the message's lowest and highest version
public record VersionedRecord(Message message, short version) {
    public VersionedRecord {
        if (version < message.lowestVersion() || version > message.highestVersion()) {
            throw new IllegalArgumentException(
                    message.getClass().getSimpleName() + " has no version " + version);
        }
    }

    /// Like the constructor, but accepts an `int` literal as the version.
    public static VersionedRecord of(Message message, int version) {
        return new VersionedRecord(message, (short) version);
    }
}
