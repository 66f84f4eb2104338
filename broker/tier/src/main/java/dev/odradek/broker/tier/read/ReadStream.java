package dev.odradek.broker.tier.read;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.tier.read.ScanPoint.Origin;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sequential pass through a partition's remote segments, shared by the readers whose offsets are
/// in its [BatchWindow]. Only its start needs an index.
///
/// ```
///   seek -> download ranges, several at once -> scan them, in order -> window -> responses
/// ```
///
/// This class only keeps the state. [ReadStreams] decides when a step may start, and [StreamTasks]
/// performs it.
@OwnedBy("the lock of ReadStreams")
final class ReadStream {
    static final long RETRY_INITIAL_MS = 100;
    static final long RETRY_MAX_MS = 5_000;

    /// The time after which a call to the store is abandoned and repeated. It doubles each time, so
    /// that a very slow store still completes a call.
    static final long STALL_INITIAL_MS = 30_000;

    /// The number of wrong index positions after which a seek scans the segment from its start.
    private static final int WRONG_SEEKS_MAX = 2;

    private final BatchWindow window;
    private final AbortSearches aborts = new AbortSearches();
    private final ArrayDeque<Download> downloads = new ArrayDeque<>();
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(RETRY_INITIAL_MS, RETRY_MAX_MS);
    private final ExponentialBackoff stalls =
            new ExponentialBackoff(STALL_INITIAL_MS, Long.MAX_VALUE);

    private RemoteLog log;
    private RemoteWait arrival = new RemoteWait();

    /// Null before a seek, and between segments.
    private @Nullable ScanPoint scanPoint;

    /// The downloaded bytes of the incomplete batch at the scan point.
    private List<ByteBuf> remainder = List.of();

    private int remainderBytes;
    private int alignmentBytes = 1;
    private int readBytesMax;
    private int wrongSeeks;
    private boolean isSeeking;
    private boolean isScanning;
    private boolean isAtEnd;
    private long readMs;
    private long progressMs;
    private long stallMs = stalls.onFailure();
    private long retryAtMs = Long.MIN_VALUE;

    /// Increases when the steps in flight are abandoned. Read by workers to skip such steps.
    private volatile int generation;

    /// The input of a [RangeScan].
    record ScanInput(ScanPoint from, long offset, List<ByteBuf> buffers) {}

    ReadStream(RemoteLog log, long offset) {
        this.log = log;
        this.window = new BatchWindow(offset);
    }

    RemoteLog log() {
        return log;
    }

    BatchWindow window() {
        return window;
    }

    AbortSearches aborts() {
        return aborts;
    }

    int generation() {
        return generation;
    }

    // --- Readers ---------------------------------------------------------------------------------

    void onRead(RemoteLog current, long offset, int bytesMax, long nowMs) {
        log = current;
        readMs = nowMs;
        isAtEnd = false;
        readBytesMax = Math.max(readBytesMax, bytesMax);
        window.advance(offset);
    }

    /// Whether what the stream has or will download for `offset` still belongs to the log.
    boolean isValid(RemoteLog current, long offset) {
        BatchRun run = window.runAt(offset);
        if (run != null) {
            return current.stillCounts(run.segment());
        }
        return scanPoint == null || current.stillCounts(scanPoint.segment());
    }

    /// Records that a reader has received the last remote batch, and will not come back.
    void onEndReached() {
        isAtEnd = true;
    }

    boolean isAtEnd() {
        return isAtEnd;
    }

    RemoteWait arrival() {
        return arrival;
    }

    /// Returns the error to report while the stream has not recovered from a failure.
    ErrorCode error() {
        return backoff.failures() > 0 ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE;
    }

    /// Returns the last time at which a reader wanted records.
    long wantedMs(long nowMs) {
        return arrival.isWatched() ? nowMs : readMs;
    }

    /// Returns the last time at which a reader wanted records, or new ones became available.
    long usedMs(long nowMs) {
        return Math.max(wantedMs(nowMs), progressMs);
    }

