package dev.odradek.log.recover;

import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Rules that the owner of a log adds to its recovery. An exception ends the recovery before any
/// record is removed.
public interface RecoveryCheck {
    RecoveryCheck NONE = new RecoveryCheck() {};

    /// For a log whose damage is repaired from other replicas.
    RecoveryCheck REPAIRABLE =
            new RecoveryCheck() {
                @Override
                public boolean keepsDamage() {
                    return true;
                }
            };

    /// Whether damage between valid batches stays in the log, instead of ending it.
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

    default void beforeCut(Cut cut) throws IOException {}

    /// @param endOffset the offset after the last valid batch, or -1 if the log has no segment
    default void atEnd(long endOffset) throws IOException {}
}
