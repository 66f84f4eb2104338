package dev.odradek.log.recover;

import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Additional checks and options for the recovery of one kind of log, such as the metadata log. A
/// method that throws aborts the recovery before any record is removed.
public interface RecoveryCheck {
    RecoveryCheck NONE = new RecoveryCheck() {};

    /// Keeps damaged batches in the log instead of truncating it. For a log that can be repaired
    /// from other replicas.
    RecoveryCheck REPAIRABLE =
            new RecoveryCheck() {
                @Override
                public boolean keepsDamage() {
                    return true;
                }
            };

    /// Whether recovery leaves damaged bytes between valid batches in the log, instead of
    /// truncating the log there.
    default boolean keepsDamage() {
        return false;
    }

    /// Whether the log can never have gaps in its offsets.
    default boolean isContiguous() {
        return false;
    }

    /// Returns why a scanned batch is invalid despite its CRC, or null if it is valid.
    ///
    /// @param expectedOffset the offset after the previous batch
    default @Nullable String problem(RecordBatchView batch, long expectedOffset) {
        return null;
    }

    /// Called before recovery truncates the log at `cut`. Throw to prevent the truncation.
    default void beforeCut(Cut cut) throws IOException {}

    /// Called after all segments have been opened, to check where the log ends.
    ///
    /// @param endOffset the offset after the last valid batch, or -1 if the log has no segment
    default void atEnd(long endOffset) throws IOException {}
}
