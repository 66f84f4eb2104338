package dev.odradek.raft.core;

import dev.odradek.wire.codec.Uuid;

/// Identifies a replica of the metadata log by its node and its log directory. A reformatted node
/// is a different replica. Source: KIP-853.
///
/// @param id the node ID; -1 for a fetcher that sent none
/// @param directoryId [Uuid#ZERO] if unknown, as with `kraft.version` 0
public record ReplicaKey(int id, Uuid directoryId) implements Comparable<ReplicaKey> {
    public static ReplicaKey of(int id) {
        return new ReplicaKey(id, Uuid.ZERO);
    }

    public boolean hasDirectoryId() {
        return !directoryId.isZero();
    }

    /// Whether `other` is this replica. A key without a directory ID matches any key of the same
    /// node.
    public boolean matches(ReplicaKey other) {
        return id == other.id && (!hasDirectoryId() || directoryId.equals(other.directoryId));
    }

    @Override
    public int compareTo(ReplicaKey other) {
        int byId = Integer.compare(id, other.id);
        return byId != 0 ? byId : directoryId.compareTo(other.directoryId);
    }

    @Override
    public String toString() {
        return hasDirectoryId() ? id + "/" + directoryId : Integer.toString(id);
    }
}
