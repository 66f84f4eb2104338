package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers the leader epochs of a log from its checkpoint and from the batches that [LogRecovery]
/// scans.
final class RecoveredEpochs {
    private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

    private final RecoveryRequest request;
    private final Disk disk;
    private final Path directory;
    private LeaderEpochs epochs = LeaderEpochs.EMPTY;
    private LeaderEpochs epochsOnDisk = LeaderEpochs.EMPTY;
    private boolean hasEpochFile;
    private boolean readsToTheEnd;

    RecoveredEpochs(RecoveryRequest request) {
        this.request = request;
        this.disk = request.handles().disk();
        this.directory = request.directory();
    }

    LeaderEpochs current() {
        return epochs;
    }

    void readCheckpoint() throws IOException {
        try {
            List<EpochEntry> entries = EpochCheckpoint.readIfPresent(disk, directory);
            if (entries != null) {
                hasEpochFile = true;
                epochsOnDisk = LeaderEpochs.of(entries);
            }
        } catch (CorruptCheckpointException e) {
            log.warn(
                    "The leader epoch checkpoint of {} is corrupt, rebuilding it from the log: {}",
                    directory,
                    e.getMessage());
        }
        epochs = epochsOnDisk;
    }

    StartRule startRule() {
        return request.startRule() == StartRule.EPOCHS && !hasEpochFile
                ? StartRule.UNKNOWN
                : request.startRule();
    }

    /// Notes that every batch from the next one to the end of the log is scanned.
    void readToTheEnd() {
        readsToTheEnd = true;
    }

    /// Takes the epoch of the scan's current batch, unless it is damaged. For a trusted segment,
    /// the checkpoint outweighs a header, and [EarlierEpochs] stands in for a lost checkpoint.
    void onBatch(BatchFileScan scan) throws IOException {
        RecordBatchView batch = scan.batch();
        int epoch = batch.partitionLeaderEpoch();
        if (readsToTheEnd
                && epoch >= 0
                && !precedesKnownEpochs(batch.lastOffset())
                && !hasDamagedEpoch(scan)) {
            // An epoch of truncated records may start inside the batch that replaced them.
            epochs = epochs.confirm(epoch, batch.baseOffset()).confirm(epoch, batch.lastOffset());
        }
    }

    boolean agreesWith(Header header) {
        return precedesKnownEpochs(header.baseOffset())
                || epochs.epochForOffset(header.baseOffset()) == header.leaderEpoch();
    }

    /// The checkpoint omits the epochs of deleted records, so their batches cannot contradict it.
    /// [EarlierEpochs] reads those that turn out not to be deleted.
    private boolean precedesKnownEpochs(long offset) {
        return epochs.earliest() instanceof EpochEntry earliest && offset < earliest.startOffset();
    }

    /// Whether the epoch of the current batch is out of order, while the checkpoint agrees with the
    /// next batch. It must not replace the entries that the scrub needs to find and repair it.
    private boolean hasDamagedEpoch(BatchFileScan scan) throws IOException {
        long offset = scan.batch().baseOffset();
        int epoch = scan.batch().partitionLeaderEpoch();
        return offset < request.recoveryPoint()
                && epoch != epochs.epochForOffset(offset)
                && scan.headerAt(scan.nextPosition()) instanceof Header next
                && next.baseOffset() > offset
                && agreesWith(next)
                && isOutlier(epochs.epochForOffset(offset - 1), epoch, next.leaderEpoch());
    }

    /// Whether the epochs before and after a batch are in order, but its own is not between them.
    /// No CRC covers that field.
    static boolean isOutlier(int before, int epoch, int after) {
        return before <= after && (epoch < before || epoch > after);
    }

    /// Reads the leader epochs of a trusted segment's batches from the recovery point on.
    void readUnflushed(Segment segment) throws IOException {
        readsToTheEnd = true;
        int from = (int) segment.positionOf(request.recoveryPoint());
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try (var scan =
                segment.scan(lease, from, segment.sizeBytes(), BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            while (scan.nextAroundDamage()) {
                onBatch(scan);
            }
        } finally {
            lease.release();
        }
    }

    void clear() {
        epochs = LeaderEpochs.EMPTY;
    }

    /// Limits the epochs to the recovered log, and writes the checkpoint if they have changed.
    void finish(List<Segment> segments, long startOffset, long endOffset) throws IOException {
        epochs = epochs.truncateFromEnd(endOffset);
        if (request.trust() != Trust.CLEAN_STOP
                || epochsOnDisk.isEmpty()
                || startRule() == StartRule.CHECKPOINT) {
            epochs =
                    EarlierEpochs.extend(
                            epochs, startOffset, endOffset, segments, request.handles());
        }
        epochs = epochs.truncateFromStart(startOffset);
        // Until the log start offset is checkpointed, the next recovery would take it from the
        // file.
        boolean wouldRaiseStart =
                startRule() == StartRule.UNKNOWN && startOffset < segments.getFirst().baseOffset();
        if (!wouldRaiseStart && !epochs.entries().equals(epochsOnDisk.entries())) {
            EpochCheckpoint.write(disk, directory, epochs.entries());
        }
    }
}
