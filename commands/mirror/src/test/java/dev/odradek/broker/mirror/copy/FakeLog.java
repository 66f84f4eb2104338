package dev.odradek.broker.mirror.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A partition whose state a test sets directly.
final class FakeLog {
    static final long PRODUCER_ID = 7;
    private static final String TOMBSTONE = "tombstone";

    final List<RecordBatchView> batches = new ArrayList<>();
    int leader;
    int epoch;
    long start;
    long end;
    boolean sendsPartialBatches;
    long highWatermarkMax = Long.MAX_VALUE;

    /// Reads below this offset return nothing, as from unavailable remote storage.
    long readableFrom;

    long timestampMs = 1_000;

    /// Appends one batch. The value `tombstone` stands for null.
    FakeLog append(String... values) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(end)
                    .leaderEpoch(epoch)
                    .producer(PRODUCER_ID, (short) 0, (int) end & 0xFFFF);
            for (String value : values) {
                batch.append(
                        timestampMs, null, value.equals(TOMBSTONE) ? null : value.getBytes(UTF_8));
            }
            batch.finish();
        }
        return add(bytes);
    }

    /// Appends a batch whose record was removed.
    FakeLog appendEmpty() {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(end).leaderEpoch(epoch).lastOffset(end).finish();
        }
        return add(bytes);
    }

    FakeLog appendTransactional(long producerId, String value) {
        return appendAs(
                producerId, batch -> batch.append(timestampMs, null, value.getBytes(UTF_8)));
    }

    FakeLog commit(long producerId) {
        return appendAs(
                producerId,
                batch -> ControlRecords.append(batch, timestampMs, new EndTxnMarker(true, 0)));
    }

    private FakeLog appendAs(long producerId, Consumer<RecordBatchBuilder> content) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(end)
                    .leaderEpoch(epoch)
                    .producer(producerId, (short) 0, -1)
                    .transactional(true);
            content.accept(batch);
            batch.finish();
        }
        return add(bytes);
    }

    /// Returns the first offset of each open transaction by producer ID, even if it is deleted.
    Map<Long, Long> openTransactions() {
        var open = new TreeMap<Long, Long>();
        for (RecordBatchView batch : batches) {
            if (batch.isControl()) {
                open.remove(batch.producerId());
            } else if (batch.isTransactional()) {
                open.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
        }
        return open;
    }

    FakeLog add(ByteBuf bytes) {
        for (var scanner = new BatchScanner().over(bytes); scanner.next(); ) {
            batches.add(new RecordBatchView().wrap(bytes, scanner.batch().at()));
            end = batches.getLast().nextOffset();
        }
        return this;
    }

    /// Elects a leader that lacks the records from `offset` on.
    FakeLog truncate(long offset) {
        batches.removeIf(batch -> batch.lastOffset() >= offset);
        end = offset;
        epoch++;
        return this;
    }

    long highWatermark() {
        return Math.min(end, highWatermarkMax);
    }

    long endOfEpoch(int asked) {
        return batches.stream()
                .filter(batch -> batch.partitionLeaderEpoch() > asked)
                .mapToLong(RecordBatchView::baseOffset)
                .findFirst()
                .orElse(end);
    }

    ByteBuf read(long offset, int bytesMax, boolean atLeastOne) {
        ByteBuf out = Unpooled.buffer(0);
        for (RecordBatchView batch : batches) {
            if (offset >= readableFrom
                    && batch.lastOffset() >= offset
                    && batch.lastOffset() < highWatermark()) {
                if (out.readableBytes() + batch.sizeBytes() > bytesMax
                        && (out.isReadable() || !atLeastOne)) {
                    if (sendsPartialBatches) {
                        out.writeBytes(batch.slice(), Math.max(0, bytesMax - out.readableBytes()));
                    }
                    break;
                }
                out.writeBytes(batch.slice());
            }
        }
        return out;
    }

    /// Returns `offset=value` for each record from the log start on.
    List<String> records() {
        var records = new ArrayList<String>();
        for (RecordBatchView batch : batches) {
            try (var record = RewrittenBatches.records(batch)) {
                while (record.next()) {
                    if (record.offset() >= start && !batch.isControl()) {
                        records.add(
                                record.offset()
                                        + "="
                                        + (record.value() instanceof ByteBuf value
                                                ? value.toString(UTF_8)
                                                : TOMBSTONE));
                    }
                }
            }
        }
        return records;
    }
}
