package dev.odradek.broker.console.records;

import dev.odradek.broker.console.records.PartitionLeaders.Fetch;
import dev.odradek.broker.fetch.DamageTag;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A partition in memory that responds to fetches as a leader does.
final class FakeLog {
    private final List<ByteBuf> batches = new ArrayList<>();
    private final List<Long> endOffsets = new ArrayList<>();
    private final Set<Integer> segmentStarts = new HashSet<>();
    private final Map<Integer, DamageTag> withheld = new HashMap<>();
    private long endOffset;

    long endOffset() {
        return endOffset;
    }

    /// Appends a batch, and returns its bytes.
    ///
    /// @param values null for a record that compaction has removed
    ByteBuf append(Compression compression, List<@Nullable String> values) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(batch, Codec.of(compression)).baseOffset(endOffset)) {
            for (String value : values) {
                if (value != null) {
                    builder.append(
                            endOffset,
                            endOffset,
                            null,
                            value.getBytes(StandardCharsets.UTF_8),
                            EncodedHeaders.NONE);
                }
                endOffset++;
            }
            builder.lastOffset(endOffset - 1).finish();
        }
        batches.add(batch);
        endOffsets.add(endOffset);
        return batch;
    }

    /// Leaves a gap, as compaction does when it removes whole batches.
    void skip(long offsets) {
        endOffset += offsets;
    }

    /// Appends a batch that the leader knows to be damaged, and returns its offsets.
    OffsetRange appendWithheld(int offsets) {
        withheld.put(batches.size(), new DamageTag(endOffset, endOffset + offsets));
        roll();
        append(Compression.NONE, Collections.nCopies(offsets, "lost"));
        return new OffsetRange(endOffset - offsets, endOffset);
    }

    void roll() {
        segmentStarts.add(batches.size());
    }

    /// Returns at least one batch. It may cut the last one off, and stops at the end of a segment.
    PartitionData fetch(Fetch fetch) {
        int index = 0;
        while (endOffsets.get(index) <= fetch.offset()) {
            index++;
        }
        if (withheld.get(index) instanceof DamageTag damage) {
            var failed = new PartitionData().errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
            damage.addTo(failed);
            return failed;
        }
        ByteBuf records = Unpooled.copiedBuffer(batches.get(index));
        int bytesMax = Math.max(fetch.bytesMax(), records.readableBytes());
        while (++index < batches.size()
                && !segmentStarts.contains(index)
                && records.readableBytes() < bytesMax) {
            records.writeBytes(batches.get(index).duplicate());
        }
        return new PartitionData()
                .highWatermark(endOffset)
                .lastStableOffset(endOffset)
                .records(
                        new BufferedRecords(
                                records.slice(0, Math.min(bytesMax, records.readableBytes()))));
    }
}
