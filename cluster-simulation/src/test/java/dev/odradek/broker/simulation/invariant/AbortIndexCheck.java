package dev.odradek.broker.simulation.invariant;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads each transactional batch of a replica in a short read, as a `read_committed` consumer with
/// a small fetch size would. The transaction index must list the batch exactly if the marker that
/// follows it is an abort.
public final class AbortIndexCheck {
    public static final NamedInvariant INDEX_MATCHES_MARKERS =
            NamedInvariant.of("AbortIndexMatchesMarkers");

    private static final int MARKER_BYTES_MAX = 1024;

    /// A batch, and the position of one of its ends among the log's bytes.
    private record Place(long offset, int position) {}

    private AbortIndexCheck() {}

    /// @param batches the committed local batches of the log
    static void check(ClusterNode node, PartitionLog log, ByteBuf batches) {
        Map<Long, List<Place>> open = new HashMap<>();
        Map<Long, Place> lastMarkers = new HashMap<>();
        var cursor = new RecordCursor(MARKER_BYTES_MAX);
        var scanner = new BatchScanner().over(batches);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (!batch.isTransactional() || batch.recordCount() == 0) {
                continue;
            }
            List<Place> ends = open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>());
            var start = new Place(batch.lastOffset(), batch.endAt() - batch.sizeBytes());
            Place from = lastMarkers.computeIfAbsent(batch.producerId(), _ -> start);
            if (!batch.isControl()) {
                ends.add(new Place(batch.lastOffset(), batch.endAt()));
            } else if (cursor.open(batch).next() && batch.baseOffset() < log.lastStableOffset()) {
                boolean isAborted =
                        !requireNonNull(ControlRecords.endTxnMarker(cursor)).committed();
                for (Place end : ends) {
                    ViolationException.check(
                            isListed(log, batch.producerId(), from, end) == isAborted,
                            INDEX_MATCHES_MARKERS,
                            "%s on %s %s batch at offset %d",
                            log,
                            node,
                            isAborted ? "exposes the aborted" : "hides the committed",
                            end.offset);
                }
                ends.clear();
                lastMarkers.put(batch.producerId(), start);
            }
        }
    }

    /// Reads from the producer's previous marker if it is in the same segment, so that the search
    /// passes that entry.
    private static boolean isListed(PartitionLog log, long producerId, Place from, Place end) {
        int sizeBytes = Math.max(1, end.position - from.position);
        var slice = (LogSlice) log.read(from.offset, sizeBytes, ReadBound.LAST_STABLE, true);
        try {
            return (slice.sizeBytes() < sizeBytes && from.offset < end.offset)
                    ? isListed(log, producerId, end, end)
                    : slice.abortedTransactions().stream()
                            .anyMatch(each ->
                                    each.producerId() == producerId
                                            && each.firstOffset() <= end.offset
                                            && end.offset < each.lastOffset());
        } finally {
            slice.release();
        }
    }
}
