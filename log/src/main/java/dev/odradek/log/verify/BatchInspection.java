package dev.odradek.log.verify;

import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Divides a `.log` file into intact batches and [DamagedRange]s, in steps. The CRC of a batch
/// covers neither its base offset nor its leader epoch, so those are compared with its neighbors.
public final class BatchInspection {
    private final SegmentExtent segment;
    private final BatchVisitor visitor;
    private final List<DamagedRange> ranges = new ArrayList<>();
    private int position;
    // The offset after the last intact batch.
    private long nextOffset;
    private @Nullable Integer previousEpoch;
    // The problem at the start of the range that has not ended yet.
    private @Nullable String problem;
    private int problemPosition;
    // Whether `position` is within damage whose length is unknown.
    private boolean isSearching;
    // Whether the batch at `position` overlaps the one before it, and either may be wrong.
    private boolean isDisputed;

    public BatchInspection(SegmentExtent segment, BatchVisitor visitor) {
        this.segment = segment;
        this.visitor = visitor;
        this.nextOffset = segment.baseOffset();
    }

    /// Inspects about `bytes` more bytes.
    ///
    /// @return false if the inspection is complete
    public boolean step(DiskFile file, int bytes) throws IOException {
        int sizeBytes = segment.sizeBytes();
        long stopAt = Math.min(sizeBytes, (long) position + bytes);
        while (position < stopAt) {
            int chunkBytes = Math.min(BatchFileScan.SCAN_CHUNK_BYTES, sizeBytes - position);
            try (var scan = new BatchFileScan(file, position, sizeBytes, chunkBytes)) {
                if (isSearching) {
                    search(scan);
                } else {
                    readBatches(scan, stopAt);
                }
            }
        }
        if (position == sizeBytes) {
            endRange(segment.endOffset());
        }
        return position < sizeBytes;
    }

    public List<DamagedRange> ranges() {
        return List.copyOf(ranges);
    }

    /// Returns the offset after the last intact batch.
    public long nextOffset() {
        return nextOffset;
    }

    private void readBatches(BatchFileScan scan, long stopAt) throws IOException {
        while (position < stopAt) {
            if (!scan.nextVerified()) {
                skipInvalid(scan);
                return;
            }
            RecordBatchView batch = scan.batch();
            String found = offsetProblem(scan, batch);
            found = found != null ? found : epochProblem(scan, batch);
            if (found != null) {
                beginRange(found);
            } else {
                endRange(batch.baseOffset());
                visitor.onBatch(batch, position);
                nextOffset = batch.nextOffset();
                previousEpoch = batch.partitionLeaderEpoch();
            }
            position = scan.nextPosition();
        }
    }

    private void skipInvalid(BatchFileScan scan) throws IOException {
        isDisputed = false;
        if (scan.end() != BatchFileScan.End.CRC_MISMATCH) {
            beginRange(
                    scan.end() == BatchFileScan.End.CUT_OFF
                            ? "incomplete batch"
                            : "invalid batch header");
            isSearching = true;
            return;
        }
        beginRange("wrong checksum");
        // Prefer the length to a search, which could take a record's value for a batch.
        int end = position + scan.batch().sizeBytes();
        if (scan.headerAt(end) instanceof Header next
                && next.baseOffset() == scan.batch().nextOffset()) {
            position = end;
        } else {
            isSearching = true;
        }
    }

    private void search(BatchFileScan scan) throws IOException {
        isSearching = !scan.skipDamage(nextOffset, segment.offsetBound());
        position =
                isSearching
                        ? (int)
                                Math.min(
                                        segment.sizeBytes(),
                                        (long) position + BatchFileScan.DAMAGE_BYTES_MAX)
                        : scan.nextPosition();
    }

    private @Nullable String offsetProblem(BatchFileScan scan, RecordBatchView batch)
            throws IOException {
        long baseOffset = batch.baseOffset();
        // The first batch may begin below the segment, after a follower was truncated within it.
        boolean isWrong =
                isDisputed
                        || batch.lastOffsetDelta() < 0
                        || (position == 0 ? batch.lastOffset() : baseOffset) < nextOffset
                        || Math.max(baseOffset, batch.lastOffset()) >= segment.offsetBound();
        isDisputed = false;
        if (!isWrong
                && baseOffset != nextOffset
                && scan.headerAt(scan.nextPosition()) instanceof Header next) {
            boolean isMisplaced = next.baseOffset() == nextOffset + batch.lastOffsetDelta() + 1;
            isDisputed = !isMisplaced && next.baseOffset() <= batch.lastOffset();
            isWrong = isMisplaced || isDisputed;
        }
        return isWrong ? "wrong base offset " + baseOffset : null;
    }

    /// The checkpoint of the epochs has no checksum either. It outweighs a batch only if the
    /// batch's neighbors agree with it.
    private @Nullable String epochProblem(BatchFileScan scan, RecordBatchView batch)
            throws IOException {
        int epoch = batch.partitionLeaderEpoch();
        Integer previous = previousEpoch;
        if (batch.magic() != BatchLayout.MAGIC || (previous != null && previous == epoch)) {
            return null;
        }
        LeaderEpochs epochs = segment.epochs();
        int expected = epochs.epochForOffset(batch.baseOffset());
        int before = epochs.epochForOffset(nextOffset - 1);
        int lowest = before < 0 ? expected : before;
        if (expected < 0
                || (epoch >= lowest && epoch <= epochs.epochForOffset(batch.nextOffset()))) {
            return null;
        }
        Header next = scan.headerAt(scan.nextPosition());
        boolean isConfirmed =
                (previous != null || next != null)
                        && (previous == null || before < 0 || previous == before)
                        && (next == null
                                || next.leaderEpoch() == epochs.epochForOffset(next.baseOffset()));
        return isConfirmed ? "leader epoch " + epoch + " instead of " + expected : null;
    }

    private void beginRange(String found) {
        if (problem == null) {
            problem = found;
            problemPosition = position;
        }
    }

    private void endRange(long untilOffset) {
        if (problem != null) {
            ranges.add(
                    new DamagedRange(nextOffset, untilOffset, problemPosition, position, problem));
            problem = null;
        }
    }
}
