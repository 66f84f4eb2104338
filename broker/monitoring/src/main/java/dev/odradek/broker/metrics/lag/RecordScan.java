package dev.odradek.broker.metrics.lag;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.client.AbortedBatches;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Finds in consecutive batches, for each of several offsets, the first record that a consumer
/// would receive from that offset on. Only batches that contain such a record are decompressed.
final class RecordScan {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(RecordScan.class));
    private static final long DECOMPRESSED_BYTES_MAX = 64L * 1024 * 1024;

    private final RecordRead read;
    private final List<ScanResult> results = new ArrayList<>();

    /// The offsets of the transaction markers among the batches, by producer ID.
    private final Map<Long, TreeSet<Long>> markers = new HashMap<>();

    private final Set<Long> abortMarkers = new HashSet<>();
    private final AbortedBatches aborted;

    /// Whether the read was limited to the last stable offset.
    private final boolean isStable;

    private enum Outcome {
        VISIBLE,
        ABORTED,
        UNDECIDED
    }

    /// @param aborted the aborted transactions that overlap the batches, or null if the read was
    ///   not limited to the last stable offset
    static List<ScanResult> of(
            RecordRead read, ByteBuf batches, @Nullable List<AbortedTransaction> aborted) {
        return new RecordScan(read, aborted).scan(batches);
    }

    /// Returns the same result for every offset of a read.
    static List<ScanResult> all(RecordRead read, ScanResult result) {
        return Collections.nCopies(read.offsets().size(), result);
    }

    private RecordScan(RecordRead read, @Nullable List<AbortedTransaction> transactions) {
        this.read = read;
        this.aborted = new AbortedBatches(transactions);
        this.isStable = transactions != null;
    }

    private List<ScanResult> scan(ByteBuf batches) {
        long nextOffset = read.offset();
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX)) {
            findMarkers(batches, cursor);
            var scanner = new BatchScanner().over(batches);
            while (!isComplete() && scanner.next()) {
                scan(scanner.batch(), cursor);
                nextOffset = Math.max(nextOffset, scanner.batch().nextOffset());
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException e) {
            long offset = nextOffset;
            failures.warn(() ->
                    "Failed to decode the batch at offset %d of %s, so the lag in time of groups at that batch is unknown: %s"
                            .formatted(offset, read.route().id(), e.getMessage()));
            if (nextOffset == read.offset() && results.isEmpty()) {
                results.add(ScanResult.FAILED);
            }
        }
        while (!isComplete()) {
            results.add(
                    wanted() < nextOffset
                            ? new ScanResult.Skipped(nextOffset)
                            : ScanResult.NOT_REACHED);
        }
        return results;
    }

    private void findMarkers(ByteBuf batches, RecordCursor cursor) {
        var scanner = new BatchScanner().over(batches);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            EndTxnMarker marker =
                    batch.isControl() && batch.isCrcValid() && cursor.open(batch).next()
                            ? ControlRecords.endTxnMarker(cursor)
                            : null;
            if (marker != null) {
                markersOf(batch).add(batch.lastOffset());
                if (!marker.committed()) {
                    abortMarkers.add(batch.lastOffset());
                }
            }
        }
    }

    private void scan(RecordBatchView batch, RecordCursor cursor) {
        boolean isAborted = aborted.isNextAborted(batch);
        if (batch.isControl() || batch.lastOffset() < wanted()) {
            return;
        }
        if (!batch.isCrcValid()) {
            throw new MalformedBatchException(batch.at(), "checksum mismatch");
        }
        Outcome outcome = batch.isTransactional() ? outcome(batch) : Outcome.VISIBLE;
        if (isAborted || outcome == Outcome.ABORTED) {
            return;
        }
        if (batch.magic() < 2) {
            LegacyBatches.records(batch, DECOMPRESSED_BYTES_MAX)
                    .forEach(each -> onRecord(each.offset(), each.timestampMs(), outcome));
            return;
        }
        cursor.openSkipping(batch);
        while (!isComplete() && wanted() <= batch.lastOffset() && cursor.next()) {
            onRecord(cursor.offset(), cursor.timestamp(), outcome);
        }
    }

    /// Returns the outcome of a batch's transaction, provided that it is not listed as aborted.
    private Outcome outcome(RecordBatchView batch) {
        Long end = markersOf(batch).higher(batch.lastOffset());
        if (end != null) {
            return abortMarkers.contains(end) ? Outcome.ABORTED : Outcome.VISIBLE;
        }
        return isStable ? Outcome.VISIBLE : Outcome.UNDECIDED;
    }

    private void onRecord(long offset, long timestampMs, Outcome outcome) {
        while (!isComplete() && wanted() <= offset) {
            results.add(new ScanResult.Found(offset, timestampMs, outcome == Outcome.UNDECIDED));
        }
    }

    private boolean isComplete() {
        return results.size() == read.offsets().size();
    }

    /// Returns the lowest offset that has no result yet.
    private long wanted() {
        return read.offsets().get(results.size());
    }

    private TreeSet<Long> markersOf(RecordBatchView batch) {
        return markers.computeIfAbsent(batch.producerId(), _ -> new TreeSet<>());
    }
}
