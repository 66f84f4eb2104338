package dev.odradek.log.segment;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A range of the log: a [BatchFile] and its three indexes. Appends, finds and truncates batches;
/// [SegmentRecovery] restores it at startup.
///
/// Reads may run beside one writer: they see bytes up to [#sizeBytes], which grows only after the
/// bytes are in the file. A segment that is removed from the log is [#retire]d before its files
/// move; a reader that still holds it finds out from [#leaseLog].
public final class Segment {
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final BatchFile file;
    private final SegmentIndexes indexes;
    private final long baseOffset;
    private final long rollJitterMs;

    private volatile int sizeBytes;
    private volatile boolean retired;
    private volatile TimeIndex.Entry maxTimestamp;
    private volatile long createdMs;
    private long firstTimestamp = UNKNOWN;
    private int bytesSinceIndexEntry;

    /// Creates the object only: [BatchFile#create], [BatchFile#createLater] or [SegmentRecovery]
    /// must follow.
    ///
    /// @param rollJitterMs how much earlier than `segment.ms` this one rolls
    /// @param nowMs wall clock
    public Segment(
            HandleCache handles, Path directory, long baseOffset, long rollJitterMs, long nowMs) {
        this(handles, directory, baseOffset, rollJitterMs, nowMs, Suffix.NONE);
    }

    /// A segment that the cleaner builds to replace others. Its files have the suffix `.cleaned`
    /// until [BatchFile#changeSuffix].
    ///
    /// @param nowMs wall clock
    public static Segment cleaned(
            HandleCache handles, Path directory, long baseOffset, long nowMs) {
        return new Segment(handles, directory, baseOffset, 0, nowMs, Suffix.CLEANED);
    }

    private Segment(
            HandleCache handles,
            Path directory,
            long baseOffset,
            long rollJitterMs,
            long nowMs,
            Suffix suffix) {
        var paths = new SegmentPaths(handles, directory, baseOffset, suffix);
        this.file = new BatchFile(paths);
        this.indexes = new SegmentIndexes(paths);
        this.baseOffset = baseOffset;
        this.rollJitterMs = rollJitterMs;
        this.createdMs = nowMs;
        this.maxTimestamp = indexes.times.last();
    }

    /// Adopts the indexes as they are, and the first `validBytes` of the file.
    void reset(int validBytes) {
        maxTimestamp = indexes.times.last();
        sizeBytes = validBytes;
        bytesSinceIndexEntry = 0;
        firstTimestamp = UNKNOWN;
    }

    public BatchFile file() {
        return file;
    }

