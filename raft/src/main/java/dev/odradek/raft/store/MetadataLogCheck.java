package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.Cut;
import dev.odradek.log.recover.DamagedFiles;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.log.recover.RecoveryRules;
import dev.odradek.log.recover.RecoveryRules.EndOffset;
import dev.odradek.log.recover.RecoveryRules.MetadataCut;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.HeaderRules;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.BatchVisitor;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the recovery of the metadata log from taking damage for a torn write, and applies the
/// [DamagePolicy] before any flushed record is removed.
final class MetadataLogCheck implements RecoveryCheck {
    private static final Logger log = LoggerFactory.getLogger(MetadataLogCheck.class);
    private static final String REMEDY = "no record was removed; " + MetadataFileException.RESTORE;

    private final Disk disk;
    private final Path directory;
    private final DamagePolicy policy;
    private final LeaderEpochs epochs;
    private final FlushMark flushed;
    private final long snapshotOffset;
    private final DamagedFiles kept;
    private boolean hasLoss;

    /// Thrown if a snapshot covers the damaged records, so that the log can do without them.
    static final class ObsoleteDamageException extends IOException {
        /// The base offset of the segment after the damage.
        final long intactFrom;

        ObsoleteDamageException(Cut cut, long intactFrom) {
            super(cut.file() + ": " + describe(cut));
            this.intactFrom = intactFrom;
        }
    }

    /// @param snapshotOffset the end offset of the latest intact snapshot, or 0
    MetadataLogCheck(
            Disk disk, Path directory, DamagePolicy policy, long snapshotOffset, long nowMs)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.policy = policy;
        this.kept = new DamagedFiles(disk, directory, nowMs);
        this.snapshotOffset = snapshotOffset;
        this.epochs = readEpochs(disk, directory);
        List<String> names = disk.exists(directory) ? disk.list(directory) : List.of();
        FlushMark mark = FlushMark.read(disk, directory);
        // Emptying the directory with `rm *` leaves the mark behind.
        boolean isEmptied =
                names.stream()
                        .allMatch(name -> name.startsWith(".") || SnapshotName.parse(name) != null);
        this.flushed =
                isEmptied || contradictsEpochs(mark.offset() - 1, mark.epoch())
                        ? FlushMark.NONE
                        : mark;
    }

    private static LeaderEpochs readEpochs(Disk disk, Path directory) throws IOException {
        try {
            return LeaderEpochs.of(EpochCheckpoint.read(disk, directory));
        } catch (CorruptCheckpointException _) {
            // Recovery reports the file, and rebuilds it.
            return LeaderEpochs.EMPTY;
        }
    }

    private boolean contradictsEpochs(long offset, int epoch) {
        return epoch >= 0 && HeaderRules.contradicts(epochs, offset, epoch);
    }

    @Override
    public boolean isContiguous() {
        return true;
    }

    /// Checks the two fields that the CRC does not cover.
    @Override
    public @Nullable String problem(RecordBatchView batch, long expectedOffset) {
        if (batch.baseOffset() != expectedOffset) {
            return "the batch has base offset " + batch.baseOffset();
        }
        int epoch = batch.partitionLeaderEpoch();
        if (expectedOffset < flushed.offset()
                && (epoch < 0 || contradictsEpochs(expectedOffset, epoch))) {
            return "the batch has epoch " + epoch + ", which differs from leader-epoch-checkpoint";
        }
        return null;
    }

    @Override
    public void beforeCut(Cut cut) throws IOException {
        var evidence =
                new MetadataCut(
                        cut.nextBaseOffset() <= snapshotOffset,
                        cut.offset() < snapshotOffset,
                        cut.offset() < flushed.offset(),
                        cut.hasLaterRecords(),
                        flushed.isOpen());
        switch (RecoveryRules.decide(evidence)) {
            case CUT -> {}
            case DROP_SEGMENT -> throw new ObsoleteDamageException(cut, cut.nextBaseOffset());
            case RESUME_AT_SNAPSHOT -> {
                if (positionAfterSnapshot(cut) instanceof Integer position) {
                    kept.splitOff(cut.file(), position, snapshotOffset);
                    throw new ObsoleteDamageException(cut, snapshotOffset);
                }
                onLoss(cut.file(), describe(cut));
            }
            case REPORT_LOSS -> onLoss(cut.file(), describe(cut));
        }
    }

    /// Returns the position in the damaged segment at which the snapshot ends, or null if damage
    /// hides that position and later records may exist.
    private @Nullable Integer positionAfterSnapshot(Cut cut) throws IOException {
        var extent =
                SegmentExtent.of(
                        cut.file(),
                        cut.offset(),
                        cut.nextBaseOffset(),
                        cut.position() + cut.invalidBytes());
        var boundaries = new ArrayList<Integer>();
        BatchVisitor search =
                (batch, position) -> {
                    if (batch.baseOffset() == snapshotOffset) {
                        boundaries.add(position);
                    } else if (batch.nextOffset() == snapshotOffset) {
                        boundaries.add(position + batch.sizeBytes());
                    }
                };
        var inspection = new BatchInspection(extent, search).fromDamage(cut.position());
        try (DiskFile file = disk.open(cut.file(), Disk.Access.READ)) {
            inspection.finish(file, BatchFileScan.SCAN_CHUNK_BYTES);
        }
        if (!boundaries.isEmpty()) {
            return boundaries.getFirst();
        }
        boolean endsWithSnapshot =
                cut.nextBaseOffset() == Long.MAX_VALUE
                        && inspection.nextOffset() < snapshotOffset
                        && flushed.offset() <= snapshotOffset;
        return endsWithSnapshot ? extent.sizeBytes() : null;
    }

    private void onLoss(Path file, String problem) throws IOException {
        hasLoss = true;
        switch (policy) {
            case REFUSE -> throw new MetadataFileException(file, problem, REMEDY);
            case ABSTAIN_AND_FETCH -> {
                log.error(
                        "{}: {}. Fetching the records again from the quorum. Check the disk, which may be failing",
                        file,
                        problem);
                new Marks(disk, directory).set(Mark.INCOMPLETE);
            }
            case FETCH -> {}
        }
    }

    private static String describe(Cut cut) {
        return "the log is corrupt at offset %d, byte %d (%s)"
                .formatted(cut.offset(), cut.position(), cut.reason());
    }

    @Override
    public void atEnd(long endOffset) throws IOException {
        long end = Math.max(endOffset, snapshotOffset);
        if (!hasLoss && RecoveryRules.isLoss(new EndOffset(end, flushed.offset()))) {
            onLoss(
                    directory,
                    "the log ends at offset %d, but was flushed up to offset %d, so a segment is missing or was shortened"
                            .formatted(end, flushed.offset()));
        }
    }
}
