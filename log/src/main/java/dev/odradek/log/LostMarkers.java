package dev.odradek.log;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.AbortIndexAudit;
import dev.odradek.log.verify.TransactionTracker;
import dev.odradek.log.verify.TransactionTracker.Open;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recreates the transaction markers of offsets that are given up. Without them, consumers and new
/// replicas would take a producer's next transaction for the rest of an earlier one.
///
/// The transaction indexes have the offset of each abort. A transaction that is neither aborted nor
/// still open was committed. Its marker may be anywhere later, but an early one does no harm.
///
/// If the damaged segment's own index may be incomplete, a missing entry proves nothing. Every
/// transaction whose marker may be lost, and that no later marker commits by its epoch, is then
/// aborted, so that no aborted record becomes visible.
final class LostMarkers {
    private static final Logger log = LoggerFactory.getLogger(LostMarkers.class);

    private final LogState state;
    private final Segment damaged;
    private final DamagedRange range;
    private final Patch.Piece.GivenUp lost;
    private final TransactionTracker transactions;
    private long timestampMs;

    /// @param transactions the state at the segment's base offset
    LostMarkers(
            LogState state,
            Segment damaged,
            DamagedRange range,
            Patch.Piece.GivenUp lost,
            TransactionTracker transactions) {
        this.state = state;
        this.damaged = damaged;
        this.range = range;
        this.lost = lost;
        this.transactions = transactions;
        this.timestampMs = Math.max(0, damaged.maxTimestamp().timestampMs());
    }

    /// Receives the batches of the segment before the lost offsets.
    void onEarlierBatch(RecordBatchView batch, int position) {
        transactions.apply(batch);
        timestampMs = batch.maxTimestamp();
    }

    /// Returns the marker batches, in order.
    ///
    /// @throws RepairException if there are more than lost offsets
    ByteBuf replacements() throws IOException {
        NavigableMap<Long, ByteBuf> markers = new TreeMap<>();
        var unlisted = new ArrayList<Open>();
        for (Open open : transactions.open()) {
            AbortedTransaction aborted = abortOf(open);
            if (aborted != null && aborted.lastOffset() < lost.untilOffset()) {
                markers.put(aborted.lastOffset(), marker(open, false, aborted.lastOffset()));
            } else if (aborted == null) {
                unlisted.add(open);
            }
        }
        long freeOffsets = lost.untilOffset() - lost.fromOffset() - markers.size();
        boolean commits = damaged.replayMark() != ReplayMark.TRANSACTIONS && hasIndexFile(damaged);
        if (commits) {
            unlisted.removeIf(this::isStillOpen);

        } else {
            removeUnaffected(unlisted, freeOffsets);
        }
        removeCommittedLater(unlisted, freeOffsets, commits);
        long offset = lost.fromOffset();
        for (Open open : unlisted) {
            while (markers.containsKey(offset)) {
                offset++;
            }
            markers.put(offset, marker(open, commits, offset));
        }
        if (!markers.isEmpty()
                && (markers.firstKey() < lost.fromOffset()
                        || markers.lastKey() >= lost.untilOffset())) {
            throw new RepairException(
                    "the transaction markers among the lost offsets cannot be recreated; only kafka-delete-records.sh can remove the damage, with all earlier records");
        }
        if (!commits && !unlisted.isEmpty()) {
            log.warn(
                    "Aborting the transactions of {} that begin at offsets {}, because their outcomes were lost with {}",
                    state.topicPartition,
                    unlisted.stream().map(Open::firstOffset).toList(),
                    range.offsets());
        }
        return Unpooled.copiedBuffer(markers.values().toArray(ByteBuf[]::new));
    }

    private @Nullable AbortedTransaction abortOf(Open open) throws IOException {
        var overlapping = new ArrayList<AbortedTransaction>();
        for (Segment segment : fromTheDamaged()) {
            if (hasIndexFile(segment)
                    && segment.transactionIndex()
                            .collect(open.firstOffset(), open.firstOffset() + 1, overlapping)) {
                break;
            }
        }
        return overlapping.stream()
                .filter(each -> each.producerId() == open.producerId())
                .findFirst()
                .orElse(null);
    }

    private boolean hasIndexFile(Segment segment) {
        return segment.transactionIndex().count() == 0
                || state.environment.disk().exists(segment.transactionIndex().file());
    }

