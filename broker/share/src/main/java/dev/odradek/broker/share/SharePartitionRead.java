package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.share.Admission.Progress;
import dev.odradek.broker.share.Admission.Turn;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work of one share fetch on one partition: takes the turn to read ([TurnQueue]), reads the
/// log, and acquires the records.
@OwnedBy("its fetch")
final class SharePartitionRead {
    private static final Logger log = LoggerFactory.getLogger(SharePartitionRead.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private final PartitionId partitionId;
    private final @Nullable SharePartition source;
    private ErrorCode error;
    private @Nullable Turn turn;
    private boolean isClosed;
    private boolean awaitsState;
    private boolean isSkipped;
    // A LogSlice or RemoteRecords.
    private @Nullable ReleasableRecords slice;
    // Set if the last read found that its records have not arrived from remote storage.
    private RemoteRead.@Nullable Waiting remote;
    private int availableBytes;
    private FetchedBatches batches = new FetchedBatches();
    private List<AcquiredRecords> acquired = List.of();

    /// @param source the share-partition, or null if it is unavailable for the reason in `error`
    SharePartitionRead(PartitionId partitionId, @Nullable SharePartition source, ErrorCode error) {
        this.partitionId = partitionId;
        this.source = source;
        this.error = error;
    }

    PartitionId shared() {
        return partitionId;
    }

    /// Whether the partition was open to this fetch on its last attempt to read: it had no error,
    /// its state was loaded, no other fetch was reading it, and its in-flight limit was not
    /// reached.
    boolean isOpen() {
        return !isClosed && error == ErrorCode.NONE;
    }

    /// Whether the last attempt to read must be repeated once the share coordinator or remote
    /// storage has responded.
    boolean isPending() {
        return error == ErrorCode.NONE && (awaitsState || remote != null);
    }

    /// Whether the state of the share-partition is loaded.
    boolean isReady() {
        return error == ErrorCode.NONE && source != null && source.isLoaded();
    }

    /// Returns the error that prevents reading, or NONE.
    ErrorCode error() {
        return error;
    }

    /// Whether there is an error that the client must act on, and that should be returned
    /// immediately.
    boolean hasFailed() {
        return error != ErrorCode.NONE && error != ErrorCode.OFFSET_NOT_AVAILABLE;
    }

    /// Returns the partition whose log is read, or null if there is nothing to read.
    @Nullable Partition partition() {
        return source == null ? null : source.partition();
    }

    /// Returns the signal of the download that the last read is waiting for, or null. It is
    /// returned only once, because the next pass of the fetch may end before it reads this
    /// partition.
    @Nullable RemoteWait takeArrival() {
        RemoteRead.Waiting waiting = remote;
        remote = null;
        return waiting == null ? null : waiting.arrival();
    }

    /// Returns the number of bytes read.
    int sizeBytes() {
        return slice == null ? 0 : slice.sizeBytes();
    }

    /// See [LogSlice#availableBytes]. Remote records are a backlog.
    int availableBytes() {
        return availableBytes;
    }

    /// Returns the number of records read, most of which can be acquired.
    long recordCount() {
        return batches.isEmpty() || turn == null
                ? 0
                : Math.max(0, batches.lastOffset() - turn.offset() + 1);
    }

    /// Returns the size of the batches that contain the acquired records.
    int acquiredBytes() {
        return acquired.isEmpty()
                ? 0
                : batches.endOfBytes(acquired.getLast().lastOffset())
                        - batches.startOfBytes(acquired.getFirst().firstOffset());
    }

    int acquiredCount() {
        long count = 0;
        for (AcquiredRecords each : acquired) {
            count += each.lastOffset() - each.firstOffset() + 1;
        }
        return (int) count;
    }

    /// Reads the log, if the reader has the turn or no other reader has it.
    ///
    /// @param atLeastOneBatch whether to read the first batch even if it exceeds `bytesMax`
    /// @throws dev.odradek.base.disk.NotResidentException if a non-blocking read needs the disk;
    ///   the call can then be repeated
    void read(ShareReader reader, AcquireLimits limits, int bytesMax, boolean atLeastOneBatch) {
        SharePartition shared = source;
        isSkipped = false;
        availableBytes = 0;
        remote = null;
        if (shared == null || error != ErrorCode.NONE) {
            return;
        }
        error = StateMessages.forFetches(shared.closeError());
        boolean again = true;
        for (int attempt = 0; attempt < 2 && again && error == ErrorCode.NONE; attempt++) {
            Admission admission = shared.turn(reader);
            awaitsState = Admission.NoTurn.NOT_READY.equals(admission);
            isClosed = awaitsState || Admission.NoTurn.CLOSED.equals(admission);
            turn = admission instanceof Turn given ? given : null;
            if (turn == null) {
                return;
            }
            try {
                again = !read(shared, turn, turn.offset(), limits, bytesMax, atLeastOneBatch);
            } catch (LogFailureException | IOException e) {
                if (shared.isLeader()) {
                    failures.error(
                            shared.partition().topicPartition(),
                            () ->
                                    "Failed to read %s for a share fetch: %s"
                                            .formatted(shared.partition().topicPartition(), e));
                }
                error = ErrorCode.KAFKA_STORAGE_ERROR;
            }
            if (!shared.isLeader()) {
                // The log may have been truncated or deleted during the read.
                error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
        }
        if (error != ErrorCode.NONE) {
            release();
        }
    }

    /// @return false if the fetch offset is out of range
    private boolean read(
            SharePartition shared,
            Turn turn,
            long offset,
            AcquireLimits limits,
            int bytesMax,
            boolean atLeastOneBatch)
            throws IOException {
        LogRead read =
                shared.partition()
                        .read(each -> each.read(offset, bytesMax, turn.bound(), atLeastOneBatch));
        switch (read) {
            case LogRead.OutOfRange range -> {
                shared.onLogStart(range.logStartOffset());
                return false;
            }
            case LogRead.Remote _ -> {
                RemoteReader reader = shared.partition().remote().reader();
                int limit = Math.min(bytesMax, reader.responseBytesMax());
                switch (reader.read(
                        shared.partition(), offset, limit, turn.bound(), atLeastOneBatch)) {
                    case RemoteRead.Found found -> {
                        slice = found.records();
                        availableBytes = LogSlice.BACKLOG_BYTES;
                        batches = scan(found, turn, limits);
                    }
                    case RemoteRead.Empty _ -> {}
                    case RemoteRead.Waiting waiting -> remote = waiting;
                    case RemoteRead.Local(long next) -> {
                        return read(shared, turn, next, limits, bytesMax, atLeastOneBatch);
                    }
                }
            }
            case LogSlice found when found.isEmpty() -> {
                availableBytes = found.availableBytes();
                found.release();
            }
            case LogSlice found -> {
                availableBytes = found.availableBytes();
                boolean isKept = false;
                try {
                    batches = scan(found, turn, limits);
                    slice = found;
                    isKept = true;
                } finally {
                    if (!isKept) {
                        found.release();
                    }
                }
            }
        }
        return true;
    }

    /// Finds the batch boundaries, up to the last record that could be acquired.
    private static FetchedBatches scan(LogSlice slice, Turn turn, AcquireLimits limits)
            throws IOException {
        var found = new FetchedBatches();
        try (BatchFileScan scan = slice.scan(BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            boolean wantsMore = true;
            while (wantsMore && scan.next()) {
                wantsMore = add(scan.batch(), slice.abortedTransactions(), found, turn, limits);
            }
        }
        return found;
    }

    private static FetchedBatches scan(RemoteRead.Found read, Turn turn, AcquireLimits limits) {
        var found = new FetchedBatches();
        BatchScanner scan = new BatchScanner().over(read.records().view());
        boolean wantsMore = true;
        while (wantsMore && scan.next()) {
            wantsMore = add(scan.batch(), read.aborted(), found, turn, limits);
        }
        return found;
    }

    /// Adds a batch to `found`, and returns whether records after it could still be acquired.
    private static boolean add(
            RecordBatchView batch,
            List<AbortedTransaction> aborted,
            FetchedBatches found,
            Turn turn,
            AcquireLimits limits) {
        long last = batch.lastOffset();
        found.add(
                firstOffset(batch, found, turn),
                last,
                batch.sizeBytes(),
                isAborted(batch, aborted));
        return last < Math.max(turn.offset(), turn.inFlightUntil()) + limits.recordsMax();
    }

    /// Returns the first offset of a batch. The header of a legacy batch has only the last offset.
    private static long firstOffset(RecordBatchView batch, FetchedBatches before, Turn turn) {
        if (batch.magic() == BatchLayout.MAGIC) {
            return batch.baseOffset();
        }
        return before.isEmpty()
                ? Math.min(turn.offset(), batch.lastOffset())
                : before.lastOffset() + 1;
    }

    private static boolean isAborted(RecordBatchView batch, List<AbortedTransaction> aborted) {
        if (aborted.isEmpty() || !batch.isTransactional() || batch.isControl()) {
            return false;
        }
        long producerId = batch.producerId();
        long offset = batch.baseOffset();
        for (AbortedTransaction each : aborted) {
            if (each.producerId() == producerId
                    && each.firstOffset() <= offset
                    && offset < each.lastOffset()) {
                return true;
            }
        }
        return false;
    }

    /// Acquires the records that were read, and ends the turn.
    ///
    /// @param limits the limits that remain for this partition
    void acquire(ShareReader reader, String member, AcquireLimits limits) {
        if (source != null && turn != null) {
            if (!batches.isEmpty() && error == ErrorCode.NONE) {
                acquired = source.acquire(member, limits, turn, batches);
            }
            source.leave(reader);
            if (acquired.isEmpty()) {
                release();
            }
        }
    }

    /// Releases the slice and the turn, and waits for another turn.
    ///
    /// @param untilOpen whether a partition that was not open grants a turn even without records
    void await(ShareReader reader, boolean untilOpen) {
        Progress withoutTurn = untilOpen && isClosed ? Progress.NOT_OPEN : Progress.NOTHING;
        Progress progress = turn == null ? withoutTurn : turn.progress();
        release();
        turn = null;
        if (source != null && error == ErrorCode.NONE && !isSkipped) {
            source.await(reader, progress);
        }
    }

    /// Releases the turn without waiting for another, until the next [#read].
    void skip(ShareReader reader) {
        leave(reader);
        turn = null;
        isSkipped = true;
    }

    /// Releases the slice and the turn.
    void leave(ShareReader reader) {
        release();
        if (source != null) {
            source.leave(reader);
        }
    }

    private void release() {
        if (slice != null) {
            slice.release();
            slice = null;
        }
        batches = new FetchedBatches();
    }

    /// Builds the partition's response, or returns null if there is nothing to report. The caller
    /// takes ownership of the records.
    ///
    /// @param reportsEmpty whether a loaded partition is included even without records
    @Nullable PartitionData toResponse(boolean reportsEmpty) {
        ReleasableRecords found = slice;
        // A failure of remote storage does not end the wait, because the client would retry at
        // once.
        ErrorCode result = error == ErrorCode.NONE && remote != null ? remote.error() : error;
        boolean isEmpty = result == ErrorCode.NONE && (acquired.isEmpty() || found == null);
        if (isEmpty && !(reportsEmpty && isReady())) {
            return null;
        }
        var data =
                new PartitionData()
                        .partitionIndex(partitionId.partition())
                        .errorCode(result.code());
        if (found == null || acquired.isEmpty()) {
            return data.records(BufferedRecords.EMPTY);
        }
        slice = null;
        int from = batches.startOfBytes(acquired.getFirst().firstOffset());
        int sizeBytes = acquiredBytes();
        if (source != null) {
            source.partition().meters().markNow(Traffic.BYTES_OUT, sizeBytes);
            source.partition().traffic().onConsumerRead(sizeBytes);
            source.partition().meters().markNow(Traffic.FETCH_REQUESTS, 1);
        }
        ReleasableRecords part =
                found instanceof RemoteRecords downloaded
                        ? downloaded.narrow(from, sizeBytes)
                        : new AcquiredSlice((LogSlice) found, from, sizeBytes);
        return data.records(part).acquiredRecords(acquired);
    }
}