    ReadAhead readAhead(long shareBytes) {
        return ReadAhead.of(window.passedBytes(), shareBytes, readBytesMax);
    }

    private void wakeReaders() {
        RemoteWait signaled = arrival;
        arrival = new RemoteWait();
        signaled.signal();
    }

    // --- Starting steps --------------------------------------------------------------------------

    /// Whether a seek or a download is in flight.
    boolean isBusy() {
        return isSeeking || !downloads.isEmpty();
    }

    /// Whether a reader has nothing to read, and will not get anything unless a step is started.
    boolean needsStep(long nowMs) {
        return window.isDrained()
                && !isBusy()
                && nowMs >= retryAtMs
                && log.containing(window.nextOffset()) != null;
    }

    /// Begins a seek, for a stream that has no [#nextRange].
    ///
    /// @return whether the seek may use the offset index
    boolean beginSeek(long nowMs) {
        isSeeking = true;
        progressMs = nowMs;
        return wrongSeeks < WRONG_SEEKS_MAX;
    }

    /// Returns the next range to download ahead of the readers, or null if there is enough.
    @Nullable Download nextRangeAhead(ReadAhead plan, int alignmentBytesMax, long nowMs) {
        long bytes = window.aheadBytes() + remainderBytes;
        for (Download download : downloads) {
            bytes += download.sizeBytes();
        }
        if (isSeeking
                || nowMs < retryAtMs
                || downloads.size() >= ReadAhead.RANGES_MAX
                || bytes + plan.rangeBytes() > plan.windowBytes()) {
            return null;
        }
        Download next = nextRange(plan.rangeBytes(), alignmentBytesMax);
        return next != null && bytes + next.sizeBytes() <= plan.windowBytes() ? next : null;
    }

    /// Returns the range after the last one, or null if its position is unknown or it is not
    /// remote.
    @Nullable Download nextRange(int rangeBytes, int alignmentBytesMax) {
        int unit = alignmentBytes <= alignmentBytesMax ? alignmentBytes : 1;
        Download last = downloads.peekLast();
        if (last == null && scanPoint != null) {
            // Including the next header spares a request if that batch is large too.
            long missing = (long) scanPoint.sizeBytes() - remainderBytes + BatchLayout.HEADER_BYTES;
            int position = scanPoint.position() + remainderBytes;
            return range(scanPoint.segment(), position, missing, rangeBytes, unit);
        }
        if (last != null && last.endPosition() < last.segment().segment().sizeBytes()) {
            return range(last.segment(), last.endPosition(), 1, rangeBytes, unit);
        }
        // A new stream begins with a seek even at the start of a segment, to learn the alignment.
        if (last == null ? window.passedBytes() == 0 : !last.segment().isComplete()) {
            return null;
        }
        long offset = last == null ? window.nextOffset() : last.segment().lastOffset() + 1;
        CountedSegment next = log.containing(offset);
        // A segment that overlaps the previous one needs a seek.
        return next == null || next.startOffset() != offset || next.segment().sizeBytes() == 0
                ? null
                : range(next, 0, 1, rangeBytes, unit);
    }

    /// Returns a range of about `rangeBytes` and at least `bytesMin` that ends at a multiple of
    /// `unit`, or at the end of the segment.
    private static Download range(
            CountedSegment segment, int position, long bytesMin, int rangeBytes, int unit) {
        long end =
                Math.max(
                        ((long) position + rangeBytes) / unit * unit,
                        Math.ceilDiv(position + bytesMin, unit) * unit);
        int size = segment.segment().sizeBytes();
        int rest = size - position;
        return new Download(
                segment,
                position,
                (int) (rest <= rangeBytes ? rest : Math.min(end, size) - position));
    }

    void beginDownload(Download download, long nowMs) {
        if (!isBusy()) {
            progressMs = nowMs;
        }
        downloads.addLast(download);
    }

