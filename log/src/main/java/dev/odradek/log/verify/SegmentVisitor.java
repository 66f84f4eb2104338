package dev.odradek.log.verify;

import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Receives the intact batches and the damage of a segment, in order, and steers their
/// [BatchInspection].
@FunctionalInterface
public interface SegmentVisitor {
    /// @param scan is at an intact batch, and must not be advanced. Only the header is available of
    ///   a large batch, or of one that the visitor [#trusts]
    void onBatch(BatchFileScan scan) throws IOException;

    /// @param next the intact batch after the damage, or null if the file has none
    default void onDamage(DamagedRange range, @Nullable Header next) throws IOException {}

    /// Whether a batch needs no CRC check, provided that the following header continues it.
    default boolean trusts(RecordBatchView header, int position) {
        return false;
    }

    /// Returns why a batch is damaged despite its CRC, or null. Not asked directly after damage.
    ///
    /// @param expectedOffset the offset after the previous batch
    default @Nullable String problem(RecordBatchView batch, long expectedOffset) {
        return null;
    }

    /// Whether the rest of the segment is of no interest.
    default boolean isDone() {
        return false;
    }
}