    public long baseOffset() {
        return baseOffset;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public Path logFile() {
        return file.paths().log();
    }

    public SegmentIndexes indexes() {
        return indexes;
    }

    public OffsetIndex offsetIndex() {
        return indexes.offsets;
    }

    public TimeIndex timeIndex() {
        return indexes.times;
    }

    public TransactionIndex transactionIndex() {
        return indexes.transactions;
    }

    /// Greatest timestamp and the last offset of the batch that has it; -1 when there is none.
    public TimeIndex.Entry maxTimestamp() {
        return maxTimestamp;
    }

    /// Greatest timestamp; when no record has one, when the file was last written.
    public long largestTimestampMs() throws IOException {
        long timestamp = maxTimestamp.timestampMs();
        return timestamp >= 0 ? timestamp : lastModifiedMs();
    }

    /// Whether an append must go to a new segment. Source: Kafka 4.3.1 LogSegment.shouldRoll.
    ///
    /// @param addedBytes what is to be appended
    /// @param addedTimestampMs its greatest timestamp
    /// @param addedLastOffset its last offset
    public boolean mustRoll(
            SegmentConfig config,
            int addedBytes,
            long addedTimestampMs,
            long addedLastOffset,
            long nowMs)
            throws IOException {
        return sizeBytes > config.segmentBytes() - addedBytes
                || (sizeBytes > 0
                        && waitedMs(addedTimestampMs, nowMs) > config.segmentMs() - rollJitterMs)
                || indexes.offsets.count() >= config.indexBytes() / OffsetIndex.ENTRY_BYTES
                || indexes.times.count() >= config.indexBytes() / TimeIndex.ENTRY_BYTES - 1
                || !indexes.offsets.canAppend(addedLastOffset);
    }

    private long waitedMs(long timestampMs, long nowMs) throws IOException {
        long first = firstTimestampMs();
        return first >= 0 ? timestampMs - first : nowMs - createdMs;
    }

    /// Greatest timestamp of the first batch, epoch ms; -1 when it has none, less when there is no
    /// batch.
    public long firstTimestampMs() throws IOException {
        if (firstTimestamp == UNKNOWN && sizeBytes > 0) {
            FileLease lease = file.lease();
            try (var scan = scan(lease, 0, sizeBytes, BatchFileScan.LOOKUP_CHUNK_BYTES)) {
                firstTimestamp =
                        scan.next() ? scan.batch().maxTimestamp() : BatchLayout.NO_TIMESTAMP;
            } finally {
                lease.release();
            }
        }
        return firstTimestamp;
    }

    /// Writes whole batches after the last one. They become visible only when [#indexed] is called
    /// for each, in order.
    public void write(ByteBuf records) throws IOException {
        file.prepareWrite();
        indexes.offsets.loadTail();
        file.write(records, sizeBytes);
    }

    /// Cuts off what a failed [#write] may have left after the last batch, without forcing it.
    ///
    /// @return bytes cut off
    public long cutTornTail() throws IOException {
        indexes.transactions.cutReserved();
        return file.isCreated() ? file.truncate(sizeBytes) : 0;
    }

    /// Counts the batch that lies at [#sizeBytes], and indexes it if it is due;
    /// [SegmentIndexes#writeBlocks] is to follow.
    public void indexed(RecordBatchView batch, int indexIntervalBytes) {
        long timestamp = batch.maxTimestamp();
        long lastOffset = batch.lastOffset();
        if (firstTimestamp == UNKNOWN && sizeBytes == 0) {
            firstTimestamp = timestamp;
        }
        if (timestamp > maxTimestamp.timestampMs()) {
            maxTimestamp = new TimeIndex.Entry(timestamp, lastOffset);
        }
        if (bytesSinceIndexEntry > indexIntervalBytes) {
            indexes.offsets.append(lastOffset, sizeBytes);
            indexes.times.append(maxTimestamp);
            bytesSinceIndexEntry = 0;
        }
        int bytes = batch.sizeBytes();
        bytesSinceIndexEntry += bytes;
        sizeBytes += bytes;
    }

    /// A lease of the file, for reading.
    ///
    /// @return null when the segment was taken out of the log
    public @Nullable FileLease leaseLog() throws IOException {
        if (retired) {
            return null;
        }
        FileLease lease = file.lease();
        if (retired) {
            // The name may belong to another file by now.
            lease.release();
            return null;
        }
        return lease;
    }

    /// Finds the first batch that reaches up to `offset` or beyond.
    ///
    /// @param lease from [#leaseLog]
    /// @param until byte position to look up to
    /// @return null when there is none before `until`
    public @Nullable BatchPosition find(FileLease lease, long offset, int until)
            throws IOException {
        return BatchSearch.find(this, lease, offset, until);
    }

    /// The offset after the last batch, by a walk from the last index entry; the base offset when
    /// there is no batch.
    ///
    /// @throws CorruptIndexException when the walk does not end where the file does
    public long readNextOffset() throws IOException {
        return sizeBytes == 0 ? baseOffset : BatchSearch.nextOffset(this);
    }

    /// Drops the batches that reach `offset` or beyond.
    ///
    /// @return bytes cut off
    public int truncateTo(long offset, long nowMs) throws IOException {
        FileLease lease = file.lease();
        int cut;
        try {
            BatchPosition first = find(lease, offset, sizeBytes);
            indexes.truncateTo(offset);
            if (first == null) {
                cut = 0;
            } else {
                cut = sizeBytes - first.position();
                sizeBytes = first.position();
                lease.file().truncate(first.position());
            }
            if (sizeBytes == 0) {
                createdMs = nowMs;
                firstTimestamp = UNKNOWN;
            }
            bytesSinceIndexEntry = 0;
            maxTimestamp = BatchSearch.maxTimestamp(this, lease);
        } finally {
            lease.release();
        }
        return cut;
    }

    public BatchFileScan scan(FileLease lease, int from, int until, int chunkBytes) {
        return new BatchFileScan(lease.file(), from, until, chunkBytes);
    }

    /// Ends the segment's time as the active one: writes its indexes and releases their memory.
    public void seal() throws IOException {
        file.releaseReserve(sizeBytes);
        indexes.times.append(maxTimestamp);
        indexes.seal();
        file.paths().uncacheLog();
    }

    /// Writes the indexes as they must be when the log is closed.
    public void writeForClose() throws IOException {
        if (!file.isCreated()) {
            return;
        }
        file.releaseReserve(sizeBytes);
        indexes.times.append(maxTimestamp);
        indexes.write();
    }

    /// Whether [#writeForClose] has nothing to do, and nothing is to be forced after it.
    public boolean isWritten() {
        return !file.isCreated()
                || (maxTimestamp.timestampMs() <= indexes.times.last().timestampMs()
                        && indexes.areWritten());
    }

    /// Makes everything that was written durable.
    public void force() throws IOException {
        forceRecords();
        indexes.force();
    }

    /// Makes the batches and the length of their file durable.
    public void forceRecords() throws IOException {
        file.force();
    }

    /// Where the first batch that reaches up to `offset` or beyond begins; the segment's end when
    /// there is none.
    public long positionOf(long offset) throws IOException {
        FileLease lease = file.lease();
        try {
            BatchPosition first = find(lease, offset, sizeBytes);
            return first == null ? sizeBytes : first.position();
        } finally {
            lease.release();
        }
    }

    /// Makes [#leaseLog] return null from now on.
    public void retire() {
        retired = true;
    }

    public boolean isRetired() {
        return retired;
    }

    /// When the file was last written, epoch ms; when the segment came to be, if there is no file.
    public long lastModifiedMs() throws IOException {
        return file.isCreated() ? file.disk().lastModifiedMs(logFile()) : createdMs;
    }

    /// Renames the files of a retired segment to what waits for deletion.
    public void markDeleted() throws IOException {
        Invariant.check(retired, "%s is in use", logFile());
        file.changeSuffix(Suffix.DELETED);
    }

    @Override
    public String toString() {
        return "Segment(" + logFile() + ", " + sizeBytes + " bytes)";
    }
}
