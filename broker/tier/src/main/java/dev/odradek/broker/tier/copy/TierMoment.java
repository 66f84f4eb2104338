package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.Moment;

/// The moments at which the remote log metadata, the remote objects and the local log disagree.
public enum TierMoment implements Moment {
    /// A leader is about to record that it starts to copy a segment to remote storage.
    COPY_START_RECORDING,
    /// The start of a copy is recorded, and the segment is about to be uploaded.
    COPY_UPLOADING,
    /// A segment is in remote storage, and its copy is not yet recorded as finished.
    COPY_UPLOADED,
    /// A copy is recorded as finished, so the local segment may soon be deleted.
    COPY_CONFIRMED,
    /// A leader does not know whether a copy is recorded as finished, and will try again.
    COPY_FINISH_IN_DOUBT,
    /// A leader has given up a copy, and is about to delete its objects.
    COPY_DISCARDED,
    /// A raised log start offset is durable, so the remote segments below it may soon be deleted.
    REMOTE_LOG_START_SECURED,
    /// A broker is about to record that it starts to delete a remote segment.
    REMOTE_DELETION_RECORDING,
    /// The objects of a remote segment are about to be deleted.
    REMOTE_OBJECTS_DELETING,
    /// The objects of a remote segment are deleted, and that is not yet recorded.
    REMOTE_OBJECTS_DELETED
}
