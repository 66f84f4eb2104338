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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record batch for a dead-letter topic: uncompressed, without a producer ID, and with one record
/// for each of the first `offsetCount` offsets that it was built from, except for gaps and loops.
///
/// @param recordCount 0 if those offsets are all skipped; otherwise the first offset has a record
/// @param hasCopies whether any record has the key or value of its original
/// @param loopCount the records that were skipped because they have been in the topic before
record DeadLetterBatch(
        ByteBuf bytes, long offsetCount, int recordCount, boolean hasCopies, long loopCount) {
    /// The size up to which a batch is filled, even if the topic allows larger ones.
    static final int TARGET_BYTES = 1024 * 1024;

    static final String HEADER_PREFIX = "__dlq.errors.";

    /// An upper bound on the bytes that a header adds to a record besides its key and value.
    private static final int HEADER_OVERHEAD_BYTES = 6;

    /// @param bytesMax the topic's `max.message.bytes`; the first record is included regardless
    /// @param copiesRecords whether to include the keys and values of the originals
    /// @param mayLoop whether the source is a dead-letter topic too. Elsewhere, dead-letter headers
    ///   mean that an application has resubmitted the record
    record Target(
            String topic, int bytesMax, int recordsMax, boolean copiesRecords, boolean mayLoop) {}

    /// Builds a batch from as many of the offsets as fit, and at least one. Blocks on the disk.
    ///
    /// @param ranges in offset order, and not empty
    /// @param nowMs the timestamp of the records, in epoch ms
    /// @throws NotDownloadedException if the first record has yet to arrive from remote storage
    static DeadLetterBatch build(
            DeadLetterSource source, List<DeadLetterRange> ranges, Target target, long nowMs)
            throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        try (var originals = new OriginalRecords(source);
                var builder = new RecordBatchBuilder(bytes, Codec.NONE)) {
            var filler = new Filler(source, originals, builder, target, nowMs);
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
            return new DeadLetterBatch(
                    bytes, filler.offsetCount, recordCount, filler.hasCopies, filler.loopCount);
        }
    }

    private static final class Filler {
        private final DeadLetterSource source;
        private final OriginalRecords originals;
        private final RecordBatchBuilder builder;
        private final Target target;
        private final long nowMs;
        long offsetCount;
        long loopCount;
        boolean hasCopies;

        Filler(
                DeadLetterSource source,
                OriginalRecords originals,
                RecordBatchBuilder builder,
                Target target,
                long nowMs) {
            this.source = source;
            this.originals = originals;
            this.builder = builder;
            this.target = target;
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
            if (builder.recordCount() == target.recordsMax()) {
                return false;
            }
            DeadLetterTrail trail = DeadLetterTrail.NONE;
            try {
                if (isGap(range, offset)) {
                    return true;
                }
                trail = trailOf(offset);
            } catch (IOException | LogFailureException e) {
                // Headers alone need not wait for a failing disk or store.
                if (target.copiesRecords()
                        || (e instanceof NotDownloadedException pending && !pending.hasFailed())) {
                    throw e;
                }
            }
            if (isLoop(trail)) {
                loopCount++;
                return true;
            }
            if (offsetCount > 0 && builder.recordCount() == 0) {
                return false;
            }
            RecordCursor original = target.copiesRecords() ? originals.find(offset) : null;
            ByteBuf key = original == null ? null : original.key();
            ByteBuf value = original == null ? null : original.value();
            var headers = new ArrayList<>(headers(source, range, offset));
            headers.addAll(trail.headers());
            long sizeBytes =
                    builder.estimatedSizeBytesWith(nowMs, sizeBytes(key), sizeBytes(value))
                            + sizeBytes(headers);
            if (builder.recordCount() > 0
                    && sizeBytes > Math.min(target.bytesMax(), TARGET_BYTES)) {
                return false;
            }
            builder.append(builder.nextOffset(), nowMs, key, value, headers);
            hasCopies |= key != null || value != null;
            return true;
        }

        /// A member acquires whole ranges, so an expired lock also counts deliveries for offsets
        /// without a record. A rejected record may have been compacted after its delivery.
        private boolean isGap(DeadLetterRange range, long offset) throws IOException {
            return switch (range.cause()) {
                case DELIVERY_LIMIT -> originals.isGap(offset);
                case REJECTED -> originals.isMarker(offset);
            };
        }

        private DeadLetterTrail trailOf(long offset) throws IOException {
            RecordCursor original = target.mayLoop() ? originals.find(offset) : null;
            return original == null ? DeadLetterTrail.NONE : DeadLetterTrail.of(original);
        }

        private boolean isLoop(DeadLetterTrail trail) {
            return source.topic().equals(target.topic()) || trail.includes(target.topic());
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
