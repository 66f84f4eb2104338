package dev.odradek.log.compact;

import dev.odradek.log.segment.Segment;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The cleaner's view of a log. Thread-safe.
public interface CleanableLog {
    TopicPartition topicPartition();

    /// Returns the current settings.
    CleanRules rules();

    /// Whether the log directory is stalled. Does not block.
    boolean isStalled();

    /// Whether a cleaning or a repair is replacing segments. Does not block.
    boolean isBeingRewritten();

    /// Whether tombstones and transaction markers must be kept beyond their delete horizon.
    boolean retainsTombstones();

    LogSnapshot snapshot();

    /// Whether the snapshot is still valid: the log has not been truncated or closed, has not
    /// failed, and has no known damage.
    boolean isUnchangedSince(LogSnapshot snapshot);

    /// Returns the last batch of each known producer, by producer ID.
    Map<Long, LastBatch> lastBatches();

    /// Flushes everything appended so far.
    void makeDurable() throws IOException;

    /// Creates a segment with empty `.cleaned` files that is not part of the log. The caller must
    /// call [#endRewrite] when the segment is part of the log, or has been deleted.
    ///
    /// @throws CleaningAbortedException if a repair is rewriting a segment
    Segment newCleaned(long baseOffset) throws IOException;

    /// Creates a further segment for the rewrite that [#newCleaned] has begun.
    Segment continueCleaned(long baseOffset) throws IOException;

    void endRewrite();

    /// Has a segment inspected for damage. The log is not cleaned until that has been repaired.
    void suspect(Segment segment, String problem);

    /// Replaces segments with their cleaned copy, such that a crash at any point leaves either the
    /// originals or the copy.
    ///
    /// @param cleaned consecutive sealed segments whose content and directory entries are durable
    /// @param replaced consecutive segments of the snapshot
    /// @return false, with nothing changed, if the snapshot is no longer valid or the segments are
    ///   no longer part of the log
    /// @throws IOException if the disk failed. Either nothing has changed and the copy is deleted,
    ///   or the log has failed and the swap is completed or rolled back when it is next opened
    boolean replace(LogSnapshot snapshot, List<Segment> cleaned, List<Segment> replaced)
            throws IOException;
}
