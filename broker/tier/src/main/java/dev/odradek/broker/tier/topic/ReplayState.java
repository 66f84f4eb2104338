package dev.odradek.broker.tier.topic;

import dev.odradek.broker.client.topic.Replay;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The result of replaying one partition of `__remote_log_metadata`.
///
/// Segments are kept only for the partitions that are *followed*, so that a broker's memory does
/// not grow with the cluster. For every other partition, only the offset of its first record is
/// kept. Following such a partition later rewinds the position to that offset. Partitions that were
/// already followed skip the records that they have seen. The broker's writes to this metadata
/// partition wait meanwhile.
///
/// Not thread-safe.
final class ReplayState implements Replay {
    static final long NO_OFFSET = -1;

    /// A limit for compressed batches of other producers, far above the size of any real batch.
    private static final long DECOMPRESSED_BYTES_MAX = 64L << 20;

    private final Map<RemotePartitionId, Entry> entries = new LinkedHashMap<>();
    private final Set<RemotePartitionId> changed = new LinkedHashSet<>();
    private final List<RemotePartitionId> discovered = new ArrayList<>();
    private final Set<Entry> loading = new LinkedHashSet<>();
    private final Predicate<RemotePartitionId> followsNew;
    private final BiConsumer<Long, String> onMalformed;

    private long position;
    private long endOffset;
    private int lastEpoch = NO_EPOCH;

    /// Whether the state has been compared with the leader's log since it was created or reset.
    private boolean isVerified;

    private long recordsSinceSaved;

    private static final class Entry {
        final RemotePartitionId id;
        long firstOffset = NO_OFFSET;

        /// Null unless the partition is followed.
        @Nullable RemoteSegments segments;

        /// Records below this offset are reflected in the segments.
        long nextOffset;

        /// Whether the segments lack records below the end offset.
        boolean isRewound;

        Entry(RemotePartitionId id) {
            this.id = id;
        }
    }

    /// The state of one metadata partition, as the snapshot file holds it.
    record Saved(long endOffset, int lastEpoch, List<SavedPartition> partitions) {
        static final Saved EMPTY = new Saved(0, NO_EPOCH, List.of());
    }

    /// @param segments null if the partition was not followed
    record SavedPartition(
            RemotePartitionId id, long firstOffset, @Nullable RemoteSegments segments) {}

    /// @param followsNew whether to follow a partition from its first record on
    /// @param onMalformed receives the offset of each record that is skipped, and its defect
    ReplayState(
            Saved saved,
            Predicate<RemotePartitionId> followsNew,
            BiConsumer<Long, String> onMalformed) {
        this.followsNew = followsNew;
        this.onMalformed = onMalformed;
        this.position = saved.endOffset();
        this.endOffset = saved.endOffset();
        this.lastEpoch = saved.lastEpoch();
        for (SavedPartition partition : saved.partitions()) {
            var entry = new Entry(partition.id());
            entry.firstOffset = partition.firstOffset();
            entry.segments = partition.segments();
            entry.nextOffset = endOffset;
            entries.put(entry.id, entry);
            discovered.add(entry.id);
            if (entry.segments != null) {
                loading.add(entry);
            }
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public boolean isRewound() {
        return position < endOffset;
    }

    @Override
    public int lastFetchedEpoch() {
        return isRewound() ? NO_EPOCH : lastEpoch;
    }

    /// Returns the partitions that have records or are followed.
    List<RemotePartitionId> partitions() {
        return List.copyOf(entries.keySet());
    }

    boolean hasRecords(RemotePartitionId partition) {
        Entry entry = entries.get(partition);
        return entry != null && entry.firstOffset != NO_OFFSET;
    }

    /// Returns the partitions whose first record has been seen since the last call.
    List<RemotePartitionId> takeDiscovered() {
        List<RemotePartitionId> taken = List.copyOf(discovered);
        discovered.clear();
        return taken;
    }

    /// Returns the segments of a partition, or null unless it is followed and loaded.
    @Nullable RemoteSegments segments(RemotePartitionId partition) {
        Entry entry = entries.get(partition);
        return entry == null || loading.contains(entry) ? null : entry.segments;
    }

    /// Starts keeping the segments of a partition. They are loaded after the next [#onCaughtUp].
    void follow(RemotePartitionId partition) {
        Entry entry = entries.computeIfAbsent(partition, Entry::new);
        if (entry.segments != null) {
            return;
        }
        entry.segments = RemoteSegments.EMPTY;
        entry.nextOffset = 0;
        loading.add(entry);
        if (entry.firstOffset != NO_OFFSET) {
            entry.isRewound = true;
            position = Math.min(position, entry.firstOffset);
        }
    }

    /// Frees the segments of a partition.
    void unfollow(RemotePartitionId partition) {
        Entry entry = entries.get(partition);
        if (entry == null || entry.segments == null) {
            return;
        }
        if (entry.segments.isEmpty() && !entry.isRewound) {
            entries.remove(partition);
        }
        entry.segments = null;
        entry.isRewound = false;
        loading.remove(entry);
    }

    /// Applies the batches that were fetched from [#position]. After a rewind, it stops at the end
    /// offset, so that the next fetch checks for divergence.
    ///
    /// @throws MalformedBatchException if a batch is corrupt
    /// @throws UnsupportedVersionException if a later release wrote a record. Skipping it could
    ///   make a complete copy look abandoned, so the position stays before it
    @Override
    public void apply(ByteBuf records) {
        long limit = isRewound() ? endOffset : Long.MAX_VALUE;
        var batches = new BatchScanner().over(records);
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX)) {
            while (position < limit && batches.next()) {
                RecordBatchView batch = batches.batch();
                if (!batch.isCrcValid()) {
                    throw new MalformedBatchException(batch.at(), "the batch has a wrong checksum");
                }
                if (batch.nextOffset() > position) {
                    applyBatch(batch, cursor);
                }
            }
        }
    }

