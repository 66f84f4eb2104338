package dev.odradek.broker.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how fetched records are selected for display.
class FetchedRecordsTest {
    private static final int VALUE_BYTES = 100;

    /// Returns batches of two records each, starting at offset `from`. The record at offset `n` has
    /// the timestamp `timeMs - n`.
    private static PartitionData data(long from, int batches, long timeMs) {
        ByteBuf records = Unpooled.buffer();
        for (int i = 0; i < batches; i++) {
            long base = from + 2L * i;
            try (var builder =
                    new RecordBatchBuilder(records, Codec.of(Compression.GZIP)).baseOffset(base)) {
                builder.append(timeMs - base, null, new byte[VALUE_BYTES]);
                builder.append(timeMs - base - 1, null, new byte[VALUE_BYTES]);
                builder.finish();
            }
        }
        return new PartitionData()
                .highWatermark(from + 2L * batches)
                .records(new BufferedRecords(records));
    }

    private static List<Long> offsets(FetchedRecords read) {
        return read.items().stream().map(FetchedRecords.Item::offset).toList();
    }

    @Test
    void headReadStopsAtRecordOrByteLimit() {
        var read = new FetchedRecords("t", 0, 1, 4, 10_000, false);
        read.add(data(0, 5, 100));
        // A fetch returns whole batches, so the record before the start offset is skipped.
        assertThat(offsets(read)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(read.nextOffset()).isEqualTo(5);
        assertThat(read.needsMore()).isFalse();

        var large = new FetchedRecords("t", 0, 0, 500, 3 * VALUE_BYTES, false);
        large.add(data(0, 5, 100));
        assertThat(offsets(large)).containsExactly(0L, 1L, 2L);
        assertThat(large.nextOffset()).isEqualTo(3);
    }

    @Test
    void tailReadEvictsEarlierRecords() {
        var read = new FetchedRecords("t", 0, 0, 500, 3 * VALUE_BYTES, true);
        read.add(data(0, 2, 100));
        assertThat(offsets(read)).containsExactly(1L, 2L, 3L);
        read.add(data(4, 2, 100));
        assertThat(offsets(read)).containsExactly(5L, 6L, 7L);
        assertThat(read.needsMore()).isFalse();
    }

    @Test
    void mergesPartitionsByTimestampWithoutSkippingRecords() {
        var one = new FetchedRecords("t", 0, 0, 10, 10_000, false);
        one.add(data(0, 2, 100));
        var other = new FetchedRecords("t", 1, 0, 10, 10_000, false);
        other.add(data(0, 2, 98));
        // Timestamps are 100 99 98 97 in partition 0, and 98 97 96 95 in partition 1. Within a
        // partition, records stay in offset order.
        assertThat(RecordMerge.first(List.of(one, other), 5).get("next"))
                .isEqualTo(new JsonObject().with("0", 1L).with("1", 4L));
        assertThat(RecordMerge.last(List.of(one, other), 2).get("next"))
                .isEqualTo(new JsonObject().with("0", 4L).with("1", 4L));
    }

    @Test
    void readErrorsNamePartitionAndOffset() {
        var read = new FetchedRecords("t", 3, 7, 10, 10_000, false);
        assertThatThrownBy(() ->
                        read.add(
                                new PartitionData()
                                        .errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code())))
                .hasMessageContaining("Offset 7 is out of range for partition 3 of t");
        PartitionData broken = data(7, 1, 100);
        if (broken.records() instanceof BufferedRecords(ByteBuf bytes)) {
            bytes.setZero(bytes.writerIndex() - 20, 20);
        }
        assertThatThrownBy(() -> read.add(broken))
                .isInstanceOf(ConsoleException.class)
                .hasMessageContaining(
                        "The batch at offset 7 of partition 3 of t cannot be displayed");
    }
}
