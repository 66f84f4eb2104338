package dev.odradek.log.segment;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.DiskFile;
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

/// One segment of a log: a [BatchFile] and its three indexes. Appends, finds and truncates batches;
/// [SegmentRecovery] restores it at startup.
///
/// Reads may run concurrently with one writer: they see bytes up to [#sizeBytes], which grows only
/// after the bytes are in the file. When a segment is removed from the log, [#retire] is called
/// before its files are renamed. A reader that still holds the segment then gets null from
/// [#leaseLog].
public final class Segment {
    private static final long UNKNOWN = Long.MIN_VALUE;

    // A value of `bytesSinceIndexEntry` that gives the next batch an entry at any index interval.
    private static final int ENTRY_DUE = -1;

    private final BatchFile file;
    private final SegmentIndexes indexes;
    private final long baseOffset;
    private final long rollJitterMs;

    private volatile int sizeBytes;
    private volatile boolean retired;
    private volatile SegmentDamage damage = SegmentDamage.NONE;
    private volatile @Nullable ReplayMark replayMark;
    private volatile long decidedOffset;
    // Whether `maxTimestamp` was read from an index file, which has no checksum.
    private volatile boolean isTimestampUnconfirmed;
    private volatile TimeIndex.Entry maxTimestamp;
    private volatile boolean hasUntimedBatch;
    // The size of the batches from before startup that have not been searched for one.
    private volatile int unsearchedBytes;
    private volatile long createdMs;
    private long firstTimestamp = UNKNOWN;
    private int bytesSinceIndexEntry;
    private volatile boolean wasZeroCopied;
    // Whether a socket may still refer to truncated bytes in the last page of the file.
    private boolean isTailInFlight;

    /// Creates the segment object without touching any file. The caller must then call
    /// [BatchFile#create] or [BatchFile#createLater], or restore the segment with
    /// [SegmentRecovery].
    ///
    /// @param rollJitterMs how much earlier than `segment.ms` this segment rolls
    /// @param nowMs wall-clock time
    public Segment(
            HandleCache handles, Path directory, long baseOffset, long rollJitterMs, long nowMs) {
        this(handles, directory, baseOffset, rollJitterMs, nowMs, Suffix.NONE);
    }

    /// Returns a segment for the cleaner's output. Its files have the suffix `.cleaned` until
    /// [BatchFile#changeSuffix].
    ///
    /// @param nowMs wall-clock time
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

    /// Resets the segment to its current indexes and the first `validBytes` of the file.
    void reset(int validBytes) {
        maxTimestamp = indexes.times.last();
        sizeBytes = validBytes;
        isTimestampUnconfirmed = validBytes > 0;
        hasUntimedBatch = false;
        unsearchedBytes = validBytes;
        bytesSinceIndexEntry = 0;
        firstTimestamp = UNKNOWN;
    }

