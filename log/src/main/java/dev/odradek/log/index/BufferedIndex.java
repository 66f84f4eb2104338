package dev.odradek.log.index;

import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An index whose newest entries are buffered on the heap and appended to the file in blocks.
///
/// ```
///  0                           tail.first   entriesInFile        count
///  |------------------ in the file ------------------|              |
///                                  |--------- on the heap ----------|
/// ```
///
/// Lookups need no lock, because they use an immutable [Tail], which every change replaces. An
/// append writes only past the bytes that the current tail exposes, and no other change modifies
/// the byte array in place.
public abstract class BufferedIndex extends IndexFile {
    /// The number of entries written together. With the default `index.interval.bytes`, they cover
    /// at least 256 KiB of the log.
    static final int WRITE_ENTRIES = 64;

    private static final byte[] NO_BYTES = {};
    private static final Tail EMPTY = new Tail(NO_BYTES, 0, 0);

    /// @param bytes big-endian entries from index 0, followed by spare capacity
    /// @param first the entry number of the first entry in `bytes`
    /// @param count the number of entries in the whole index
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Tail(byte[] bytes, int first, int count) {}

    private volatile Tail tail = EMPTY;
    // Whether the file exists and ends with its last valid entry. Only the writing thread uses this
    // field.
    private boolean isTrimmed;

    BufferedIndex(HandleCache handles, Supplier<Path> file) {
        super(handles, file);
    }

    /// Returns the number of written entries to keep on the heap, for readers at the end of the
    /// log.
    abstract int retainedEntries();

    public final int count() {
        return tail.count();
    }

    /// Trusts the existing file without reading it.
    final void adopt(int count) {
        entriesInFile(count);
        isTrimmed = true;
        startTailAt(count);
    }

    private void startTailAt(int count) {
        tail = count == 0 ? EMPTY : new Tail(NO_BYTES, count, count);
    }

    /// Loads the newest entries onto the heap, unless some are already there.
    public final void loadTail() throws IOException {
        Tail current = tail;
        int loaded = Math.min(current.count(), retainedEntries());
        if (loaded > 0 && current.first() == current.count()) {
            int first = current.count() - loaded;
            tail = new Tail(read(first, loaded).array(), first, current.count());
        }
    }

    // --- Writing ---------------------------------------------------------------------------------

    /// Adds an entry on the heap. Call [#writeBlock] afterwards.
    ///
    /// @param first8 the first 8 bytes of the entry
    /// @param rest the remaining 4 bytes of a 12-byte entry
    final void add(long first8, int rest) {
        Tail current = tail;
        int entryBytes = entryBytes();
        byte[] bytes = current.bytes();
        int at = (current.count() - current.first()) * entryBytes;
        if (at == bytes.length) {
            int usualMax = (retainedEntries() + WRITE_ENTRIES) * entryBytes;
            int doubled = Math.max(4 * entryBytes, 2 * at);
            bytes = Arrays.copyOf(bytes, at < usualMax ? Math.min(doubled, usualMax) : doubled);
        }
        ByteBuffer entry = ByteBuffer.wrap(bytes, at, entryBytes);
        entry.putLong(first8);
        if (entryBytes > Long.BYTES) {
            entry.putInt(rest);
        }
        tail = new Tail(bytes, current.first(), current.count() + 1);
    }

    /// Writes the buffered entries to the file, without syncing, if they fill a block. After a
    /// failure they remain on the heap.
    public final void writeBlock() throws IOException {
        if (count() - entriesInFile() >= WRITE_ENTRIES) {
            writeBuffered();
        }
    }

    private void writeBuffered() throws IOException {
        Tail current = tail;
        int from = (entriesInFile() - current.first()) * entryBytes();
        int until = (current.count() - current.first()) * entryBytes();
        if (from == until) {
            return;
        }
        boolean wasTrimmed = isTrimmed;
        isTrimmed = false;
        writeAtEnd(ByteBuffer.wrap(current.bytes(), from, until - from));
        isTrimmed = wasTrimmed;
        entriesInFile(current.count());
        int retained = Math.min(current.count() - current.first(), retainedEntries());
        byte[] bytes = Arrays.copyOfRange(current.bytes(), until - retained * entryBytes(), until);
        tail = new Tail(bytes, current.count() - retained, current.count());
    }

    /// Makes the file hold exactly the entries, without syncing. Creates the file if it is missing.
    public final void write() throws IOException {
        writeBuffered();
        if (!isTrimmed) {
            trim();
            isTrimmed = true;
        }
    }

    /// Writes the file and releases the heap buffer.
    public final void seal() throws IOException {
        write();
        startTailAt(count());
    }

    @Override
    public final boolean isWritten() {
        return super.isWritten() && isInFile();
    }

    /// Whether the file holds exactly the entries.
    public final boolean isInFile() {
        return isTrimmed && entriesInFile() == count();
    }

    /// Keeps the first `count` entries; the next [#write] trims the file.
    final void truncate(int count) {
        Tail current = tail;
        if (count <= current.first()) {
            startTailAt(count);
        } else if (count < current.count()) {
            byte[] bytes = Arrays.copyOf(current.bytes(), (count - current.first()) * entryBytes());
            tail = new Tail(bytes, current.first(), count);
        }
        entriesInFile(Math.min(count, entriesInFile()));
        isTrimmed = false;
    }

    // --- Reading ---------------------------------------------------------------------------------

    /// Finds the last entry whose key is at most `target`.
    ///
    /// @return null if all keys are greater
    final @Nullable Found floor(long target, Key key) throws IOException {
        Tail current = tail;
        int first = current.first();
        ByteBuffer bytes = ByteBuffer.wrap(current.bytes());
        Found found = floorIn(bytes, current.count() - first, first, target, key);
        return found != null ? found : floorInFile(first, target, key);
    }

    /// Returns the entry with the given number, or null if it does not exist.
    final @Nullable Found entry(int number) throws IOException {
        Tail current = tail;
        if (number < 0 || number >= current.count()) {
            return null;
        }
        if (number >= current.first()) {
            int at = (number - current.first()) * entryBytes();
            return new Found(ByteBuffer.wrap(current.bytes()), at, number);
        }
        ByteBuffer one = read(number, 1);
        return one.hasRemaining() ? new Found(one, 0, number) : null;
    }
}
