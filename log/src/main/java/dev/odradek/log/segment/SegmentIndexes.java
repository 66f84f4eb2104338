package dev.odradek.log.segment;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The three indexes of a segment, which are opened, written and synced together.
public final class SegmentIndexes {
    private final SegmentPaths paths;
    final OffsetIndex offsets;
    final TimeIndex times;
    final TransactionIndex transactions;

    SegmentIndexes(SegmentPaths paths) {
        var handles = paths.handles();
        long baseOffset = paths.baseOffset();
        this.paths = paths;
        this.offsets = new OffsetIndex(handles, () -> paths.index(Kind.OFFSET_INDEX), baseOffset);
        this.times = new TimeIndex(handles, () -> paths.index(Kind.TIME_INDEX), baseOffset);
        this.transactions =
                new TransactionIndex(handles, () -> paths.index(Kind.TRANSACTION_INDEX));
    }

    /// Opens the existing files after a sanity check.
    void open(int segmentBytes) throws IOException {
        Disk disk = paths.handles().disk();
        try {
            offsets.open(disk.sizeBytes(offsets.file()), segmentBytes);
        } catch (CorruptIndexException | NoSuchFileException e) {
            // The time index may be the last evidence that the segment was shortened.
            openTimesIfValid(disk);
            throw e;
        }
        times.open(disk.sizeBytes(times.file()));
        Path aborted = transactions.file();
        transactions.open(disk.exists(aborted) ? disk.sizeBytes(aborted) : 0, paths.baseOffset());
    }

    private void openTimesIfValid(Disk disk) throws IOException {
        try {
            times.open(disk.sizeBytes(times.file()));
        } catch (CorruptIndexException | NoSuchFileException _) {
            // Both indexes are rebuilt.
        }
    }

    /// Restores the indexes from `summary`, without opening the files.
    ///
    /// @return false if the file sizes do not match the summary
    boolean resume(SegmentSummary summary) throws IOException {
        Disk disk = paths.handles().disk();
        long offsetBytes = (long) summary.offsetEntries() * OffsetIndex.ENTRY_BYTES;
        long timeBytes = (long) summary.timeEntries() * TimeIndex.ENTRY_BYTES;
        long abortedBytes = (long) summary.abortedTransactions() * TransactionIndex.ENTRY_BYTES;
        if (disk.sizeBytes(offsets.file()) != offsetBytes
                || disk.sizeBytes(times.file()) != timeBytes
                || (abortedBytes > 0 && disk.sizeBytes(transactions.file()) != abortedBytes)) {
            return false;
        }
        offsets.resume(summary.offsetEntries(), summary.lastIndexedOffset());
        times.resume(
                summary.timeEntries(),
                new TimeIndex.Entry(summary.maxTimestampMs(), summary.maxTimestampOffset()));
        transactions.resume(summary.abortedTransactions());
        return true;
    }

    void clear() throws IOException {
        offsets.clear();
        times.clear();
        transactions.rewind();
    }

    /// Removes the entries at or above `offset`.
    void truncateTo(long offset) throws IOException {
        offsets.truncateTo(offset);
        times.truncateTo(offset);
        transactions.truncateTo(offset);
    }

    /// Writes full blocks of entries from the heap to the files, without syncing. Call this after
    /// indexing batches; it does nothing until a block is full.
    public void writeBlocks() throws IOException {
        offsets.writeBlock();
        times.writeBlock();
    }

    /// Makes the files hold exactly the entries, without syncing.
    public void write() throws IOException {
        offsets.write();
        times.write();
    }

    void seal() throws IOException {
        offsets.seal();
        times.seal();
    }

    /// Whether the files hold all entries.
    public boolean areInFiles() {
        return offsets.isInFile() && times.isInFile();
    }

    /// Returns the size of the entries of one index.
    public long entryBytes(Kind kind) {
        return switch (kind) {
            case OFFSET_INDEX -> (long) offsets.count() * OffsetIndex.ENTRY_BYTES;
            case TIME_INDEX -> (long) times.count() * TimeIndex.ENTRY_BYTES;
            case TRANSACTION_INDEX -> (long) transactions.count() * TransactionIndex.ENTRY_BYTES;
            case LOG, PRODUCER_SNAPSHOT ->
                    throw new IllegalArgumentException(kind + " is not an index");
        };
    }

    boolean areWritten() {
        return offsets.isWritten() && times.isWritten() && transactions.isWritten();
    }

    /// Makes the files durable. Cheap if they already are.
    public void force() throws IOException {
        offsets.force();
        times.force();
        transactions.force();
    }

    /// Syncs only the files that this process has changed. Use instead of [#force] for files that
    /// were durable when they were opened.
    public void forceWritten() throws IOException {
        offsets.forceWritten();
        times.forceWritten();
        transactions.forceWritten();
    }

    /// Records that the files are durable, because their file system was flushed.
    public void forced() {
        offsets.forced();
        times.forced();
        transactions.forced();
    }

    /// Returns the index files that exist.
    public List<Path> files() {
        return Stream.of(offsets.file(), times.file(), transactions.file())
                .filter(paths.handles().disk()::exists)
                .toList();
    }
}
