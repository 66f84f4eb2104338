package dev.odradek.broker.share.deadletter;

import dev.odradek.log.LogFailureException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;

/// A record batch for a dead-letter topic: uncompressed, without a producer ID, and with one record
/// for each of the first `offsetCount` offsets that it was built from, except for gaps and loops.
///
/// @param recordCount 0 if those offsets are all skipped; otherwise the first offset has a record
/// @param copied the most that any record has of its original
/// @param loopCount the records that were skipped because they have been in the topic before
record DeadLetterBatch(
        ByteBuf bytes, long offsetCount, int recordCount, DeadLetterCopy copied, long loopCount) {
    /// The size up to which a batch is filled, even if the topic allows larger ones.
    static final int TARGET_BYTES = 1024 * 1024;

    /// @param bytesMax the topic's `max.message.bytes`; the first record is included regardless
    /// @param copy the parts of the originals to include
    /// @param mayLoop whether the source is a dead-letter topic too. Elsewhere, dead-letter headers
    ///   mean that an application has resubmitted the record
    record Target(
            String topic, int bytesMax, int recordsMax, DeadLetterCopy copy, boolean mayLoop) {}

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
                    bytes, filler.offsetCount, recordCount, filler.copied, filler.loopCount);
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
        DeadLetterCopy copied = DeadLetterCopy.NOTHING;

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
                // A record without a copy need not wait for a failing disk or store.
                if (target.copy() != DeadLetterCopy.NOTHING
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
            return append(range, offset, trail);
        }

        /// @return false if the record does not fit
        private boolean append(DeadLetterRange range, long offset, DeadLetterTrail trail)
                throws IOException {
            RecordCursor original =
                    target.copy() == DeadLetterCopy.NOTHING ? null : originals.find(offset);
            ByteBuf key = original == null ? null : original.key();
            ByteBuf value = original == null ? null : original.value();
            var headers = new EncodedHeaders();
            if (original != null && target.copy() == DeadLetterCopy.WHOLE_RECORD) {
                copyHeaders(original, headers);
            }
            boolean hasCopiedHeaders = !headers.isEmpty();
            describeFailure(source, range, offset, headers);
            trail.addTo(headers);
            if (builder.recordCount() > 0
                    && builder.estimatedSizeBytesWith(nowMs, key, value, headers)
                            > Math.min(target.bytesMax(), TARGET_BYTES)) {
                return false;
            }
            builder.append(builder.nextOffset(), nowMs, key, value, headers);
            if (hasCopiedHeaders) {
                copied = DeadLetterCopy.WHOLE_RECORD;
            } else if (key != null || value != null) {
                copied = copied.max(DeadLetterCopy.KEY_AND_VALUE);
            }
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

    private static void copyHeaders(RecordCursor original, EncodedHeaders headers) {
        original.rewindHeaders();
        while (original.nextHeader()) {
            if (!DeadLetterHeader.isReserved(original.headerKey())) {
                headers.addCurrent(original);
            }
        }
    }

    private static void describeFailure(
            DeadLetterSource source, DeadLetterRange range, long offset, EncodedHeaders headers) {
        TopicPartition partition = source.partition().topicPartition();
        headers.add(DeadLetterHeader.TOPIC.key(), partition.topic());
        headers.add(DeadLetterHeader.PARTITION.key(), String.valueOf(partition.partition()));
        headers.add(DeadLetterHeader.OFFSET.key(), String.valueOf(offset));
        headers.add(DeadLetterHeader.GROUP.key(), source.groupId());
        headers.add(DeadLetterHeader.DELIVERY_COUNT.key(), String.valueOf(range.deliveryCount()));
        headers.add(DeadLetterHeader.MESSAGE.key(), range.cause().message());
    }
}
