package dev.odradek.broker.simulation.workload.compaction;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class KeyValueLogTest {
    private static final long LOST_KEY = 1;
    private static final long OTHER_KEY = 2;

    @Test
    void lossExcusesOnlyTheKeysOfTheLostRecords() {
        KeyValueLog committed = logOf(batch(0, LOST_KEY), batch(1, OTHER_KEY));
        committed.onLost(batch(2, LOST_KEY));

        committed.checkCopy(logOf(batch(1, OTHER_KEY)), "copy");
        KeyValueLog.COMPACTION_KEEPS_LATEST.assertViolatedBy(
                () -> committed.checkCopy(logOf(batch(0, LOST_KEY)), "copy"));
    }

    private static KeyValueLog logOf(RecordBatchView... batches) {
        var log = new KeyValueLog();
        for (RecordBatchView batch : batches) {
            log.append(batch);
        }
        return log;
    }

    private static RecordBatchView batch(long offset, long key) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(offset);
            batch.append(0, Unpooled.copyLong(key), Unpooled.copyLong(offset));
            batch.finish();
        }
        return new RecordBatchView().wrap(bytes, 0);
    }
}
