package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.metrics.lag.ScanResult.Found;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class RecordScanTest {
    private static final long PLAIN = ModelLog.NO_PRODUCER;

    private final ModelLog log = new ModelLog(0, 1);

    private ByteBuf batches() {
        return log.read(0, Integer.MAX_VALUE, true, false);
    }

    private List<ScanResult> scan(ByteBuf batches, Long... offsets) {
        return RecordScan.of(new RecordRead(log.route(), List.of(offsets), 1), batches, null);
    }

    @Test
    void decidesUnstableTransactionsByTheirMarkers() {
        log.append(7, 100).append(8, 200).append(9, 300).end(8, false).end(9, true);

        assertThat(scan(batches(), 0L, 1L, 3L, 5L))
                .containsExactly(
                        new Found(0, 100, true),
                        new Found(2, 300, false),
                        new ScanResult.Skipped(5),
                        ScanResult.NOT_REACHED);
    }

    @Test
    void usesTheLogAppendTime() {
        ByteBuf batches = log.append(PLAIN, 100, 200).read(0, 1, true, false);
        new RecordBatchView().wrap(batches, 0).logAppendTime(900);

        assertThat(scan(batches, 1L)).containsExactly(new Found(1, 900, false));
    }

    @Test
    void failsOnlyTheOffsetsOfADamagedBatch() {
        log.append(PLAIN, 100).append(PLAIN, 200);
        ByteBuf batches = batches();
        batches.setByte(batches.writerIndex() - 2, 1);

        assertThat(scan(batches, 0L, 1L))
                .containsExactly(new Found(0, 100, false), ScanResult.NOT_REACHED);
        batches.skipBytes(new RecordBatchView().wrap(batches, 0).sizeBytes());
        assertThat(scan(batches, 1L)).containsExactly(ScanResult.FAILED);
    }

    @Test
    void readsTheOldMessageFormat() {
        MemoryRecords old =
                MemoryRecords.withRecords(
                        (byte) 1,
                        0L,
                        Compression.gzip().build(),
                        new SimpleRecord(100, new byte[1]),
                        new SimpleRecord(200, new byte[1]));

        assertThat(scan(Unpooled.wrappedBuffer(old.buffer()), 1L))
                .containsExactly(new Found(1, 200, false));
    }
}
