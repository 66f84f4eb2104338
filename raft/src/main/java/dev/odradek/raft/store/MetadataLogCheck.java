package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.Cut;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the recovery of the metadata log from taking damage for a torn write.
///
/// A controller that has lost flushed records refuses to start: it may have the only copy, and its
/// vote could elect a leader without them. A broker fetches them again.
final class MetadataLogCheck implements RecoveryCheck {
    private static final String REMEDY =
            "no record was removed. Restore the file, or, if a majority of the controllers runs, replace this metadata directory; see \"Recover a damaged metadata log\" in the recovery runbook";

    private final Path directory;
    private final boolean isController;
    private final LeaderEpochs epochs;
    private final FlushMark flushed;
    private long snapshotOffset;

    /// Thrown if a snapshot covers a damaged segment, so that the log can do without it.
    static final class ObsoleteDamageException extends IOException {
        /// The base offset of the segment after the damage.
        final long intactFrom;

        ObsoleteDamageException(Cut cut) {
            super(cut.file() + ": " + describe(cut));
            this.intactFrom = cut.nextBaseOffset();
        }
    }

    MetadataLogCheck(Disk disk, Path directory, boolean isController) throws IOException {
        this.directory = directory;
        this.isController = isController;
        this.epochs = readEpochs(disk, directory);
        List<String> names = disk.exists(directory) ? disk.list(directory) : List.of();
        for (String name : names) {
            SnapshotName snapshot = SnapshotName.parse(name);
            if (snapshot != null && snapshot.kind() == SnapshotName.Kind.COMPLETE) {
                snapshotOffset = Math.max(snapshotOffset, snapshot.id().offset());
            }
        }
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
        int checkpointed = epochs.epochForOffset(offset);
        return checkpointed >= 0 && epoch >= 0 && checkpointed != epoch;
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
        if (cut.nextBaseOffset() <= snapshotOffset) {
            throw new ObsoleteDamageException(cut);
        }
        // A power failure can keep a later unflushed batch and lose an earlier one. Assume so
        // only if the mark shows that they were unflushed.
        boolean isDamage =
                cut.offset() < flushed.offset() || (cut.hasLaterRecords() && !flushed.isOpen());
        if (isController && isDamage) {
            throw new MetadataFileException(cut.file(), describe(cut), REMEDY);
        }
    }

    private static String describe(Cut cut) {
        return "the log is corrupt at offset %d, byte %d (%s)"
                .formatted(cut.offset(), cut.position(), cut.reason());
    }

    @Override
    public void atEnd(long endOffset) {
        long end = Math.max(endOffset, snapshotOffset);
        if (isController && end < flushed.offset()) {
            throw new MetadataFileException(
                    directory,
                    "the log ends at offset %d, but was flushed up to offset %d, so a segment is missing or was shortened"
                            .formatted(end, flushed.offset()),
                    REMEDY);
        }
    }
}
