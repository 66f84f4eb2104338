package dev.odradek.broker.share.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.log.LogFailureException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record batch for a dead-letter topic: uncompressed, without a producer ID, and with one record
/// for each of the first `offsetCount` offsets that it was built from, except for gaps.
///
/// @param recordCount 0 if those offsets are all gaps; otherwise the first offset has a record
/// @param hasCopies whether any record has the key or value of its original
record DeadLetterBatch(ByteBuf bytes, long offsetCount, int recordCount, boolean hasCopies) {
    /// The size up to which a batch is filled, even if the topic allows larger ones.
    static final int TARGET_BYTES = 1024 * 1024;

    private static final String HEADER_PREFIX = "__dlq.errors.";

    /// An upper bound on the bytes that a header adds to a record besides its key and value.
    private static final int HEADER_OVERHEAD_BYTES = 6;

    /// @param bytesMax the topic's `max.message.bytes`; the first record is included regardless
    /// @param copiesRecords whether to include the keys and values of the originals
    record Limits(int bytesMax, int recordsMax, boolean copiesRecords) {}

    /// Builds a batch from as many of the offsets as fit, and at least one. Blocks on the disk.
    ///
    /// @param ranges in offset order, and not empty
    /// @param nowMs the timestamp of the records, in epoch ms
    /// @throws NotDownloadedException if the first record has yet to arrive from remote storage
    static DeadLetterBatch build(
            DeadLetterSource source, List<DeadLetterRange> ranges, Limits limits, long nowMs)
            throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        try (var originals = new OriginalRecords(source);
                var builder = new RecordBatchBuilder(bytes, Codec.NONE)) {
            var filler = new Filler(source, originals, builder, limits, nowMs);
            try {
                filler.addAll(ranges);
            } catch (NotDownloadedException e) {
                if (filler.offsetCount == 0) {
                    throw e;
                }
            }
            int recordCount = builder.recordCount();
            if (recordCount > 0) {
                builder.finish();
            }
            return new DeadLetterBatch(bytes, filler.offsetCount, recordCount, filler.hasCopies);
        }
    }

    private static final class Filler {
        private final DeadLetterSource source;
        private final OriginalRecords originals;
        private final RecordBatchBuilder builder;
        private final Limits limits;
        private final long nowMs;
        long offsetCount;
        boolean hasCopies;

        Filler(
                DeadLetterSource source,
                OriginalRecords originals,
                RecordBatchBuilder builder,
                Limits limits,
                long nowMs) {
            this.source = source;
            this.originals = originals;
            this.builder = builder;
            this.limits = limits;
            this.nowMs = nowMs;
        }

        void addAll(List<DeadLetterRange> ranges) throws IOException {
            for (DeadLetterRange range : ranges) {
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    if (!add(range, offset)) {
                        return;
                    }
                    offsetCount++;
                }
            }
        }

        /// @return false if the offset belongs in the next batch
        private boolean add(DeadLetterRange range, long offset) throws IOException {
            if (builder.recordCount() == limits.recordsMax()) {
                return false;
            }
            if (isGap(originals, range, offset, limits)) {
                return true;
            }
            if (offsetCount > 0 && builder.recordCount() == 0) {
                return false;
            }
            RecordCursor original = limits.copiesRecords() ? originals.find(offset) : null;
            ByteBuf key = original == null ? null : original.key();
            ByteBuf value = original == null ? null : original.value();
            List<RecordHeader> headers = headers(source, range, offset);
            long sizeBytes =
                    builder.estimatedSizeBytesWith(nowMs, sizeBytes(key), sizeBytes(value))
                            + sizeBytes(headers);
            if (builder.recordCount() > 0
                    && sizeBytes > Math.min(limits.bytesMax(), TARGET_BYTES)) {
                return false;
            }
            builder.append(builder.nextOffset(), nowMs, key, value, headers);
            hasCopies |= key != null || value != null;
            return true;
        }
    }

    /// A member acquires whole ranges, so an expired lock also counts deliveries for offsets
    /// without a record.
    private static boolean isGap(
            OriginalRecords originals, DeadLetterRange range, long offset, Limits limits)
            throws IOException {
        try {
            return range.cause() == DeadLetterRange.Cause.DELIVERY_LIMIT && originals.isGap(offset);
        } catch (IOException | LogFailureException e) {
            // Headers alone need not wait for a failing disk or store.
            if (limits.copiesRecords()
                    || (e instanceof NotDownloadedException pending && !pending.hasFailed())) {
                throw e;
            }
            return false;
        }
    }

    private static List<RecordHeader> headers(
            DeadLetterSource source, DeadLetterRange range, long offset) {
        TopicPartition partition = source.partition().topicPartition();
        return List.of(
                header("topic", partition.topic()),
                header("partition", partition.partition()),
                header("offset", offset),
                header("group", source.groupId()),
                header("delivery.count", range.deliveryCount()),
                header("message", range.cause().message()));
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(HEADER_PREFIX + name, value.toString().getBytes(UTF_8));
    }

    private static int sizeBytes(@Nullable ByteBuf field) {
        return field == null ? -1 : field.readableBytes();
    }

    private static long sizeBytes(List<RecordHeader> headers) {
        long sizeBytes = 0;
        for (RecordHeader header : headers) {
            byte[] value = header.value();
            sizeBytes +=
                    HEADER_OVERHEAD_BYTES
                            + header.key().length()
                            + (value == null ? 0 : value.length);
        }
        return sizeBytes;
    }
}
