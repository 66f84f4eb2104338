package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch that the [SourceCluster] has committed, with what has happened to it since.
final class SourceBatch {
    enum Kind {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT,
        /// A control batch that is not a transaction marker, as other vendors write.
        FOREIGN_CONTROL
    }

    record Entry(long offset, long key, long value) {
        static final long TOMBSTONE = -1;
    }

    /// @param id -1 for no producer
    record Writer(long id, int sequence) {}

    /// A recreated topic has other logs.
    final SourceLog log;

    /// The batch before this one when it was written. An unclean election forks this chain.
    final @Nullable SourceBatch previous;

    final Kind kind;
    final Writer writer;
    final int epoch;

    /// Unique in the source, so that it identifies a copy of the batch.
    final long timestampMs;

    /// The records as they were written. A control batch has one, of which only the offset counts.
    final List<Entry> entries;

    /// The records that compaction has left.
    final List<Entry> retained;

    /// The tombstones that compaction removed although no later record had their key.
    final List<Entry> expiredTombstones = new ArrayList<>();

    boolean isBeforeLogStart;

    /// The time of the first compaction that included this batch.
    long cleanedMs = Long.MAX_VALUE;

    SourceBatch(
            SourceLog log,
            @Nullable SourceBatch previous,
            Kind kind,
            Writer writer,
            int epoch,
            long timestampMs,
            List<Entry> entries) {
        this.log = log;
        this.previous = previous;
        this.kind = kind;
        this.writer = writer;
        this.epoch = epoch;
        this.timestampMs = timestampMs;
        this.entries = entries;
        this.retained = new ArrayList<>(entries);
    }

    long baseOffset() {
        return entries.getFirst().offset;
    }

    long nextOffset() {
        return entries.getLast().offset + 1;
    }

    boolean isMarker() {
        return kind == Kind.COMMIT || kind == Kind.ABORT;
    }

    boolean isServed() {
        return !isBeforeLogStart && !retained.isEmpty();
    }

    void writeTo(ByteBuf target) {
        try (var builder = new RecordBatchBuilder(target, Codec.NONE)) {
            builder.baseOffset(baseOffset())
                    .leaderEpoch(epoch)
                    .transactional(kind == Kind.TRANSACTIONAL);
            if (writer.id >= 0) {
                builder.producer(writer.id, (short) 0, isMarker() ? -1 : writer.sequence);
            }
            switch (kind) {
                case COMMIT, ABORT ->
                        ControlRecords.append(
                                builder, timestampMs, new EndTxnMarker(kind == Kind.COMMIT, epoch));
                case FOREIGN_CONTROL ->
                        builder.control(true)
                                .append(
                                        timestampMs,
                                        Unpooled.copyShort(0, Short.MAX_VALUE),
                                        Unpooled.copyInt(0));
                case PLAIN, TRANSACTIONAL -> {
                    for (Entry each : retained) {
                        builder.append(
                                each.offset,
                                timestampMs,
                                Unpooled.copyLong(each.key),
                                each.value == Entry.TOMBSTONE
                                        ? null
                                        : Unpooled.copyLong(each.value),
                                EncodedHeaders.NONE);
                    }
                    builder.lastOffset(nextOffset() - 1);
                }
            }
            builder.finish();
        }
    }

    @Override
    public String toString() {
        return "the %s batch at offsets %d to %d in epoch %d"
                .formatted(kind, baseOffset(), nextOffset() - 1, epoch);
    }
}
