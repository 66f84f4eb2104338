package dev.odradek.log.verify;

import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;

/// A [SegmentVisitor] that needs only the intact batches.
@FunctionalInterface
public interface BatchVisitor extends SegmentVisitor {
    /// @param batch valid only during the call. Of a large batch, only the header is available
    void onBatch(RecordBatchView batch, int position) throws IOException;

    @Override
    default void onBatch(BatchFileScan scan) throws IOException {
        onBatch(scan.batch(), scan.position());
    }
}
