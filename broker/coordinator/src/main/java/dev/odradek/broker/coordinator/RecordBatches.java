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

/// Packs the records of a shard into batches, within the current settings of its topic.
///
/// Threads: the shard's queue.
final class RecordBatches implements BatchLimit {
    private static final Logger LOG = LoggerFactory.getLogger(RecordBatches.class);

    /// Upper bound of a record's framing: length, attributes, timestamp and offset deltas, two
    /// lengths, header count.
    private static final int RECORD_OVERHEAD_BYTES = 32;

    /// Upper bound of a batch's header and the framing of its codec.
    private static final int BATCH_OVERHEAD_BYTES = 128;

    /// Coordinators do not count what they write for a producer: they write it once.
    private static final int COORDINATOR_SEQUENCE = 0;

    /// Clients retry a rejected write at once, so the error is logged only this often per shard.
    private static final long REPORT_INTERVAL_MS = 30_000;

    private final String topic;
    private final CoordinatorLog log;
    private final Codec coordinatorCodec;
    private final Clock clock;
    private final RateLimitedLog oversized;

    /// @param coordinatorCodec applies unless the topic has a `compression.type` of its own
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

    /// The compressed size counts. It is measured only where the estimate leaves a doubt.
    @Override
    public boolean admits(Message firstKey, List<EncodedRecord> records) {
        if (surelyFits(records)) {
            return true;
        }
        long estimatedBytes = BATCH_OVERHEAD_BYTES + estimatedBytes(records);
        int bytesMax = log.batchBytesMax();
        // Compaction could not read a batch that decompresses to more.
        boolean isReadable = estimatedBytes <= ValidationRules.decompressedBytesMax(bytesMax);
        long sizeBytes = isReadable ? build(records, null).readableBytes() : estimatedBytes;
        if (sizeBytes > bytesMax) {
            oversized.error(() -> tooLarge(firstKey, records.size(), sizeBytes, bytesMax));
        }
        return sizeBytes <= bytesMax;
    }

    /// The end, exclusive, of the batch that begins at `from`: as many whole units as are sure to
    /// fit, and at least one, which [#admits] has accepted.
    ///
    /// @param unitEnd gives the end of the unit that begins at an index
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

    /// @param transaction that the records are a part of; null for none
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
        Codec ofTopic = log.codec();
        return ofTopic == null ? coordinatorCodec : ofTopic;
    }

    /// The uncompressed size that is sure to fit. A codec can enlarge incompressible data.
    private int safeBytes() {
        int bytesMax = log.batchBytesMax();
        return codec().compression() == Compression.NONE ? bytesMax : bytesMax - bytesMax / 4;
    }

    private static long estimatedBytes(List<EncodedRecord> records) {
        long bytes = 0;
        for (EncodedRecord record : records) {
            bytes += record.sizeBytes() + RECORD_OVERHEAD_BYTES;
        }
        return bytes;
    }

    private String tooLarge(Message firstKey, int recordCount, long sizeBytes, int bytesMax) {
        return ("Cannot write to %s-%s: a batch of %s bytes with %s record(s), starting with %s, is"
                        + " too large. The limit is %s bytes. Clients get UNKNOWN_SERVER_ERROR."
                        + " Increase max.message.bytes of the topic %s, and segment.bytes if that is"
                        + " smaller, or set its compression.type. No restart is needed")
                .formatted(
                        topic,
                        log.partition(),
                        sizeBytes,
                        recordCount,
                        LogText.line(firstKey.toString()),
                        bytesMax,
                        topic);
    }
}
