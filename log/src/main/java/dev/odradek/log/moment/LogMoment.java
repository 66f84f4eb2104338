package dev.odradek.log.moment;

import dev.odradek.base.check.Moment;

/// The moments at which the files of a log or a log directory are between two consistent states.
public enum LogMoment implements Moment {
    /// A log has a new active segment, and the previous one may be unflushed.
    SEGMENT_ROLLED,
    /// A rolled segment is about to be flushed, after its producer snapshot.
    ROLLED_SEGMENT_FLUSHING,
    /// Records that an earlier process left unflushed are about to be written again and flushed.
    INHERITED_WRITES_REPEATING,
    /// A flush has failed, so the page cache may hold records that will never reach the disk.
    FLUSH_FAILED,
    /// The remains of a failed write have been cut off a segment, and the cut is not yet durable.
    TORN_TAIL_CUT,
    /// A log is marked as being truncated, and still has all its records.
    TRUNCATION_BEGUN,
    /// A truncation has removed the last segment of a log, and may have more to remove.
    TRUNCATION_REMOVED_SEGMENT,
    /// A truncation has cut the records and the epochs, but has not yet flushed the log.
    TRUNCATION_UNFLUSHED,
    /// A truncation is durable, while the checkpoints may still hold offsets beyond the log end.
    TRUNCATION_FINISHED,
    /// All segments of a log are about to be removed, so that it can restart at another offset.
    FULL_TRUNCATION_BEGUN,
    /// All segments of a log have been removed, and its new first segment does not exist yet.
    FULL_TRUNCATION_EMPTIED,
    /// An emptied log has the epochs and producer state of its remote records, but no segment.
    REMOTE_STATE_WRITTEN,
    /// The log start offset has been raised in memory, and the checkpoint still has the old one.
    LOG_START_RAISED,
    /// The oldest local segments of a log are about to be deleted.
    OLDEST_SEGMENTS_DELETING,
    /// The oldest local segments of a log have been deleted, but their directory is not yet synced.
    OLDEST_SEGMENTS_DELETED,
    /// Compacted or repaired segments are complete, and are about to replace the originals.
    SWAP_BEGINNING,
    /// Replacement segments have their `.swap` names, and the originals still exist.
    SWAP_COMMITTED,
    /// Replaced segments have been removed, and their replacements still have `.swap` names.
    SWAP_ORIGINALS_REMOVED,
    /// Raised offsets are about to be appended to the journal of a checkpoint file.
    JOURNAL_APPENDING,
    /// A checkpoint file has been rewritten, and its outdated journal is about to be deleted.
    JOURNAL_SUPERSEDED,
    /// The marker of a clean shutdown has been deleted, but its directory is not yet synced.
    CLEAN_SHUTDOWN_MARKER_DELETED,
    /// Recovery has scanned a log whose truncation was interrupted, and is about to clear its mark.
    RECOVERY_FINISHING_TRUNCATION,
    /// Recovery is about to delete all segments of a log that ends below its log start offset.
    RECOVERY_RESTARTING_LOG,
    /// Recovery has rebuilt the indexes of a flushed segment, and is about to install them.
    RECOVERY_REBUILT_INDEXES,
    /// Recovery has removed any segments after the one that it is about to cut.
    RECOVERY_CUT_LOG,
    /// Recovery is about to flush the records that it has found above the recovery point.
    RECOVERY_FLUSHING,
    /// Recovery has found a gap between two segments, and is about to end the log there.
    RECOVERY_FOUND_GAP,
    /// Recovery is about to copy aside the damaged end of a segment, and then to cut it off.
    RECOVERY_SAVING_TAIL,
    /// Recovery is about to replace a leader epoch file that contradicts the log.
    EPOCH_FILE_REFUTED,
    /// The copy of a replica in another log directory has caught up, and is about to be announced.
    MOVE_CAUGHT_UP,
    /// A replica is frozen, and its copy in another log directory is about to replace it.
    MOVE_SWAPPING,
    /// A moved replica has been renamed for deletion, and its copy still has a temporary name.
    MOVE_SOURCE_RENAMED,
    /// The copy of a moved replica has replaced it, and the checkpoints do not show that yet.
    MOVE_SWAPPED,
    /// A log directory has failed, and the controller does not know that yet.
    DIRECTORY_FAILED
}
