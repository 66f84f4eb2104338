package dev.odradek.broker.console.records;

import dev.odradek.broker.console.records.PartitionLeaders.Fetch;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Finds the outcome of transactional records after the last stable offset, for which a fetch lists
/// no aborted transactions. One open transaction holds that offset back while later ones commit and
/// abort, so this class reads ahead to each producer's next marker.
final class MarkerLookup {
    private static final long SEARCH_MS_MAX = 1_000;
    private static final int ROUNDS_MAX = 16;
    private static final int ROUND_BYTES = 4 * 1024 * 1024;

    private final int partition;

    /// The indexes of the unresolved records in `records`, by producer ID.
    private final Map<Long, List<Integer>> unresolved = new HashMap<>();

    private final List<ScannedRecord> records;
    private long nextOffset = Long.MAX_VALUE;

    private MarkerLookup(int partition, List<ScannedRecord> records) {
        this.partition = partition;
        this.records = records;
    }

    /// Returns the records with their outcomes. An outcome stays unknown if the marker is too far
    /// ahead.
    static List<ScannedRecord> resolve(PartitionLeaders leaders, List<ScannedRecord> scanned) {
        var records = new ArrayList<>(scanned);
        var searches = new HashMap<Integer, MarkerLookup>();
        for (int i = 0; i < records.size(); i++) {
            ScannedRecord record = records.get(i);
            if (record.batch().outcome() == TransactionOutcome.UNKNOWN) {
                searches.computeIfAbsent(
                                record.partition(), each -> new MarkerLookup(each, records))
                        .add(i);
            }
        }
        var deadline = new Deadline(leaders.clock(), SEARCH_MS_MAX);
        for (int round = 0;
                round < ROUNDS_MAX && !searches.isEmpty() && !deadline.hasPassed();
                round++) {
            int bytes = Math.min(PartitionScan.FETCH_BYTES_MAX, ROUND_BYTES / searches.size());
            Map<Integer, PartitionData> results =
                    leaders.fetch(
                            searches.values().stream()
                                    .map(each ->
                                            new Fetch(
                                                    each.partition, each.nextOffset, bytes, false))
                                    .toList());
            searches.values()
                    .removeIf(search -> {
                        PartitionData data = results.get(search.partition);
                        return data == null || data.errorCode() != 0 || search.accept(data);
                    });
        }
        return records;
    }

    private void add(int index) {
        ScannedRecord record = records.get(index);
        unresolved.computeIfAbsent(record.batch().producerId(), _ -> new ArrayList<>()).add(index);
        nextOffset = Math.min(nextOffset, record.offset());
    }

    /// @return whether the search has ended
    private boolean accept(PartitionData data) {
        var batches = new BrowsedBatches(data, nextOffset, false);
        try (var cursor = new RecordCursor(BatchReader.RECORD_BYTES_MAX)) {
            for (int i = 0; i < batches.count(); i++) {
                RecordBatchView batch = batches.batch(i);
                if (batch.isControl()) {
                    EndTxnMarker marker =
                            cursor.open(batch).next() ? ControlRecords.endTxnMarker(cursor) : null;
                    if (marker != null) {
                        settle(
                                batch.producerId(),
                                batch.baseOffset(),
                                marker.committed()
                                        ? TransactionOutcome.VISIBLE
                                        : TransactionOutcome.ABORTED);
                    }
                } else if (batch.baseOffset() == data.lastStableOffset()) {
                    // This transaction is the one that holds the last stable offset back.
                    settle(batch.producerId(), Long.MAX_VALUE, TransactionOutcome.OPEN);
                }
                nextOffset = batches.endOffset(i);
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException _) {
            // The damaged batch may be a marker, so the remaining outcomes cannot be determined.
            return true;
        }
        if (nextOffset >= data.highWatermark()) {
            List.copyOf(unresolved.keySet())
                    .forEach(each -> settle(each, Long.MAX_VALUE, TransactionOutcome.OPEN));
        }
        return unresolved.isEmpty();
    }

    /// Sets the outcome of a producer's unresolved records before an offset.
    private void settle(long producerId, long beforeOffset, TransactionOutcome outcome) {
        List<Integer> indexes = unresolved.get(producerId);
        if (indexes == null) {
            return;
        }
        Predicate<Integer> isSettled = index -> records.get(index).offset() < beforeOffset;
        indexes.stream()
                .filter(isSettled)
                .forEach(index -> records.set(index, records.get(index).with(outcome)));
        indexes.removeIf(isSettled);
        if (indexes.isEmpty()) {
            unresolved.remove(producerId);
        }
    }
}
