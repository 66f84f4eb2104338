package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Reads a partition backward through Fetch requests to its leader, in offset ranges ("windows")
/// that double in size. It keeps only the entries that a function extracts from the batches. A
/// later read continues backward from where the previous one has stopped.
@OwnedBy("the queue of its inquiry")
final class LogTail<T> {
    /// Pass this as the end offset to read backward from the partition's high watermark.
    static final long LATEST = -1;

    private static final long EARLIEST = -2;
    private static final long WINDOW_OFFSETS_MIN = 64;
    private static final long BYTES_MAX = 4L << 30;
    private static final int ENTRIES_MAX = 200_000;

    private final ClusterInquiry inquiry;
    private final TopicPartition partition;
    private final BiConsumer<RecordBatchView, List<T>> extract;
    private final List<T> entries = new ArrayList<>();
    private long startOffset = EARLIEST;
    // The lowest offset that the backward read has reached. All later batches have been read.
    private long position;
    private long windowOffsets = WINDOW_OFFSETS_MIN;
    private long bytes;
    private boolean isCompacted;

    /// @param endOffset the offset from which to read backward, exclusive, or [#LATEST]
    /// @param extract appends the entries of a batch to a list, which holds those of the preceding
    ///   batches in the same offset range
    LogTail(
            ClusterInquiry inquiry,
            TopicPartition partition,
            long endOffset,
            BiConsumer<RecordBatchView, List<T>> extract) {
        this.inquiry = inquiry;
        this.partition = partition;
        this.position = endOffset;
        this.extract = extract;
    }

    /// Reads further backward until `isEnough` accepts the entries extracted from the batches, or
    /// the log start is reached, and returns all entries so far in log order.
    CompletableFuture<List<T>> readUntil(Predicate<List<T>> isEnough) {
        return resolve(position)
                .thenAccept(offset -> position = offset)
                .thenCompose(_ -> resolve(startOffset))
                .thenAccept(offset -> startOffset = offset)
                .thenCompose(_ -> readWindows(isEnough));
    }

    /// Converts `LATEST` or `EARLIEST` into an actual offset with a ListOffsets request. Returns
    /// any other offset as it is.
    private CompletableFuture<Long> resolve(long offset) {
        return offset < 0
                ? inquiry.offsetAt(partition, offset)
                : CompletableFuture.completedFuture(offset);
    }

    long bytesRead() {
        return bytes;
    }

    long position() {
        return position;
    }

    /// Whether compaction has removed or emptied a batch in the range that was read.
    boolean isCompacted() {
        return isCompacted;
    }

    /// Whether the backward read has reached a log start offset above 0, so that earlier records
    /// existed but are deleted.
    boolean isCutOff() {
        return startOffset > 0 && position <= startOffset;
    }

    private CompletableFuture<List<T>> readWindows(Predicate<List<T>> isEnough) {
        if (position <= startOffset || isEnough.test(entries)) {
            return CompletableFuture.completedFuture(List.copyOf(entries));
        }
        long from = Math.max(startOffset, position - windowOffsets);
        var window = new ArrayList<T>();
        return readWindow(from, window)
                .thenCompose(_ -> {
                    entries.addAll(0, window);
                    position = from;
                    windowOffsets *= 2;
                    return readWindows(isEnough);
                });
    }

    /// Fetches the batches from `offset` up to the part of the log that was already read, and adds
    /// the entries that `extract` finds in them to `window`. A batch that spans two such offset
    /// ranges counts only in the one that has its last offset.
    private CompletableFuture<Void> readWindow(long offset, List<T> window) {
        if (bytes > BYTES_MAX || entries.size() + window.size() > ENTRIES_MAX) {
            throw ClusterInquiry.failure(
                    ErrorCode.POLICY_VIOLATION,
                    "the search of " + partition + " has reached its size limit");
        }
        return inquiry.fetch(partition, offset)
                .thenCompose(records -> {
                    bytes += records.readableBytes();
                    long next = offset;
                    var scanner = new BatchScanner().over(records);
                    while (next < position && scanner.next()) {
                        RecordBatchView batch = scanner.batch();
                        isCompacted |=
                                batch.magic() == BatchLayout.MAGIC
                                        && (batch.baseOffset() > next || batch.recordCount() == 0);
                        next = batch.nextOffset();
                        if (batch.magic() == BatchLayout.MAGIC
                                && next > offset
                                && next <= position) {
                            if (!batch.isCrcValid()) {
                                throw ClusterInquiry.failure(
                                        ErrorCode.CORRUPT_MESSAGE,
                                        partition + " is damaged at offset " + batch.baseOffset());
                            }
                            extract.accept(batch, window);
                        }
                    }
                    if (next <= offset) {
                        throw ClusterInquiry.failure(
                                ErrorCode.OFFSET_NOT_AVAILABLE,
                                partition + " returned no records at offset " + offset);
                    }
                    return next < position ? readWindow(next, window) : CompletableFuture.allOf();
                });
    }
}