    /// Takes the first download for a scan, unless it has not arrived or another scan is running.
    @Nullable ScanInput beginScan() {
        Download first = downloads.peekFirst();
        if (isScanning || first == null || !first.hasPages()) {
            return null;
        }
        isScanning = true;
        var buffers = new ArrayList<>(remainder);
        buffers.addAll(first.takePages());
        remainder = List.of();
        ScanPoint from = scanPoint == null ? ScanPoint.at(first.segment(), 0) : scanPoint;
        return new ScanInput(from, window.nextOffset(), buffers);
    }

    // --- Results of steps ------------------------------------------------------------------------

    void onSeek(ScanPoint found, int segmentAlignmentBytes, long nowMs) {
        isSeeking = false;
        alignmentBytes = segmentAlignmentBytes;
        progressMs = nowMs;
        CountedSegment segment = found.segment();
        if (segment.segment().sizeBytes() > 0) {
            scanPoint = found;
        } else {
            window.add(List.of(), segment.lastOffset() + 1);
            wakeReaders();
        }
    }

    /// The alignment is also the best guess for the next segment, before the store has opened it.
    void onDownloaded(Download download, List<ByteBuf> pages, int segmentAlignmentBytes) {
        download.complete(pages);
        alignmentBytes = segmentAlignmentBytes;
    }

    /// Returns the failure of the first download. That of a later one must wait until the ranges
    /// before it have been scanned.
    @Nullable StoreException firstFailure() {
        return downloads.isEmpty() ? null : downloads.getFirst().failure();
    }

    /// Takes ownership of the result of a scan.
    ///
    /// @return whether the offset index pointed to a wrong position, which is not a failure of the
    ///   stream
    boolean onScanned(RangeScan.Result result, long nowMs) {
        isScanning = false;
        progressMs = nowMs;
        Download scanned = downloads.removeFirst();
        window.add(result.runs(), result.nextOffset());
        ScanPoint next = result.next();
        scanPoint = next;
        remainder = result.remainder();
        remainderBytes = next == null ? 0 : scanned.endPosition() - next.position();
        if (next == null && scanned.endPosition() < scanned.segment().segment().sizeBytes()) {
            // The rest of the segment does not belong to the log.
            abandonSteps();
        }
        if (!result.runs().isEmpty() || next == null) {
            backoff.onSuccess();
            wrongSeeks = 0;
            wakeReaders();
        }
        if (result.damage() == null || next == null || next.origin() != Origin.INDEX) {
            return false;
        }
        abandonSteps();
        scanPoint = null;
        wrongSeeks++;
        return true;
    }

    /// Abandons the steps in flight. The next read after a backoff repeats them.
    void onFailure(StoreException cause, long nowMs) {
        abandonSteps();
        if (cause.kind() == Kind.NOT_FOUND) {
            // The segment may have been replaced by another copy.
            scanPoint = null;
        }
        retryAtMs = nowMs + backoff.onFailure();
        wakeReaders();
    }

    /// Returns a failure if the steps in flight have made no progress for too long, otherwise null.
    @Nullable StoreException checkStall(long nowMs) {
        if (!isBusy() || nowMs - progressMs < stallMs) {
            return null;
        }
        var failure =
                new StoreException(
                        Kind.UNAVAILABLE,
                        "A download of %s did not complete within %d ms"
                                .formatted(log.partition(), stallMs));
        stallMs = stalls.onFailure();
        return failure;
    }

    // --- Memory ----------------------------------------------------------------------------------

    /// Returns the memory that the incomplete batch holds.
    long remainderFootprint() {
        return PagePool.footprint(remainder);
    }

    /// Frees the incomplete batch, which the next range then includes. No download may be in
    /// flight.
    void dropRemainder() {
        Slices.release(remainder);
        remainder = List.of();
        remainderBytes = 0;
    }

    private void abandonSteps() {
        generation = generation + 1;
        isSeeking = false;
        isScanning = false;
        downloads.forEach(download -> Slices.release(download.takePages()));
        downloads.clear();
        dropRemainder();
    }

    /// Frees all memory. Waiting readers are woken, and start another stream.
    void close() {
        abandonSteps();
        window.release();
        wakeReaders();
    }
}
