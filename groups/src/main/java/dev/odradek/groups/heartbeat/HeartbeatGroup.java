package dev.odradek.groups.heartbeat;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.wire.ErrorCode;

/// A group whose members send heartbeats and whose assignment the coordinator computes.
@OwnedBy("coordinator queue")
public abstract class HeartbeatGroup implements Group {
    // The [TopicsView#contentVersion] at which this group's topics were last hashed, and the
    // resulting hash. Not persisted.
    private long checkedVersion = -1;
    private long checkedHash;

    /// Returns the [TopicsHash] that is stored with the group epoch.
    protected abstract long metadataHash();

    /// Whether the group epoch is known to reflect this [TopicsView#contentVersion].
    public final boolean isChecked(long version) {
        return checkedVersion == version && checkedHash == metadataHash();
    }

    /// Remembers the hash of the group's topics at this [TopicsView#contentVersion].
    public final void markChecked(long version, long metadataHash) {
        checkedVersion = version;
        checkedHash = metadataHash;
    }

    @Override
    public final ErrorCode checkDelete() {
        return isEmpty() ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
    }
}
