package dev.odradek.log.index;

import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A file of sorted entries of one fixed size. It is read one block at a time, without a lock.
public abstract class IndexFile {
    /// The number of entries per read.
    static final int READ_ENTRIES = 128;

    /// The maximum number of reads whose position a search estimates from the keys it has seen.
    /// Further reads use binary search.
    private static final int EXTRAPOLATIONS = 4;

    /// The value by which a search orders entries.
    interface Key {
        /// @param entryAt index of the entry's first byte in `bytes`
        long of(ByteBuffer bytes, int entryAt);
    }

    /// @param bytes a buffer that contains the entry at index `at`
    /// @param number the zero-based number of the entry in the index
    record Found(ByteBuffer bytes, int at, int number) {}

    private final HandleCache handles;
    // The path is computed on demand, because a node has many segments and reads few of their
    // indexes.
    private final Supplier<Path> file;
    private volatile int entriesInFile;
    // Whether the file may hold changes that are not durable. Initially true, because an earlier
    // process may not have synced the file.
    private volatile boolean unforced = true;
    // Whether this process has made changes that are not yet durable.
    private volatile boolean changed;

    IndexFile(HandleCache handles, Supplier<Path> file) {
        this.handles = handles;
        this.file = file;
    }

    abstract int entryBytes();

    public final Path file() {
        return file.get();
    }

    final boolean exists() {
        return handles.disk().exists(file());
    }

    /// Returns the number of valid entries at the start of the file. Other bytes may follow them.
    final int entriesInFile() {
        return entriesInFile;
    }

    /// Sets the number of valid entries. Raise it after writing entries, and lower it before
    /// removing them.
    final void entriesInFile(int count) {
        entriesInFile = count;
    }

    /// Returns the number of entries in a file of the given size.
    final int entriesIn(long sizeBytes) throws CorruptIndexException {
        if (sizeBytes % entryBytes() != 0 || sizeBytes > Integer.MAX_VALUE) {
            throw new CorruptIndexException(
                    file(),
                    "has " + sizeBytes + " bytes, which is not a multiple of " + entryBytes());
        }
        return (int) (sizeBytes / entryBytes());
    }

    // --- Writing ---------------------------------------------------------------------------------

    /// Writes `entries` after the valid ones, without syncing. Creates the file if it is missing.
    final void writeAtEnd(ByteBuffer entries) throws IOException {
        FileLease lease = handles.lease(file());
        try {
            lease.file().write(entries, (long) entriesInFile * entryBytes());
        } finally {
            markChanged();
            lease.release();
        }
    }

    /// Removes the bytes after the valid entries, without syncing. Creates the file if it is
    /// missing.
    final void trim() throws IOException {
        FileLease lease = handles.lease(file());
        try {
            lease.file().truncate((long) entriesInFile * entryBytes());
        } finally {
            markChanged();
            lease.release();
        }
    }

    private void markChanged() {
        unforced = true;
        changed = true;
    }

    // --- Syncing ---------------------------------------------------------------------------------

    /// Makes the file durable. Does nothing if it already is.
    public void force() throws IOException {
        if (!unforced) {
            return;
        }
        // Clear the flags first, so that a concurrent write is not missed.
        forced();
        boolean forced = false;
        try {
            FileLease lease = handles.leaseExisting(file());
            try {
                lease.file().force(true);
                forced = true;
            } finally {
                lease.release();
            }
        } finally {
            if (!forced) {
                markChanged();
            }
        }
    }

    /// Syncs the file only if this process has changed it. Use instead of [#force] for a file that
    /// was durable when it was opened.
    public final void forceWritten() throws IOException {
        if (changed) {
            force();
        }
    }

    /// Whether the file holds exactly the entries, and this process has synced its changes.
    public boolean isWritten() {
        return !changed;
    }

    /// Records that the file is durable, because its file system was flushed.
    public final void forced() {
        unforced = false;
        changed = false;
    }

    /// Records that another process may have changed the file without syncing it.
    final void mayBeUnforced() {
        unforced = true;
    }

    final boolean isUnforced() {
        return unforced;
    }

    // --- Reading ---------------------------------------------------------------------------------

    /// Reads `count` entries starting at number `first`, or fewer after a concurrent truncation.
    ///
    /// @return a buffer of whole entries, from index 0 to the limit
    final ByteBuffer read(int first, int count) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(count * entryBytes());
        long position = (long) first * entryBytes();
        FileLease lease = handles.leaseExisting(file());
        try {
            int bytes = lease.file().read(block, position);
            if (block.hasRemaining() && first + count <= entriesInFile) {
                throw new CorruptIndexException(
                        file(), "ends unexpectedly at byte " + (position + bytes));
            }
            return block.flip().limit(bytes - bytes % entryBytes());
        } finally {
            lease.release();
        }
    }

    /// Searches the first `count` entries of the file for the last entry whose key is at most
    /// `target`. The search starts at the end, because most readers are near the end of the log.
    /// Keys tend to increase evenly, so the keys in each block predict which block to read next,
    /// and two or three reads usually suffice.
    ///
    /// @return null if all keys are greater
    final @Nullable Found floorInFile(int count, long target, Key key) throws IOException {
        Found floor = null;
        int low = 0;
        int high = count;
        double guess = high;
        for (int reads = 0; low < high; reads++) {
            int lastStart = Math.max(low, high - READ_ENTRIES);
            int first = (int) Math.clamp(guess - READ_ENTRIES / 2.0, low, lastStart);
            ByteBuffer block = read(first, Math.min(READ_ENTRIES, high - first));
            int entries = block.limit() / entryBytes();
            Found found = floorIn(block, entries, first, target, key);
            if (found == null) {
                high = first;
            } else if (found.number() < first + entries - 1) {
                return found;
            } else {
                floor = found;
                low = first + entries;
            }
            guess = (low + high) >>> 1;
            if (reads < EXTRAPOLATIONS && entries > 1) {
                double firstKey = (double) key.of(block, 0);
                double span = (double) key.of(block, (entries - 1) * entryBytes()) - firstKey;
                if (span > 0) {
                    guess = first + ((double) target - firstKey) / span * (entries - 1);
                }
            }
        }
        return floor;
    }

    /// Like [#floorInFile], but searches the first `count` entries of `bytes`.
    ///
    /// @param first the number of the entry at index 0
    final @Nullable Found floorIn(ByteBuffer bytes, int count, int first, long target, Key key) {
        int entryBytes = entryBytes();
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.of(bytes, middle * entryBytes) <= target) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? null : new Found(bytes, (low - 1) * entryBytes, first + low - 1);
    }
}
