package dev.odradek.log.compact;

import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The persisted offset up to which each log has been cleaned. Thread-safe.
public interface CleanerCheckpoints {
    /// Returns the offset up to which the log is clean, or null if it was never cleaned.
    @Nullable Long cleanedUpTo(TopicPartition partition);

    /// Records that the log is clean up to `offset`. Does nothing if the snapshot is no longer
    /// valid.
    void cleaned(CleanableLog log, LogSnapshot snapshot, long offset) throws IOException;
}
