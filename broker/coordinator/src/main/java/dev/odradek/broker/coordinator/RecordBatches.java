package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Packs the records of a shard into batches, according to the current config of its topic.
///
/// Not thread-safe: used only on the shard's task queue.
final class RecordBatches implements BatchLimit {
    private static final Logger LOG = LoggerFactory.getLogger(RecordBatches.class);

    /// An upper bound on a record's framing: length, attributes, timestamp and offset deltas, key
    /// and value lengths, and header count.
    private static final int RECORD_OVERHEAD_BYTES = 32;

    /// An upper bound on a batch's header and the framing of its codec.
    private static final int BATCH_OVERHEAD_BYTES = 128;

    /// The base sequence of the batches that a coordinator writes on behalf of a producer. It is
    /// constant because the coordinator writes each batch only once, so duplicates need not be
    /// detected.
    private static final int COORDINATOR_SEQUENCE = 0;

    /// Clients retry a rejected write immediately, so each shard logs the error at most once per
    /// this interval.
    private static final long REPORT_INTERVAL_MS = 30_000;

    private final String topic;
    private final CoordinatorLog log;
    private final Codec coordinatorCodec;
    private final Clock clock;
    private final RateLimitedLog oversized;

    /// @param coordinatorCodec the codec to use unless the topic sets its own `compression.type`
    RecordBatches(String topic, CoordinatorLog log, Codec coordinatorCodec, Clock clock) {
        this.topic = topic;
        this.log = log;
        this.coordinatorCodec = coordinatorCodec;
        this.clock = clock;
        this.oversized = RateLimitedLog.perInterval(LOG, clock, 1, REPORT_INTERVAL_MS);
    }

    @Override
    public boolean surelyFits(List<EncodedRecord> records) {
        return BATCH_OVERHEAD_BYTES + estimatedBytes(records) <= safeBytes();
    }

    /// Checks the compressed size, which is measured only if the estimate is inconclusive.
    @Override
    public boolean admits(Message firstKey, List<EncodedRecord> records) {
        if (surelyFits(records)) {
            return true;
        }
        long estimatedBytes = BATCH_OVERHEAD_BYTES + estimatedBytes(records);
        int maxBytes = log.maxBatchBytes();
        // The log cleaner cannot read a batch whose decompressed size exceeds this limit.
        boolean isReadable = estimatedBytes <= ValidationRules.decompressedBytesMax(maxBytes);
        long sizeBytes = isReadable ? build(records, null).readableBytes() : estimatedBytes;
        if (sizeBytes > maxBytes) {
            oversized.error(() -> tooLarge(firstKey, records.size(), sizeBytes, maxBytes));
        }
        return sizeBytes <= maxBytes;
    }

    /// Returns the exclusive end index of the batch that starts at `from`. A unit is a run of
    /// records that must be in the same batch. The batch has as many whole units as certainly fit.
    /// It always has at least one unit, which fits because [#admits] has accepted it.
    ///
    /// @param unitEnd returns the exclusive end index of the unit that starts at an index
    int batchEnd(List<EncodedRecord> records, int from, IntUnaryOperator unitEnd) {
        long leftBytes = (long) safeBytes() - BATCH_OVERHEAD_BYTES;
        int until = from;
        while (until < records.size()) {
            int next = unitEnd.applyAsInt(until);
            leftBytes -= estimatedBytes(records.subList(until, next));
            if (until > from && leftBytes < 0) {
                break;
            }
            until = next;
        }
        return until;
    }

    /// @param transaction the transaction that the records belong to, or null for none
    ByteBuf build(List<EncodedRecord> records, @Nullable TransactionalWrite transaction) {
        long timestampMs = clock.wallMs();
        ByteBuf batch =
                Unpooled.buffer(Math.toIntExact(BATCH_OVERHEAD_BYTES + estimatedBytes(records)));
        try (var builder = new RecordBatchBuilder(batch, codec())) {
            for (EncodedRecord record : records) {
                builder.append(timestampMs, record.key(), record.value());
            }
            if (transaction != null) {
                builder.transactional(true)
                        .producer(
                                transaction.producerId(),
                                transaction.producerEpoch(),
                                COORDINATOR_SEQUENCE);
            }
            builder.finish();
        }
        return batch;
    }

    private Codec codec() {
        Codec topicCodec = log.codec();
        return topicCodec == null ? coordinatorCodec : topicCodec;
    }

    /// Returns the uncompressed size that certainly fits. A codec can enlarge incompressible data.
    private int safeBytes() {
        int maxBytes = log.maxBatchBytes();
        return codec().compression() == Compression.NONE ? maxBytes : maxBytes - maxBytes / 4;
    }

    private static long estimatedBytes(List<EncodedRecord> records) {
        long bytes = 0;
        for (EncodedRecord record : records) {
            bytes += record.sizeBytes() + RECORD_OVERHEAD_BYTES;
        }
        return bytes;
    }

    private String tooLarge(Message firstKey, int recordCount, long sizeBytes, int maxBytes) {
        return ("Failed to write to %s-%s: a batch of %s bytes with %s record(s), starting with"
                        + " %s, is too large. The limit is %s bytes. Clients receive"
                        + " INVALID_COMMIT_OFFSET_SIZE for an offset commit, and otherwise"
                        + " UNKNOWN_SERVER_ERROR. Increase max.message.bytes of topic %s (and"
                        + " segment.bytes if it is smaller), or set its compression.type. No"
                        + " restart is needed")
                .formatted(
                        topic,
                        log.partition(),
                        sizeBytes,
                        recordCount,
                        LogText.line(firstKey.toString()),
                        maxBytes,
                        topic);
    }
}
