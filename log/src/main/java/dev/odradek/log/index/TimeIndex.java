package dev.odradek.log.index;

import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;

/// A sparse index from timestamp to the offset at which it was first reached.
///
/// ```
/// 0           8        12
/// | timestamp | offset |     largest timestamp so far, epoch ms, int64; last offset of the batch
///                            that has it, relative to the base offset, int32; timestamps increase
/// ```
///
/// The last entry of a sealed segment holds its largest timestamp. Source: Kafka 4.3.1 TimeIndex.
public final class TimeIndex extends BufferedIndex {
    public static final int ENTRY_BYTES = 12;

    /// @param timestampMs the largest timestamp up to `offset`, or -1 for none
    /// @param offset the absolute last offset of the batch with that timestamp
    public record Entry(long timestampMs, long offset) {}

    private static final Key BY_TIMESTAMP = ByteBuffer::getLong;

    private final long baseOffset;
    private volatile Entry last;

    public TimeIndex(HandleCache handles, Supplier<Path> file, long baseOffset) {
        super(handles, file);
        this.baseOffset = baseOffset;
        this.last = none();
    }

    @Override
    int entryBytes() {
        return ENTRY_BYTES;
    }

    /// Keeps no written entries on the heap, because lookups by timestamp run on worker threads,
    /// which may block on the file.
    @Override
    int retainedEntries() {
        return 0;
    }

    /// Opens the existing file after a sanity check of its first and last entries.
    ///
    /// @throws CorruptIndexException if the size or the last entry is invalid, as in a file that
    ///   Apache Kafka has preallocated and not trimmed
    public void open(long sizeBytes) throws IOException {
        adopt(entriesIn(sizeBytes));
        last = entryOrNone(count() - 1);
        Entry first = count() > 1 ? entryOrNone(0) : null;
        if (last.offset() < baseOffset
                || (first != null && last.timestampMs() <= first.timestampMs())) {
            throw new CorruptIndexException(
                    file(),
                    "has the invalid last entry "
                            + last
                            + " for first entry "
                            + (first == null ? last : first)
                            + " and base offset "
                            + baseOffset);
        }
    }

    /// Opens a durable file in the state in which it was closed, without reading it.
    ///
    /// @param lastEntry timestamp -1 at the base offset if the index is empty
    public void resume(int entryCount, Entry lastEntry) {
        adopt(entryCount);
        forced();
        last = lastEntry;
    }

    /// Returns the last entry, or timestamp -1 at the base offset if the index is empty.
    public Entry last() {
        return last;
    }

    /// Appends an entry if its timestamp is greater than all earlier ones.
    public void append(Entry entry) {
        Entry previous = last;
        if (entry.timestampMs() > previous.timestampMs() && entry.offset() >= previous.offset()) {
            add(entry.timestampMs(), (int) (entry.offset() - baseOffset));
            last = entry;
        }
    }

    /// Returns the last entry at or below `timestampMs`, or timestamp -1 at the base offset if no
    /// entry qualifies.
    public Entry floor(long timestampMs) throws IOException {
        Found found = floor(timestampMs, BY_TIMESTAMP);
        return found == null ? none() : toEntry(found);
    }

    /// Removes the entries at or above `offset`.
    public void truncateTo(long offset) throws IOException {
        Found below = floor(offset - 1 - baseOffset, (bytes, at) -> bytes.getInt(at + Long.BYTES));
        truncate(below == null ? 0 : below.number() + 1);
        last = entryOrNone(count() - 1);
    }

    /// Removes all entries.
    public void clear() {
        truncate(0);
        last = none();
    }

    private Entry none() {
        return new Entry(-1, baseOffset);
    }

    private Entry entryOrNone(int number) throws IOException {
        Found found = entry(number);
        return found == null ? none() : toEntry(found);
    }

    private Entry toEntry(Found found) {
        return new Entry(
                found.bytes().getLong(found.at()),
                baseOffset + found.bytes().getInt(found.at() + Long.BYTES));
    }
}
