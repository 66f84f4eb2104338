package dev.odradek.log.index;

import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;

/// A sparse index from offset to position in the segment, with one entry about every
/// `index.interval.bytes`.
///
/// ```
/// 0        4          8
/// | offset | position |      offset of a batch's last record, relative to the base offset; the
///                            byte position of the batch; both int32, both increasing
/// ```
///
/// Source: Kafka 4.3.1 OffsetIndex.
public final class OffsetIndex extends BufferedIndex {
    public static final int ENTRY_BYTES = 8;

    /// @param offset the absolute last offset of the batch
    /// @param position the byte position of the batch in the segment
    public record Entry(long offset, int position) {}

    private static final Key BY_OFFSET = ByteBuffer::getInt;

    private static final int RETAINED_ENTRIES = 32;

    private final long baseOffset;
    private volatile long lastOffset;

    public OffsetIndex(HandleCache handles, Supplier<Path> file, long baseOffset) {
        super(handles, file);
        this.baseOffset = baseOffset;
        this.lastOffset = baseOffset;
    }

    @Override
    int entryBytes() {
        return ENTRY_BYTES;
    }

    @Override
    int retainedEntries() {
        return RETAINED_ENTRIES;
    }

    /// Opens the existing file after a sanity check of its last entry.
    ///
    /// @param sizeBytes the size of the file
    /// @param segmentBytes the size of the segment, beyond which no entry may point
    /// @throws CorruptIndexException if the size or the last entry is invalid, as in a file that
    ///   Apache Kafka has preallocated and not trimmed
    public void open(long sizeBytes, int segmentBytes) throws IOException {
        adopt(entriesIn(sizeBytes));
        Found found = entry(count() - 1);
        if (found == null) {
            lastOffset = baseOffset;
            return;
        }
        Entry last = toEntry(found);
        lastOffset = last.offset();
        int positionMin = count() > 1 ? 1 : 0;
        if (lastOffset < baseOffset
                || last.position() < positionMin
                || last.position() >= segmentBytes) {
            throw new CorruptIndexException(
                    file(),
                    "has the invalid last entry " + last + " for base offset " + baseOffset);
        }
    }

    /// Opens a durable file in the state in which it was closed, without reading it.
    ///
    /// @param lastIndexedOffset the offset of the last entry, or the base offset if the index is
    ///   empty
    public void resume(int entryCount, long lastIndexedOffset) {
        adopt(entryCount);
        forced();
        lastOffset = lastIndexedOffset;
    }

    /// Returns the offset of the last entry, or the base offset if the index is empty.
    public long lastOffset() {
        return lastOffset;
    }

    /// Whether `offset` can be represented relative to the base offset.
    public boolean canAppend(long offset) {
        long relative = offset - baseOffset;
        return relative >= 0 && relative <= Integer.MAX_VALUE;
    }

    /// Appends an entry. An offset that is not greater than the last one is ignored.
    ///
    /// @param offset an offset that satisfies [#canAppend]
    /// @param position the byte position of the batch
    public void append(long offset, int position) {
        if (count() == 0 || offset > lastOffset) {
            add(((offset - baseOffset) << 32) | position, 0);
            lastOffset = offset;
        }
    }

    /// Returns the last entry at or below `offset`, or the base offset at position 0 if no entry
    /// qualifies.
    public Entry floor(long offset) throws IOException {
        Found found = floor(Math.min(offset - baseOffset, Integer.MAX_VALUE), BY_OFFSET);
        return found == null ? new Entry(baseOffset, 0) : toEntry(found);
    }

    /// Finds the first entry whose position is at least `position`. Its offset is an upper bound
    /// for a read that ends at `position`.
    ///
    /// @return the offset of that entry, or -1 if there is no such entry
    public long offsetAtOrAfterPosition(int position) throws IOException {
        Found below = floor((long) position - 1, (bytes, at) -> bytes.getInt(at + Integer.BYTES));
        Found next = entry(below == null ? 0 : below.number() + 1);
        return next == null ? -1 : toEntry(next).offset();
    }

    /// Removes the entries at or above `offset`.
    public void truncateTo(long offset) throws IOException {
        Found below = floor(offset - 1 - baseOffset, BY_OFFSET);
        truncate(below == null ? 0 : below.number() + 1);
        Found last = entry(count() - 1);
        lastOffset = last == null ? baseOffset : toEntry(last).offset();
        loadTail();
    }

    /// Removes all entries.
    public void clear() {
        truncate(0);
        lastOffset = baseOffset;
    }

    private Entry toEntry(Found found) {
        return new Entry(
                baseOffset + found.bytes().getInt(found.at()),
                found.bytes().getInt(found.at() + Integer.BYTES));
    }
}