    private void applyBatch(RecordBatchView batch, RecordCursor cursor) {
        if (!batch.isControl()) {
            cursor.open(batch);
            while (cursor.next()) {
                ByteBuf value = cursor.value();
                if (value != null && cursor.offset() >= position) {
                    applyRecord(cursor.offset(), value);
                }
            }
        }
        if (batch.nextOffset() > endOffset && !isRewound()) {
            endOffset = batch.nextOffset();
            lastEpoch = batch.partitionLeaderEpoch();
        }
        recordsSinceSaved += batch.recordCount();
        advance(Math.min(batch.nextOffset(), endOffset));
    }

    private void advance(long offset) {
        boolean wasRewound = isRewound();
        position = offset;
        if (wasRewound && !isRewound()) {
            loading.forEach(entry -> entry.isRewound = false);
        }
    }

    private void applyRecord(long offset, ByteBuf value) {
        CatalogRecord record;
        try {
            record = CatalogRecords.decode(value, this::intern);
        } catch (MalformedMessageException e) {
            onMalformed.accept(offset, String.valueOf(e.getMessage()));
            return;
        }
        Entry entry = record == null ? null : entryOf(record.partition(), offset);
        if (record == null || entry == null) {
            return;
        }
        if (entry.segments != null && offset >= entry.nextOffset) {
            entry.segments = record.applyTo(entry.segments);
            entry.nextOffset = offset + 1;
            changed.add(entry.id);
        }
    }

    private RemotePartitionId intern(RemotePartitionId partition) {
        Entry entry = entries.get(partition);
        return entry == null ? partition : entry.id;
    }

    /// Returns the entry to which the record at `offset` applies, or null if the record precedes a
    /// point at which the partition was known to have no segments.
    private @Nullable Entry entryOf(RemotePartitionId partition, long offset) {
        Entry entry = entries.get(partition);
        if (offset < endOffset) {
            return entry == null || entry.firstOffset == NO_OFFSET || offset < entry.firstOffset
                    ? null
                    : entry;
        }
        if (entry == null) {
            entry = new Entry(partition);
            entries.put(partition, entry);
            if (followsNew.test(partition)) {
                entry.segments = RemoteSegments.EMPTY;
                if (!isVerified) {
                    loading.add(entry);
                }
            }
        }
        if (entry.firstOffset == NO_OFFSET) {
            entry.firstOffset = offset;
            discovered.add(entry.id);
        }
        return entry;
    }

    /// Marks the followed partitions as loaded. Called when the leader has confirmed that the end
    /// offset is in its log and that no committed record follows.
    @Override
    public void onCaughtUp() {
        isVerified = true;
        loading.forEach(entry -> changed.add(entry.id));
        loading.clear();
    }

    /// Skips records that a rewind cannot read, because retention has deleted them.
    ///
    /// @param offset at most the end offset
    @Override
    public void skipTo(long offset) {
        advance(offset);
    }

    /// Discards all segments, and continues from the start of the log.
    @Override
    public void reset(long logStartOffset) {
        entries.values().removeIf(entry -> entry.segments == null);
        for (Entry entry : entries.values()) {
            entry.segments = RemoteSegments.EMPTY;
            entry.firstOffset = NO_OFFSET;
            entry.nextOffset = 0;
            entry.isRewound = false;
            loading.add(entry);
            changed.add(entry.id);
        }
        position = logStartOffset;
        endOffset = logStartOffset;
        lastEpoch = NO_EPOCH;
        isVerified = false;
        recordsSinceSaved++;
    }

    /// Returns the partitions whose [#segments] may have changed since the last call.
    List<RemotePartitionId> takeChanged() {
        List<RemotePartitionId> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    /// The number of records that have been read since the last [#save].
    long recordsSinceSaved() {
        return recordsSinceSaved;
    }

    /// Returns an immutable copy. Its cost depends on the number of partitions, not of segments.
    Saved save() {
        recordsSinceSaved = 0;
        var partitions = new ArrayList<SavedPartition>(entries.size());
        for (Entry entry : entries.values()) {
            if (entry.firstOffset != NO_OFFSET) {
                partitions.add(
                        new SavedPartition(
                                entry.id,
                                entry.firstOffset,
                                entry.isRewound ? null : entry.segments));
            }
        }
        return new Saved(endOffset, lastEpoch, partitions);
    }
}