    /// Extends the segment over damaged bytes. The next batch gets an index entry, without which no
    /// search could reach it.
    void extendTo(int position) {
        sizeBytes = position;
        bytesSinceIndexEntry = ENTRY_DUE;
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

    /// Whether a `.log` file of this size is the placeholder that recovery creates for a lost
    /// segment. Its single byte is an incomplete batch, so reads fail instead of skipping the gap.
    public static boolean isPlaceholder(long sizeBytes) {
        return sizeBytes == 1;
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

    /// Returns the largest timestamp and the last offset of the batch that has it. The timestamp is
    /// -1 if no record has one.
    public TimeIndex.Entry maxTimestamp() {
        return maxTimestamp;
    }

    /// Returns the time of the newest record. A batch without timestamps counts as written at the
    /// modification time of the file. One from before startup needs [#findUntimedBatch] first.
    public long largestTimestampMs() throws IOException {
        long timestamp = maxTimestamp.timestampMs();
        return timestamp < 0 || hasUntimedBatch ? Math.max(timestamp, lastModifiedMs()) : timestamp;
    }

    /// Makes sure that [#largestTimestampMs] is at most `cutoffMs` only if no batch without
    /// timestamps may be newer. No index records such batches, so this reads all batch headers,
    /// once, if the timestamps are old and the file is not. May run during an append.
    public void findUntimedBatch(long cutoffMs) throws IOException {
        int until = Math.min(unsearchedBytes, sizeBytes);
        if (until == 0 || largestTimestampMs() > cutoffMs || lastModifiedMs() <= cutoffMs) {
            return;
        }
        FileLease lease = file.lease();
        try {
            if (BatchSearch.hasUntimedBatch(this, lease, until)) {
                hasUntimedBatch = true;
            }
        } catch (DamagedSegmentException e) {
            e.report();
        } finally {
            lease.release();
        }
        unsearchedBytes = 0;
    }

    /// Corrects a largest timestamp that is too low because the time index is damaged. Reads the
    /// batch headers after the last entry of that index, once. Must not run during an append.
    public void confirmLargestTimestamp() throws IOException {
        if (!isTimestampUnconfirmed) {
            return;
        }
        FileLease lease = file.lease();
        try {
            maxTimestamp = BatchSearch.maxTimestamp(this, lease);
        } catch (DamagedSegmentException e) {
            e.report();
        } finally {
            lease.release();
        }
        isTimestampUnconfirmed = false;
    }

    /// Notes that a socket is about to refer to pages of the file, until its peer has read them. A
    /// truncation detaches the later pages, but only zeroes the rest of the last one. An append
    /// there would put other batches into a response in flight, so it goes to a copy of the file,
    /// or to a new segment.
    public void onZeroCopy() {
        if (!wasZeroCopied) {
            wasZeroCopied = true;
        }
    }

    /// Whether an append must go to a new segment. Source: Kafka 4.3.1 LogSegment.shouldRoll.
    ///
    /// @param addedBytes the size of the append
    /// @param addedTimestampMs the largest timestamp of the append
    /// @param addedLastOffset the last offset of the append
    public boolean mustRoll(
            SegmentConfig config,
            int addedBytes,
            long addedTimestampMs,
            long addedLastOffset,
            long nowMs)
            throws IOException {
        return sizeBytes > config.segmentBytes() - addedBytes
                || isTailInFlight
                || (sizeBytes > 0
                        && waitedMs(addedTimestampMs, nowMs) > config.segmentMs() - rollJitterMs)
                || indexes.offsets.count() >= config.indexBytes() / OffsetIndex.ENTRY_BYTES
                || indexes.times.count() >= config.indexBytes() / TimeIndex.ENTRY_BYTES - 1
                || !indexes.offsets.canAppend(addedLastOffset);
    }

    private long waitedMs(long timestampMs, long nowMs) throws IOException {
        long first = firstTimestampMs();
        if (first < 0) {
            return nowMs - createdMs;
        }
        // Unlike in Kafka, appends without timestamps do not keep the segment open indefinitely.
        return (timestampMs < 0 ? nowMs : timestampMs) - first;
    }

    /// Returns the largest timestamp of the first batch in epoch ms, -1 if that batch has no
    /// timestamp, or a lower value if the segment is empty.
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

    /// Truncates any bytes that a failed [#write] has left after the last batch, without syncing.
    ///
    /// @return the number of bytes removed
    public long truncateTornTail() throws IOException {
        indexes.transactions.releaseReserved();
        return file.isCreated() ? file.truncate(sizeBytes) : 0;
    }

    /// Publishes the batch written at [#sizeBytes], and adds index entries if they are due. Call
    /// [SegmentIndexes#writeBlocks] afterwards.
    public void indexed(RecordBatchView batch, int indexIntervalBytes) {
        long timestamp = batch.maxTimestamp();
        long lastOffset = batch.lastOffset();
        if (firstTimestamp == UNKNOWN && sizeBytes == 0) {
            firstTimestamp = timestamp;
        }
        if (timestamp > maxTimestamp.timestampMs()) {
            maxTimestamp = new TimeIndex.Entry(timestamp, lastOffset);
        }
        if (BatchSearch.isUntimed(batch)) {
            hasUntimedBatch = true;
        }
        if (bytesSinceIndexEntry > indexIntervalBytes || bytesSinceIndexEntry == ENTRY_DUE) {
            indexes.offsets.append(lastOffset, sizeBytes);
            indexes.times.append(maxTimestamp);
            bytesSinceIndexEntry = 0;
        }
        int bytes = batch.sizeBytes();
        bytesSinceIndexEntry += bytes;
        sizeBytes += bytes;
    }

    /// Leases the file for reading.
    ///
    /// @return null if the segment was removed from the log
    public @Nullable FileLease leaseLog() throws IOException {
        if (retired) {
            return null;
        }
        FileLease lease = file.lease();
        if (retired) {
            // The segment was removed meanwhile, so its file name may now belong to another file.
            lease.release();
            return null;
        }
        return lease;
    }

    /// Finds the first batch that ends at or after `offset`.
    ///
    /// @param lease a lease from [#leaseLog]
    /// @param until the byte position at which the search ends
    /// @return null if there is no such batch before `until`
    /// @throws DamagedSegmentException if the search meets an invalid header
    public @Nullable BatchPosition find(FileLease lease, long offset, int until)
            throws IOException {
        return BatchSearch.find(this, lease, offset, until, /* mayBeEnd= */ false);
    }

    /// Finds the last batch that is completely within a range of the file.
    ///
    /// @param from the position of a batch
    /// @return null if the first batch is incomplete or has an invalid header
    public @Nullable BatchPosition findLast(FileLease lease, int from, int until)
            throws IOException {
        return BatchSearch.findLast(this, lease, from, until);
    }

    /// Verifies the headers of the batches that start within `bytes` after the position `from`.
    ///
    /// @param endOffset the base offset of the next segment, or the log end offset
    /// @return `bytes`, or the size of the batches before the first invalid one
    /// @throws DamagedSegmentException if the very first batch is invalid
    public int verifyHeaders(FileLease lease, int from, int bytes, long endOffset)
            throws IOException {
        return BatchSearch.verifyHeaders(this, lease, from, bytes, endOffset);
    }

    /// Checks that a closed segment has no known damage, and was not shortened.
    ///
    /// @param endOffset the base offset of the next segment
    public void checkEnd(long endOffset) throws IOException {
        if (isDamaged()) {
            throw DamagedSegmentException.known(this, damage);
        }
        FileLease lease = file.lease();
        try {
            find(lease, endOffset - 1, sizeBytes);
        } finally {
            lease.release();
        }
    }

    /// Checks that the batch at `position` ends before `endOffset`, where this segment ends.
    public void checkBelow(int position, long lastOffset, long endOffset)
            throws DamagedSegmentException {
        if (lastOffset >= endOffset) {
            throw new DamagedSegmentException(
                    this,
                    position,
                    "offset " + lastOffset + " in a segment that ends before " + endOffset);
        }
    }

    /// Whether the last entry of an index is in `[fromOffset, untilOffset)`. If the file has no
    /// batch in that range, it was shortened: compaction and truncation also rewrite the indexes.
    public boolean hasIndexed(long fromOffset, long untilOffset) {
        long byOffset = indexes.offsets.count() == 0 ? -1 : indexes.offsets.lastOffset();
        TimeIndex.Entry time = indexes.times.last();
        long byTime = time.timestampMs() <= 0 ? -1 : time.offset();
        // An index that Kafka has preallocated ends in zeros, which stand for the base offset.
        return (byOffset > baseOffset && byOffset >= fromOffset && byOffset < untilOffset)
                || (byTime >= fromOffset && byTime < untilOffset);
    }

    /// Returns the offset after the last batch, by scanning from the last index entry, or the base
    /// offset if the segment is empty.
    ///
    /// @throws CorruptIndexException if the scan does not end at the end of the file
    public long readNextOffset() throws IOException {
        return sizeBytes == 0 ? baseOffset : BatchSearch.nextOffset(this);
    }

    /// Returns the size that the segment has without the batches that end at or after `offset`.
    ///
    /// @throws DamagedSegmentException if damage may affect a batch below `offset`
    public int truncationPosition(long offset) throws IOException {
        FileLease lease = file.lease();
        try {
            return BatchSearch.truncationPosition(this, lease, offset);
        } finally {
            lease.release();
        }
    }

    /// Returns the offset after the valid batches at the start of the file, which it reads.
    public long intactEndOffset() throws IOException {
        FileLease lease = file.lease();
        try {
            return BatchSearch.intactEndOffset(this, lease);
        } finally {
            lease.release();
        }
    }

    /// Removes the batches that end at or after `offset`.
    ///
    /// @param position the [#truncationPosition] of `offset`
    public void truncateTo(long offset, int position, long nowMs) throws IOException {
        FileLease lease = file.lease();
        try {
            indexes.truncateTo(offset);
            if (position < sizeBytes) {
                sizeBytes = position;
                lease.file().truncate(position);
                damage = damage.before(position);
                isTailInFlight = wasZeroCopied && sizeBytes > 0 && !file.replaceIfSmall(sizeBytes);
            }
            if (sizeBytes == 0) {
                createdMs = nowMs;
                firstTimestamp = UNKNOWN;
                hasUntimedBatch = false;
            }
            bytesSinceIndexEntry = 0;
            maxTimestamp = BatchSearch.maxTimestamp(this, lease);
        } finally {
            lease.release();
        }
    }

    public BatchFileScan scan(FileLease lease, int from, int until, int chunkBytes) {
        return new BatchFileScan(this, lease.file(), from, until, chunkBytes);
    }

    /// Scans the segment from its start, through a file that the caller has opened itself.
    public BatchFileScan scan(DiskFile opened, int until) {
        return new BatchFileScan(this, opened, 0, until, BatchFileScan.SCAN_CHUNK_BYTES);
    }

    /// Makes the segment inactive: writes its indexes and releases their memory.
    public void seal() throws IOException {
        file.releaseReserve(sizeBytes);
        indexes.times.append(maxTimestamp);
        indexes.seal();
        file.paths().uncacheLog();
    }

    /// Writes the final state of the indexes before the log is closed.
    public void writeForClose() throws IOException {
        if (!file.isCreated()) {
            return;
        }
        file.releaseReserve(sizeBytes);
        indexes.times.append(maxTimestamp);
        indexes.write();
    }

    /// Whether [#writeForClose] has nothing to write and nothing remains to be synced.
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

    /// Returns the position of the first batch that ends at or after `offset`, or the segment size
    /// if there is no such batch. Returns the position of any damage that hides the batch.
    public long positionOf(long offset) throws IOException {
        FileLease lease = file.lease();
        try {
            BatchPosition first =
                    BatchSearch.find(this, lease, offset, sizeBytes, /* mayBeEnd= */ true);
            return first == null ? sizeBytes : first.position();
        } catch (DamagedSegmentException e) {
            return e.position();
        } finally {
            lease.release();
        }
    }

    /// Whether this process has found damage in the segment, or its [ReplayMark].
    public boolean isDamaged() {
        return !damage.isEmpty() || replayMark != null;
    }

    public @Nullable ReplayMark replayMark() {
        return replayMark;
    }

    /// Changes no file.
    public void replayMark(@Nullable ReplayMark mark) {
        replayMark = mark;
    }

    /// Returns an offset below which all transactions had ended before the damage that
    /// [ReplayMark#TRANSACTIONS] stands for. It is 0 until the damage is located.
    public long decidedOffset() {
        return decidedOffset;
    }

    public void decidedOffset(long offset) {
        decidedOffset = offset;
    }

    public SegmentDamage damage() {
        return damage;
    }

    /// Replaces the known damage with the result of an inspection.
    public synchronized void onInspected(SegmentDamage found) {
        damage = found;
    }

    /// Marks the segment as damaged until its next inspection.
    ///
    /// @return false if the segment was marked before
    public synchronized boolean suspect(String problem) {
        boolean isFirst = damage.isEmpty();
        damage = damage.suspected(problem);
        return isFirst;
    }

    /// Returns the position up to which a read from `offset` is free of known damage.
    ///
    /// @throws DamagedSegmentException if the offset itself is damaged
    public int intactUntil(long offset) throws DamagedSegmentException {
        SegmentDamage known = damage;
        DamagedRange next = known.isEmpty() ? null : known.from(offset);
        if (next != null && next.contains(Math.max(offset, baseOffset))) {
            throw DamagedSegmentException.known(this, next);
        }
        return next == null ? Integer.MAX_VALUE : next.fromPosition();
    }

    /// Like [#transactionIndex], for a reader that would expose aborted records if it were wrong.
    ///
    /// @param untilOffset the end of the read
    public TransactionIndex intactTransactionIndex(long untilOffset)
            throws DamagedSegmentException {
        SegmentDamage known = damage;
        if (known.indexes().containsKey(SegmentFiles.Kind.TRANSACTION_INDEX)
                || (replayMark == ReplayMark.TRANSACTIONS && untilOffset > decidedOffset)) {
            throw DamagedSegmentException.known(this, known);
        }
        return indexes.transactions;
    }

    /// Makes [#leaseLog] return null from now on.
    public void retire() {
        retired = true;
    }

    public boolean isRetired() {
        return retired;
    }

    /// Returns the modification time of the file in epoch ms, or the creation time of the segment
    /// if the file does not exist yet.
    public long lastModifiedMs() throws IOException {
        return file.isCreated() ? file.disk().lastModifiedMs(logFile()) : createdMs;
    }

    /// Adds the `.deleted` suffix to the files of a retired segment.
    public void markDeleted() throws IOException {
        Invariant.check(retired, "%s is in use", logFile());
        file.changeSuffix(Suffix.DELETED);
    }

    @Override
    public String toString() {
        return "Segment(" + logFile() + ", " + sizeBytes + " bytes)";
    }
}
