package dev.odradek.log.verify;

import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;

/// Receives the intact batches of a segment, in order.
@FunctionalInterface
public interface BatchVisitor {
    /// @param batch valid only during the call. Of a large batch, only the header is available
    void onBatch(RecordBatchView batch, int position) throws IOException;
}
