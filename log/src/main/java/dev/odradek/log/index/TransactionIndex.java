package dev.odradek.log.index;

import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The aborted transactions whose markers are in the segment, in marker order. Few segments have
/// any, so the file is created with the first entry.
///
/// ```
/// 0         2             10             18            26                   34
/// | version | producer id | first offset | last offset | last stable offset |    big-endian
/// ```
///
/// Source: Kafka 4.3.1 TransactionIndex, AbortedTxn.
public final class TransactionIndex extends IndexFile {
    public static final int ENTRY_BYTES = 34;
    private static final short VERSION = 0;

    private static final int LAST_OFFSET_AT = 18;
    private static final Key BY_LAST_OFFSET = (bytes, at) -> bytes.getLong(at + LAST_OFFSET_AT);

    // An upper bound on the marker offsets, so that a read at the end of the log does not need the
    // file.
    private volatile long lastOffsetMax = Long.MAX_VALUE;

    public TransactionIndex(HandleCache handles, Supplier<Path> file) {
        super(handles, file);
        forced();
    }

    @Override
    int entryBytes() {
        return ENTRY_BYTES;
    }

    /// Opens and validates the existing file.
    ///
    /// @param sizeBytes 0 if the file does not exist
    /// @param startOffset the lowest valid marker offset
    /// @throws CorruptIndexException if the file is incomplete or does not belong to this segment
    public void open(long sizeBytes, long startOffset) throws IOException {
        int count = entriesIn(sizeBytes);
        entriesInFile(count);
        mayBeUnforced();
        for (int first = 0; first < count; first += READ_ENTRIES) {
            ByteBuffer block = read(first, Math.min(READ_ENTRIES, count - first));
            for (int at = 0; at < block.limit(); at += ENTRY_BYTES) {
                AbortedTransaction entry = entryAt(block, at);
                if (block.getShort(at) != VERSION || entry.lastOffset() < startOffset) {
                    throw new CorruptIndexException(
                            file(),
                            "has the invalid entry " + entry + " for base offset " + startOffset);
                }
                lastOffsetMax = entry.lastOffset();
            }
        }
    }

    /// Opens a durable file in the state in which it was closed, without reading it.
    public void resume(int entryCount) {
        entriesInFile(entryCount);
    }

    /// Decodes a whole index in memory.
    ///
    /// @param startOffset the lowest valid marker offset
    /// @param endOffset the highest valid marker offset
    /// @return null if the content is incomplete or does not belong to a segment with these offsets
    public static @Nullable List<AbortedTransaction> parse(
            byte[] content, long startOffset, long endOffset) {
        if (content.length % ENTRY_BYTES != 0) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(content);
        var entries = new ArrayList<AbortedTransaction>(content.length / ENTRY_BYTES);
        long lastOffsetMin = startOffset;
        for (int at = 0; at < content.length; at += ENTRY_BYTES) {
            AbortedTransaction entry = entryAt(bytes, at);
            if (bytes.getShort(at) != VERSION
                    || entry.lastOffset() < Math.max(lastOffsetMin, entry.firstOffset())
                    || entry.lastOffset() > endOffset) {
                return null;
            }
            lastOffsetMin = entry.lastOffset();
            entries.add(entry);
        }
        return List.copyOf(entries);
    }

    public int count() {
        return entriesInFile();
    }

    /// Appends an entry directly to the file.
    public void append(AbortedTransaction aborted) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(ENTRY_BYTES);
        bytes.putShort(VERSION)
                .putLong(aborted.producerId())
                .putLong(aborted.firstOffset())
                .putLong(aborted.lastOffset())
                .putLong(aborted.lastStableOffset())
                .flip();
        writeAtEnd(bytes);
        lastOffsetMax = aborted.lastOffset();
        entriesInFile(count() + 1);
    }

    /// Reserves file space for upcoming entries, so that appending them cannot fail on a full disk.
    public void reserve(int entries) throws IOException {
        if (entries > 0) {
            writeAtEnd(ByteBuffer.allocate(entries * ENTRY_BYTES));
        }
    }

    /// Releases reserved space that was not used.
    public void releaseReserved() throws IOException {
        if (exists()) {
            trim();
        }
    }

    /// Collects the aborted transactions that overlap the offsets `[from, until)`.
    ///
    /// @param into receives the transactions
    /// @return true if the result is complete, so that later segments need not be searched
    public boolean collect(long from, long until, List<AbortedTransaction> into)
            throws IOException {
        int count = count();
        if (count == 0 || from > lastOffsetMax) {
            return false;
        }
        int start = count <= READ_ENTRIES ? 0 : countBelow(from, count);
        for (int first = start; first < count; first += READ_ENTRIES) {
            ByteBuffer block = read(first, Math.min(READ_ENTRIES, count - first));
            for (int at = 0; at < block.limit(); at += ENTRY_BYTES) {
                AbortedTransaction entry = entryAt(block, at);
                if (entry.lastOffset() >= from && entry.firstOffset() < until) {
                    into.add(entry);
                }
                if (entry.lastStableOffset() >= until) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns how many of the first `count` entries have their marker below `offset`.
    private int countBelow(long offset, int count) throws IOException {
        Found below = floorInFile(count, offset - 1, BY_LAST_OFFSET);
        return below == null ? 0 : below.number() + 1;
    }

    /// Removes the entries whose marker is at or above `offset`.
    public void truncateTo(long offset) throws IOException {
        if (count() > 0) {
            entriesInFile(countBelow(offset, count()));
            trim();
        }
    }

    /// Removes all entries. Their bytes stay in the file until they are overwritten, or until
    /// [#releaseReserved].
    public void rewind() {
        entriesInFile(0);
    }

    /// Returns all entries.
    public List<AbortedTransaction> entries() throws IOException {
        var entries = new ArrayList<AbortedTransaction>();
        collect(0, Long.MAX_VALUE, entries);
        return entries;
    }

    @Override
    public void force() throws IOException {
        if (isUnforced() && (count() > 0 || exists())) {
            super.force();
        }
    }

    /// Decodes the entry at index `entryAt`, or returns null if its version is unknown.
    public static @Nullable AbortedTransaction decode(ByteBuffer bytes, int entryAt) {
        return bytes.getShort(entryAt) == VERSION ? entryAt(bytes, entryAt) : null;
    }

    private static AbortedTransaction entryAt(ByteBuffer bytes, int entryAt) {
        int at = entryAt + Short.BYTES;
        long lastOffset = bytes.getLong(at + 16);
        // Followers of Kafka and of earlier releases store last stable offsets beyond the marker.
        // Such a value would end a search before it has found all aborted transactions.
        long lastStableOffset = Math.min(bytes.getLong(at + 24), lastOffset + 1);
        return new AbortedTransaction(
                bytes.getLong(at), bytes.getLong(at + 8), lastOffset, lastStableOffset);
    }
}
