package dev.odradek.broker.metrics.lag;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition that serves real record batches, and knows the fate of each record independently of
/// them.
final class ModelLog {
    static final long NO_PRODUCER = -1;

    /// A record that is, or was until it was compacted, in the log.
    static final class Entry {
        final long offset;
        final long timestampMs;
        final long producerId;
        boolean isOpen;
        boolean isAborted;
        long removedMs = Long.MAX_VALUE;

        Entry(long offset, long timestampMs, long producerId) {
            this.offset = offset;
            this.timestampMs = timestampMs;
            this.producerId = producerId;
            this.isOpen = producerId != NO_PRODUCER;
        }

        boolean isRemoved() {
            return removedMs != Long.MAX_VALUE;
        }
    }

    /// @param entries empty for a marker
    private record Batch(long baseOffset, long lastOffset, List<Entry> entries, ByteBuf bytes) {}

    private record Abort(long producerId, long firstOffset, long markerOffset) {}

    final TopicPartition id;
    final List<Entry> entries = new ArrayList<>();
    Uuid topicId = new Uuid(1, 1);
    int leader;
    int epoch;
    long start;
    long localStart;
    boolean isCompacted;
    @Nullable Path directory;
    Compression compression = Compression.NONE;
    int valueBytes = 10;

    private final List<Batch> batches = new ArrayList<>();
    private final List<Abort> aborts = new ArrayList<>();

    ModelLog(int partition, int leader) {
        this.id = new TopicPartition("orders", partition);
        this.leader = leader;
    }

    long end() {
        return batches.isEmpty() ? 0 : batches.getLast().lastOffset() + 1;
    }

    long lastStable() {
        return entries.stream()
                .filter(entry -> entry.isOpen)
                .mapToLong(entry -> Math.max(start, entry.offset))
                .min()
                .orElse(end());
    }

    PartitionRoute route() {
        return new PartitionRoute(
                id, topicId, leader, epoch, isCompacted, localStart > 0, directory);
    }

    ReadableRange range() {
        return new ReadableRange(start, Math.max(start, localStart), lastStable(), end());
    }

    /// Appends a batch, which is part of a transaction unless the producer is [#NO_PRODUCER].
    ModelLog append(long producerId, long... timestampsMs) {
        long base = end();
        var added = new ArrayList<Entry>();
        for (long timestampMs : timestampsMs) {
            added.add(new Entry(base + added.size(), timestampMs, producerId));
        }
        entries.addAll(added);
        batches.add(batch(base, base + added.size() - 1, added));
        return this;
    }

    private Batch batch(long baseOffset, long lastOffset, List<Entry> all) {
        long producerId = all.getFirst().producerId;
        List<Entry> kept = all.stream().filter(entry -> !entry.isRemoved()).toList();
        ByteBuf bytes = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(
                        bytes, kept.isEmpty() ? Codec.NONE : Codec.of(compression))) {
            builder.baseOffset(baseOffset).lastOffset(lastOffset);
            if (producerId != NO_PRODUCER) {
                builder.producer(producerId, (short) 0, 0).transactional(true);
            }
            for (Entry entry : kept) {
                builder.append(
                        entry.offset,
                        entry.timestampMs,
                        null,
                        new byte[valueBytes],
                        EncodedHeaders.NONE);
            }
            builder.finish();
        }
        return new Batch(baseOffset, lastOffset, all, bytes);
    }

    /// Appends a marker, which ends the producer's transaction if it has one.
    ModelLog end(long producerId, boolean commits) {
        long offset = end();
        List<Entry> open =
                entries.stream()
                        .filter(each -> each.isOpen && each.producerId == producerId)
                        .toList();
        for (Entry entry : open) {
            entry.isOpen = false;
            entry.isAborted = !commits;
        }
        if (!commits && !open.isEmpty()) {
            aborts.add(new Abort(producerId, open.getFirst().offset, offset));
        }
        ByteBuf bytes =
                ControlRecords.markerBatch(producerId, (short) 0, 1, new EndTxnMarker(commits, 0));
        new RecordBatchView().wrap(bytes, 0).baseOffset(offset);
        batches.add(new Batch(offset, offset, List.of(), bytes));
        return this;
    }

    /// Removes a record as the cleaner does, which keeps an emptied batch only at the end.
    ModelLog compact(long offset, long nowMs) {
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            for (Entry entry : batch.entries()) {
                if (entry.offset == offset && !entry.isRemoved()) {
                    entry.removedMs = nowMs;
                    batches.set(i, batch(batch.baseOffset(), batch.lastOffset(), batch.entries()));
                    if (i < batches.size() - 1
                            && batch.lastOffset() + 1 < lastStable()
                            && batch.entries().stream().allMatch(Entry::isRemoved)) {
                        batches.remove(i);
                    }
                    return this;
                }
            }
        }
        return this;
    }

    /// Loses all records, as after an unclean election of an empty replica.
    void clear() {
        batches.clear();
        entries.clear();
        aborts.clear();
        start = 0;
        localStart = 0;
    }

    /// Returns what a Fetch request would, including a partial last batch.
    ByteBuf read(long offset, int bytesMax, boolean atLeastOneBatch, boolean isStable) {
        long bound = isStable ? lastStable() : end();
        ByteBuf bytes = Unpooled.buffer();
        for (Batch batch : batches) {
            if (batch.lastOffset() < offset || batch.baseOffset() >= bound) {
                continue;
            }
            int size = batch.bytes().readableBytes();
            int room = bytesMax - bytes.readableBytes();
            if (size > room && bytes.isReadable()) {
                return bytes.writeBytes(batch.bytes(), 0, Math.max(0, room));
            }
            if (size > room && !atLeastOneBatch) {
                return bytes;
            }
            bytes.writeBytes(batch.bytes(), 0, size);
        }
        return bytes;
    }

    List<AbortedTransaction> abortedFrom(long offset) {
        return aborts.stream()
                .filter(abort -> abort.markerOffset() >= offset)
                .map(abort ->
                        new AbortedTransaction()
                                .producerId(abort.producerId())
                                .firstOffset(abort.firstOffset()))
                .toList();
    }
}
