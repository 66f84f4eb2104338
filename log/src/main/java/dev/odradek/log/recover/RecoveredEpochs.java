package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.SegmentExtent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers the leader epochs of a log from `leader-epoch-checkpoint` and from the batches that
/// [LogRecovery] scans.
final class RecoveredEpochs {
    private static final Logger log = LoggerFactory.getLogger(RecoveredEpochs.class);

    private final RecoveryRequest request;
    private final Disk disk;
    private final Path directory;
    private final @Nullable LogSummary summary;
    private ScannedEpochs scanned;
    private LeaderEpochs epochsOnDisk = LeaderEpochs.EMPTY;
    private boolean hasEpochFile;

    /// @param summary the state of the log that the last clean shutdown recorded, or null
    RecoveredEpochs(RecoveryRequest request, @Nullable LogSummary summary) {
        this.summary = summary;
        this.request = request;
        this.disk = request.handles().disk();
        this.directory = request.directory();
        this.scanned = new ScannedEpochs(LeaderEpochs.EMPTY, request.recoveryPoint());
    }

    LeaderEpochs current() {
        return scanned.current();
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
        scanned = new ScannedEpochs(epochsOnDisk, request.recoveryPoint());
    }

    /// Returns the leader epochs as recovered so far, or null if their checkpoint file is missing
    /// or unusable.
    @Nullable LeaderEpochs ifCheckpointed() {
        return hasEpochFile ? current() : null;
    }

    /// Returns the visitor that corrects the leader epochs from scanned batches. Use it only for a
    /// scan that continues to the end of the log. For an isolated earlier segment, the checkpoint
    /// is more reliable than a batch header, and [EarlierEpochs] reads the epochs if the checkpoint
    /// is lost.
    ScannedEpochs scanned() {
        return scanned;
    }

    /// Reads the leader epochs from the batch headers after the recovery point, in a segment that
    /// needs no scan otherwise. Only a flush writes the epoch checkpoint, so it may lack these
    /// epochs.
    void readUnflushed(Segment segment, long nextBaseOffset) throws IOException {
        new BatchInspection(SegmentExtent.of(segment, nextBaseOffset), scanned)
                .from((int) segment.positionOf(request.recoveryPoint()), request.recoveryPoint())
                .finish(segment, BatchFileScan.LOOKUP_CHUNK_BYTES);
    }

    void clear() {
        scanned = new ScannedEpochs(LeaderEpochs.EMPTY, request.recoveryPoint());
    }

    /// Returns the final leader epochs, limited to the offsets of the recovered log, and writes
    /// their checkpoint if they have changed.
    LeaderEpochs finish(List<Segment> segments, long startOffset, long endOffset)
            throws IOException {
        LeaderEpochs epochs = current().truncateFromEnd(endOffset);
        LeaderEpochs corrected = correctIfOutdated(segments, startOffset, endOffset);
        if (corrected != null) {
            log.warn(
                    "The leader epoch checkpoint of {} does not match the log, as after a restore of that file. Replacing {} with {}",
                    directory,
                    epochsOnDisk,
                    corrected);
            epochs = corrected;
            LogMoment.EPOCH_FILE_REFUTED.reach();
            // Treat the leader epoch checkpoint as lost if the corrected epochs do not reach back
            // to the log start offset, as when those of remote records are unknown.
            hasEpochFile = corrected.epochForOffset(startOffset) >= 0;
        }
        if (request.trust() != Trust.CLEAN_STOP
                || corrected != null
                || epochsOnDisk.isEmpty()
                || request.start().isFromCheckpoint()) {
            epochs = EarlierEpochs.extend(epochs, startOffset, endOffset, segments);
        }
        epochs = epochs.truncateFromStart(startOffset);
        // Do not write a leader epoch checkpoint that lacks the epochs of remote records. Until the
        // log start offset is checkpointed, the next recovery would derive it from the first epoch
        // in that file, and would thus drop the remote records.
        boolean wouldRaiseStart =
                request.start().isFromEpochs()
                        && !hasEpochFile
                        && startOffset < segments.getFirst().baseOffset();
        if (!wouldRaiseStart && !epochs.entries().equals(epochsOnDisk.entries())) {
            EpochCheckpoint.write(disk, directory, epochs.entries());
        }
        return epochs;
    }

    /// Checks whether the leader epoch checkpoint is older than the log, in the offsets that
    /// recovery has not scanned; see [OutdatedEpochs].
    ///
    /// @return the corrected epochs of the whole log, or null if the [#current] ones are correct
    private @Nullable LeaderEpochs correctIfOutdated(
            List<Segment> segments, long startOffset, long endOffset) throws IOException {
        if (epochsOnDisk.isEmpty() || startOffset >= endOffset) {
            return null;
        }
        LeaderEpochs known = current().truncateFromEnd(endOffset);
        var outdated = new OutdatedEpochs(epochsOnDisk, segments);
        if (summary != null && summary.logEndOffset() == endOffset) {
            // The last clean shutdown recorded a checksummed copy of the leader epochs. Unlike a
            // comparison with the log's last batch, it also reveals wrong earlier entries in the
            // epoch checkpoint.
            LeaderEpochs atShutdown = summary.epochs().truncateFromEnd(endOffset);
            long from = Math.max(startOffset, summary.logStartOffset());
            // The copy of a compacted log has no epoch for the offsets before its first batch.
            long firstKnown =
                    known.earliest() instanceof EpochEntry first ? first.startOffset() : from;
            if (atShutdown.divergence(known, from) < endOffset
                    && atShutdown.epochForOffset(Math.max(from, firstKnown)) >= 0
                    && outdated.confirms(atShutdown, endOffset)) {
                return atShutdown;
            }
        }
        if (!(scanned.first() instanceof EpochEntry first)) {
            // After a crash, the epoch checkpoint is rebuilt if the log's last batch contradicts
            // it. After a clean shutdown, the batch before that must contradict it too.
            return outdated.isOutdatedBelow(endOffset, request.trust() != Trust.CLEAN_STOP)
                    ? outdated.rebuild(startOffset, endOffset)
                    : null;
        }
        long scannedFrom = first.startOffset();
        if (epochsOnDisk.epochForOffset(scannedFrom) == first.epoch()) {
            return null;
        }
        // If the epoch checkpoint is wrong about the first local batch, although that was flushed,
        // it may also lack the leader epochs of the records in remote storage.
        boolean mayLackRemoteEpochs =
                scannedFrom < request.recoveryPoint()
                        && startOffset < scannedFrom
                        && scannedFrom == segments.getFirst().baseOffset();
        return mayLackRemoteEpochs || outdated.isOutdatedBelow(scannedFrom, true)
                ? outdated.rebuild(startOffset, scannedFrom)
                        .followedBy(known.truncateFromStart(scannedFrom))
                : null;
    }
}