    /// Removes the transactions whose marker cannot be among the lost offsets. If a single batch is
    /// damaged, most fields of its header still tell what it was.
    private void removeUnaffected(List<Open> open, long freeOffsets) throws IOException {
        var header = ByteBuffer.allocate(BatchLayout.HEADER_BYTES);
        try (var source = SegmentBytes.of(damaged)) {
            source.tolerant().read(header, range.fromPosition());
        }
        long offsets = range.untilOffset() - range.fromOffset();
        boolean hasAllOffsets = header.getInt(BatchLayout.LAST_OFFSET_DELTA_AT) + 1L == offsets;
        boolean hasAllBytes =
                header.getInt(BatchLayout.LENGTH_AT) + BatchLayout.PREFIX_BYTES
                        == range.sizeBytes();
        boolean mayBeShortened = range.untilPosition() == damaged.sizeBytes();
        boolean isOneBatch =
                mayBeShortened ? hasAllOffsets && hasAllBytes : hasAllOffsets || hasAllBytes;
        long producerId = header.getLong(BatchLayout.PRODUCER_ID_AT);
        if (freeOffsets == 0
                || (isOneBatch
                        && (range.sizeBytes() != ControlRecords.MARKER_BATCH_BYTES
                                || isData(header)))) {
            open.clear();
        } else if (isOneBatch && open.stream().anyMatch(each -> each.producerId() == producerId)) {
            open.removeIf(each -> each.producerId() != producerId);
        }
    }

    /// A marker has the control flag, a producer and no sequence number.
    private static boolean isData(ByteBuffer header) {
        return header.getInt(BatchLayout.RECORD_COUNT_AT) > 0
                && header.get(BatchLayout.MAGIC_AT) == BatchLayout.MAGIC
                && (header.getShort(BatchLayout.ATTRIBUTES_AT) & BatchLayout.CONTROL_BIT) == 0
                && (header.getInt(BatchLayout.BASE_SEQUENCE_AT) >= 0
                        || header.getLong(BatchLayout.PRODUCER_ID_AT) < 0);
    }

    private boolean isStillOpen(Open open) {
        return state.producers.entry(open.producerId()) instanceof ProducerEntry entry
                && entry.transactionFirstOffset() >= 0
                && entry.transactionFirstOffset() <= open.firstOffset();
    }

    /// Removes the transactions whose producer's next marker is a commit. Reads this segment and
    /// the next, and further ones only while the markers of the rest would not fit.
    ///
    /// @param isAnyEpoch false if the marker must have the next producer epoch (KIP-890), which
    ///   proves that it ends this transaction and no later one
    private void removeCommittedLater(List<Open> committed, long freeOffsets, boolean isAnyEpoch)
            throws IOException {
        var commits = new HashMap<Long, NextMarker>();
        List<Segment> segments = fromTheDamaged();
        for (int i = 0; i < segments.size() && !committed.isEmpty(); i++) {
            boolean isIntact = readNextMarkers(segments.get(i), commits);
            committed.removeIf(open ->
                    commits.get(open.producerId()) instanceof NextMarker next
                            && next.commits()
                            && (isAnyEpoch || next.epoch() == open.epoch() + 1));
            if (!isIntact || (i > 0 && committed.size() <= freeOffsets)) {
                return;
            }
        }
    }

    private record NextMarker(boolean commits, short epoch) {}

    /// Notes the first marker of each further producer.
    ///
    /// @return false if damage hides the rest of the segment
    private boolean readNextMarkers(Segment segment, Map<Long, NextMarker> commits)
            throws IOException {
        int position = segment.equals(damaged) ? range.untilPosition() : 0;
        try (var source = SegmentBytes.of(segment);
                var scan =
                        new BatchFileScan(
                                source.tolerant(),
                                position,
                                segment.sizeBytes(),
                                BatchFileScan.SCAN_CHUNK_BYTES)) {
            while (scan.nextVerified()) {
                if (scan.batch().isControl()) {
                    commits.putIfAbsent(
                            scan.batch().producerId(),
                            new NextMarker(
                                    !AbortIndexAudit.isAbort(scan.batch()),
                                    scan.batch().producerEpoch()));
                }
            }
            return !scan.hasEndedEarly();
        }
    }

    private List<Segment> fromTheDamaged() {
        SegmentList segments = state.segments;
        return segments.all().stream()
                .skip(Math.max(0, segments.floor(damaged.baseOffset())))
                .toList();
    }

    private ByteBuf marker(Open open, boolean commits, long offset) {
        ByteBuf batch =
                ControlRecords.markerBatch(
                        open.producerId(), open.epoch(), timestampMs, new EndTxnMarker(commits, 0));
        var view = new RecordBatchView().wrap(batch, batch.readerIndex());
        view.baseOffset(offset);
        view.partitionLeaderEpoch(state.epochs.epochForOffset(offset));
        return batch;
    }
}
