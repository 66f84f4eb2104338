package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.share.Admission.Seen;
import dev.odradek.broker.share.Admission.Turn;
import dev.odradek.broker.share.ShareSession.Shared;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one fetch does with one partition: takes its turn, reads, and has the records handed out.
@OwnedBy("its fetch")
final class SharedRead {
    private static final Logger log = LoggerFactory.getLogger(SharedRead.class);

    private final Shared named;
    private final @Nullable SharePartition source;
    private ErrorCode error;
    private @Nullable Turn turn;
    private boolean isClosed;
    private boolean isSkipped;
    private @Nullable LogSlice slice;
    private FetchedBatches batches = new FetchedBatches();
    private List<AcquiredRecords> acquired = List.of();

    /// @param source null when there is none, for the reason that `error` gives
    SharedRead(Shared named, @Nullable SharePartition source, ErrorCode error) {
        this.named = named;
        this.source = source;
        this.error = error;
    }

    Shared shared() {
        return named;
    }

    /// False when the fetch was kept from reading, the last time that it tried.
    boolean isOpen() {
        return !isClosed && error == ErrorCode.NONE;
    }

    /// Whether the group's state of the partition is loaded.
    boolean isReady() {
        return error == ErrorCode.NONE && source != null && source.isLoaded();
    }

    /// Why nothing can be read; NONE when it can.
    ErrorCode error() {
        return error;
    }

    /// Whether its client has to do something about it, and should know at once.
    boolean hasFailed() {
        return error != ErrorCode.NONE && error != ErrorCode.OFFSET_NOT_AVAILABLE;
    }

    /// Whose disk a read would wait for; null when there is nothing to read.
    @Nullable Partition partition() {
        return source == null ? null : source.partition();
    }

    /// Bytes that were read.
    int sizeBytes() {
        return slice == null ? 0 : slice.sizeBytes();
    }

    /// Records that were read, most of which can be handed out.
    long recordCount() {
        return batches.isEmpty() || turn == null
                ? 0
                : Math.max(0, batches.lastOffset() - turn.offset() + 1);
    }

    int acquiredCount() {
        long count = 0;
        for (AcquiredRecords each : acquired) {
            count += each.lastOffset() - each.firstOffset() + 1;
        }
        return (int) count;
    }

    /// Reads, if it is the reader's turn or nobody else's.
    ///
    /// @param atLeastOneBatch even if that is larger than `bytesMax`
    /// @throws dev.odradek.base.disk.NotResidentException as a read in an attempt does; it can be
    ///   called again then
    void read(ShareReader reader, Wanted wanted, int bytesMax, boolean atLeastOneBatch) {
        SharePartition shared = source;
        isSkipped = false;
        if (shared == null || error != ErrorCode.NONE) {
            return;
        }
        error = StateMessages.forFetches(shared.closeError());
        boolean again = true;
        for (int attempt = 0; attempt < 2 && again && error == ErrorCode.NONE; attempt++) {
            Admission admission = shared.turn(reader);
            isClosed = Admission.NoTurn.CLOSED.equals(admission);
            turn = admission instanceof Turn given ? given : null;
            if (turn == null) {
                return;
            }
            try {
                again = !read(shared, turn, wanted, bytesMax, atLeastOneBatch);
            } catch (LogFailureException | IOException e) {
                log.error(
                        "{} cannot be read: {}", shared.partition().topicPartition(), e.toString());
                error = ErrorCode.KAFKA_STORAGE_ERROR;
            }
            if (!shared.isLed()) {
                // What was read may be of a log that was truncated meanwhile.
                error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
        }
        if (error != ErrorCode.NONE) {
            release();
        }
    }

    /// @return false when the log has lost what was to be read
    private boolean read(
            SharePartition shared, Turn turn, Wanted wanted, int bytesMax, boolean atLeastOneBatch)
            throws IOException {
        LogRead read =
                shared.partition()
                        .read(each ->
                                each.read(turn.offset(), bytesMax, turn.bound(), atLeastOneBatch));
        switch (read) {
            case LogRead.OutOfRange range -> {
                shared.onLogStart(range.logStartOffset());
                return false;
            }
            case LogSlice found when found.isEmpty() -> found.release();
            case LogSlice found -> {
                boolean isKept = false;
                try {
                    batches = scan(found, turn, wanted);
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

    /// Looks for the bounds of batches, as far as records may be handed out.
    private static FetchedBatches scan(LogSlice slice, Turn turn, Wanted wanted)
            throws IOException {
        var found = new FetchedBatches();
        long until = Math.max(turn.offset(), turn.inFlightUntil()) + wanted.recordsMax();
        try (BatchFileScan scan = slice.scan(BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            while (scan.next()) {
                RecordBatchView batch = scan.batch();
                long last = batch.lastOffset();
                found.add(
                        firstOffset(batch, found, turn),
                        last,
                        batch.sizeBytes(),
                        isAborted(batch, slice.abortedTransactions()));
                if (last >= until) {
                    break;
                }
            }
        }
        return found;
    }

    /// Old formats only tell the last offset.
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

    /// Has the records handed out that were read, and ends the turn.
    ///
    /// @param wanted what is left for this partition
    void acquire(ShareReader reader, String member, Wanted wanted) {
        if (source != null && turn != null) {
            if (!batches.isEmpty() && error == ErrorCode.NONE) {
                acquired = source.acquire(member, wanted, turn, batches);
            }
            source.leave(reader);
            if (acquired.isEmpty()) {
                release();
            }
        }
    }

    /// Gives back what was read, and the turn, and waits for another.
    void await(ShareReader reader) {
        Seen seen = turn == null ? Seen.NOTHING : turn.seen();
        release();
        turn = null;
        if (source != null && error == ErrorCode.NONE && !isSkipped) {
            source.await(reader, seen);
        }
    }

    /// Gives up the turn without waiting for another, until the next [#read].
    void skip(ShareReader reader) {
        leave(reader);
        turn = null;
        isSkipped = true;
    }

    /// Gives back what was read, and the turn.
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

    /// What the member is told; null when there is nothing to tell. The records are the caller's.
    ///
    /// @param reportsEmpty whether a partition that is ready is included even without records
    @Nullable PartitionData answer(boolean reportsEmpty) {
        LogSlice found = slice;
        boolean isEmpty = error == ErrorCode.NONE && (acquired.isEmpty() || found == null);
        if (isEmpty && !(reportsEmpty && isReady())) {
            return null;
        }
        var data = new PartitionData().partitionIndex(named.partition()).errorCode(error.code());
        if (found == null || acquired.isEmpty()) {
            return data.records(BufferedRecords.EMPTY);
        }
        slice = null;
        int from = batches.startOfBytes(acquired.getFirst().firstOffset());
        int until = batches.endOfBytes(acquired.getLast().lastOffset());
        if (source != null) {
            source.partition().meters().markNow(Traffic.BYTES_OUT, until - from);
            source.partition().meters().markNow(Traffic.FETCH_REQUESTS, 1);
        }
        return data.records(new AcquiredSlice(found, from, until - from)).acquiredRecords(acquired);
    }
}
