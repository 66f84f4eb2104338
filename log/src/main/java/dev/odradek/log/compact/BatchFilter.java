package dev.odradek.log.compact;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.EmptiedBatch;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.LegacyRecord;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Decides which records of a batch are retained, and writes them.
///
/// | retained | output |
/// | --- | --- |
/// | all, and no delete horizon has to be set | the unchanged batch |
/// | some | the retained records, with the same offsets, producer, codec and leader epoch |
/// | none, in an active producer's last batch, or one that ends at the high watermark | the batch header |
/// | none | nothing |
///
/// A record is removed if a later record has the same key, if it has no key, if its transaction was
/// aborted, or if it is a tombstone whose delete horizon has passed. The first compaction run that
/// retains a tombstone, or a marker whose transaction has no records left, sets the delete horizon
/// of the batch to the current time plus `delete.retention.ms` (KIP-534). While
/// [CleanableLog#retainsTombstones] holds, horizons are neither set nor applied, and the first
/// batch of each leader epoch keeps its header.
///
/// Source: Kafka 4.4.0 Cleaner.cleanInto, MemoryRecords.filterTo.
final class BatchFilter implements AutoCloseable {
    private static final long NO_HORIZON = -1;

    private final CleanableLog log;
    private final OffsetMap map;
    private final KeyHash hash;
    private final TransactionFilter transactions;
    private final CleaningStats stats;
    private final RecordCursor cursor;
    private final long latestOffset;
    private final long highWatermark;
    private final long nowMs;
    private final long newHorizonMs;
    private final CleanRules rules;
    private final Map<Long, LastBatch> lastBatches;
    private boolean legacyTombstonesKept;

    // State of the current batch.
    private int recordsRead;
    private int recordsKept;
    private boolean tombstonesKept;
    private boolean mayExpire;
    private int epoch = -1;
    private boolean startsEpoch;

    /// @param latestOffset the last offset (inclusive) that the offset map covers
    /// @param lastBatches the last batch of each producer, whose header must be retained
    BatchFilter(
            CleaningPlan plan,
            long latestOffset,
            Map<Long, LastBatch> lastBatches,
            OffsetMap map,
            KeyHash hash,
            TransactionFilter transactions,
            CleaningStats stats) {
        this.log = plan.log();
        this.map = map;
        this.hash = hash;
        this.transactions = transactions;
        this.stats = stats;
        this.latestOffset = latestOffset;
        this.lastBatches = lastBatches;
        this.highWatermark = plan.snapshot().highWatermark();
        this.nowMs = plan.nowMs();
        long horizon = nowMs + plan.rules().compaction().deleteRetentionMs();
        this.newHorizonMs = horizon < 0 ? NO_HORIZON : horizon;
        this.rules = plan.rules();
        this.cursor = new RecordCursor(rules.decompressedBytesMax(), rules.recordBytesMax());
    }

    /// Sets whether to retain tombstones of magic 0 and 1, which have no delete horizon.
    void keepLegacyTombstones(boolean kept) {
        legacyTombstonesKept = kept;
    }

    /// Writes the retained part of a batch, either one batch or nothing, at the writer index of
    /// `target`.
    ///
    /// @param batch a complete batch that follows the one passed to the previous call
    void filter(RecordBatchView batch, ByteBuf target) {
        recordsRead = batch.recordCount();
        recordsKept = 0;
        tombstonesKept = false;
        mayExpire = !log.retainsTombstones();
        startsEpoch = batch.partitionLeaderEpoch() != epoch;
        epoch = batch.partitionLeaderEpoch();
        if (batch.isControl()) {
            filterMarker(batch, target);
        } else if (transactions.isAborted(batch)) {
            keepHeaderIfNeeded(batch, target);
        } else if (batch.magic() == BatchLayout.MAGIC) {
            filterRecords(batch, target);
        } else {
            filterLegacy(batch, target);
        }
        stats.recordsRead += recordsRead;
        stats.recordsKept += recordsKept;
    }

    /// A replica that copied a tombstone after its horizon would remove it together with the value,
    /// so that a consumer could see only the value.
    private boolean setsHorizon() {
        return mayExpire && newHorizonMs != NO_HORIZON;
    }

    private boolean isExpired(RecordBatchView batch) {
        return mayExpire && batch.hasDeleteHorizon() && batch.deleteHorizonMs() <= nowMs;
    }

    private void filterMarker(RecordBatchView batch, ByteBuf target) {
        boolean obsolete = transactions.isObsoleteMarker(batch);
        boolean expired = obsolete && isExpired(batch);
        if (expired || batch.recordCount() == 0) {
            keepHeaderIfNeeded(batch, target);
            return;
        }
        recordsKept = batch.recordCount();
        if (!obsolete || batch.hasDeleteHorizon() || !setsHorizon()) {
            copy(batch, target);
            return;
        }
        try (RecordBatchBuilder rebuilt = rebuild(batch, target, newHorizonMs)) {
            cursor.open(batch);
            while (cursor.next()) {
                rebuilt.append(cursor);
            }
            rebuilt.finish();
        }
    }

    private void filterRecords(RecordBatchView batch, ByteBuf target) {
        boolean needsHorizon;
        try (RecordBatchBuilder rebuilt = rebuild(batch, target, batch.deleteHorizonMs())) {
            appendRetained(batch, rebuilt);
            needsHorizon = tombstonesKept && !batch.hasDeleteHorizon() && setsHorizon();
            boolean shorter = recordsKept > 0 && recordsKept < recordsRead;
            if (shorter && !needsHorizon) {
                rebuilt.finish();
                return;
            }
        }
        if (recordsKept == 0) {
            keepHeaderIfNeeded(batch, target);
        } else if (needsHorizon) {
            // Timestamp deltas are relative to the delete horizon, so setting one means rebuilding
            // the batch from its first record.
            try (RecordBatchBuilder withHorizon = rebuild(batch, target, newHorizonMs)) {
                appendRetained(batch, withHorizon);
                withHorizon.finish();
            }
        } else {
            copy(batch, target);
        }
    }

    private void appendRetained(RecordBatchView batch, RecordBatchBuilder rebuilt) {
        boolean tombstonesExpired = isExpired(batch);
        recordsKept = 0;
        cursor.open(batch);
        while (cursor.next()) {
            if (isRetained(tombstonesExpired)) {
                recordsKept++;
                tombstonesKept |= !cursor.hasValue();
                rebuilt.append(cursor);
            }
        }
    }

    private boolean isRetained(boolean tombstonesExpired) {
        long offset = cursor.offset();
        if (offset > latestOffset) {
            return true;
        }
        if (!cursor.hasKey() || (tombstonesExpired && !cursor.hasValue())) {
            return false;
        }
        hash.hash(cursor.buffer(), cursor.keyAt(), cursor.keySizeBytes());
        return offset >= map.get(hash);
    }

    private void filterLegacy(RecordBatchView batch, ByteBuf target) {
        List<LegacyRecord> records =
                LegacyBatches.records(batch, rules.decompressedBytesMax(), rules.recordBytesMax());
        recordsRead = records.size();
        var retained = new ArrayList<LegacyRecord>();
        for (LegacyRecord record : records) {
            if (isRetained(record)) {
                retained.add(record);
                tombstonesKept |= record.value() == null;
            }
        }
        recordsKept = retained.size();
        if (retained.isEmpty()) {
            keepHeaderIfNeeded(batch, target);
            return;
        }
        try (var modern = new RecordBatchBuilder(target, Codec.of(batch.compression()))) {
            modern.baseOffset(retained.getFirst().offset());
            if (batch.isLogAppendTime()) {
                modern.logAppendTime(batch.maxTimestamp());
            }
            if (tombstonesKept && setsHorizon()) {
                modern.deleteHorizonMs(newHorizonMs);
            }
            for (LegacyRecord record : retained) {
                modern.append(
                        record.offset(),
                        record.timestampMs(),
                        record.key(),
                        record.value(),
                        EncodedHeaders.NONE);
            }
            modern.finish();
        }
    }

    private boolean isRetained(LegacyRecord record) {
        if (record.offset() > latestOffset) {
            return true;
        }
        ByteBuf key = record.key();
        if (key == null || (record.value() == null && mayExpire && !legacyTombstonesKept)) {
            return false;
        }
        hash.hash(key, key.readerIndex(), key.readableBytes());
        return record.offset() >= map.get(hash);
    }

    private static void copy(RecordBatchView batch, ByteBuf target) {
        target.writeBytes(batch.buffer(), batch.at(), batch.sizeBytes());
    }

    /// Writes only the header of a batch with no retained records, if consumers need its offsets to
    /// reach the high watermark, or if its sequence number must be preserved.
    ///
    /// While a replica is out of sync, the first header of each leader epoch stays too. A follower
    /// that copied the log without it would place the epoch's start too late, and as a leader would
    /// let that replica keep uncommitted records.
    private void keepHeaderIfNeeded(RecordBatchView batch, ByteBuf target) {
        if (batch.nextOffset() == highWatermark
                || isLastOfProducer(batch)
                || (startsEpoch && !mayExpire)) {
            EmptiedBatch.write(batch, target);
        }
    }

    private boolean isLastOfProducer(RecordBatchView batch) {
        LastBatch last = batch.hasProducerId() ? lastBatches.get(batch.producerId()) : null;
        if (last == null) {
            return false;
        }
        return last.lastOffset() >= 0
                ? batch.lastOffset() == last.lastOffset()
                : batch.isControl() && batch.producerEpoch() == last.epoch();
    }

    private static RecordBatchBuilder rebuild(
            RecordBatchView batch, ByteBuf target, long deleteHorizonMs) {
        var builder =
                new RecordBatchBuilder(target, Codec.of(batch.compression()))
                        .baseOffset(batch.baseOffset())
                        .lastOffset(batch.lastOffset())
                        .leaderEpoch(batch.partitionLeaderEpoch())
                        .producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence())
                        .transactional(batch.isTransactional())
                        .control(batch.isControl());
        if (batch.isLogAppendTime()) {
            builder.logAppendTime(batch.maxTimestamp());
        }
        if (deleteHorizonMs != NO_HORIZON) {
            builder.deleteHorizonMs(deleteHorizonMs);
        }
        return builder;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
