package dev.odradek.raft.store;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.raft.core.LogView;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.UnsupportedRecordException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log, the snapshots and the election state of one replica. A snapshot covers all records
/// before the log start offset. Source: Kafka class KafkaRaftLog.
@OwnedBy("the quorum's queue")
public final class MetadataStore implements LogView, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MetadataStore.class);

    private final Disk disk;
    private final Path directory;
    private final MetadataLog records;
    private final SnapshotFiles files;
    private final QuorumStateFile quorumState;
    private final TreeSet<OffsetAndEpoch> snapshots = new TreeSet<>();
    private boolean isIncomplete;

    private MetadataStore(Disk disk, Path directory, MetadataLog records) {
        this.disk = disk;
        this.directory = directory;
        this.records = records;
        this.files = new SnapshotFiles(disk, directory);
        this.quorumState = new QuorumStateFile(disk, directory);
        this.isIncomplete = new Marks(disk, directory).isSet(Mark.INCOMPLETE);
    }

    /// Recovers the directory. Partial and obsolete snapshots are deleted, and a log that ends
    /// before the latest snapshot is replaced by that snapshot.
    ///
    /// @param directory `<metadata.log.dir>/__cluster_metadata-0`, which contains `records`
    /// @throws MetadataFileException if no snapshot covers the records before the log start offset
    public static MetadataStore open(Disk disk, Path directory, MetadataLog records)
            throws IOException {
        var store = new MetadataStore(disk, directory, records);
        store.recoverSnapshots();
        store.maybeTruncateToLatestSnapshot();
        return store;
    }

    private void recoverSnapshots() throws IOException {
        var obsolete = new ArrayList<Path>();
        for (String name : disk.list(directory)) {
            SnapshotName snapshot = SnapshotName.parse(name);
            if (snapshot == null) {
                continue;
            }
            if (snapshot.kind() == SnapshotName.Kind.COMPLETE
                    && snapshot.id().offset() >= records.startOffset()) {
                snapshots.add(snapshot.id());
            } else {
                obsolete.add(directory.resolve(name));
            }
        }
        OffsetAndEpoch latest = latestSnapshot();
        if (records.startOffset() > 0 && latest == null) {
            throw new MetadataFileException(
                    directory,
                    "the log starts at offset "
                            + records.startOffset()
                            + ", but no snapshot covers the earlier records",
                    "the latest *.checkpoint file is missing; " + MetadataFileException.RESTORE);
        }
        // Only now: if the first segment is lost, an older snapshot is needed with its copy.
        for (Path file : obsolete) {
            log.info("Deleting incomplete or obsolete snapshot file {}", file);
            disk.delete(file);
        }
    }

    private void maybeTruncateToLatestSnapshot() throws IOException {
        OffsetAndEpoch latest = latestSnapshot();
        Integer latestEpoch = records.latestEpoch();
        int logEpoch = latestEpoch == null ? 0 : latestEpoch;
        if (latest != null
                && (latest.epoch() > logEpoch
                        || (latest.epoch() == logEpoch && latest.offset() > records.endOffset()))) {
            log.info(
                    "Truncating the metadata log fully: it ends at offset {}, before the latest"
                            + " snapshot {}",
                    records.endOffset(),
                    latest);
            records.truncateFullyAndStartAt(latest.offset());
            deleteSnapshotsBefore(latest);
        }
    }

    /// Returns an exception for a corrupt or unsupported batch at `offset` of this log.
    public MetadataFileException corruptLog(
            long offset, @Nullable String problem, @Nullable Throwable cause) {
        if (cause instanceof UnsupportedRecordException unsupported) {
            return MetadataFileException.unsupported(directory, "offset " + offset, unsupported);
        }
        String text = "the log is corrupt at offset " + offset + ": " + problem;
        String remedy = MetadataFileException.RESTORE;
        return cause == null
                ? new MetadataFileException(directory, text, remedy)
                : new MetadataFileException(directory, text, remedy, cause);
    }

    public Path directory() {
        return directory;
    }

    public Disk disk() {
        return disk;
    }

    public MetadataLog log() {
        return records;
    }

    public SnapshotFiles snapshotFiles() {
        return files;
    }

    public QuorumStateFile quorumState() {
        return quorumState;
    }

    @Override
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /// Records that the log has caught up with a leader's.
    public void markComplete() throws IOException {
        new Marks(disk, directory).clear(Mark.INCOMPLETE);
        isIncomplete = false;
        log.info(
                "The metadata log in {} is complete again, up to offset {}",
                directory,
                records.endOffset());
    }

    // --- Offsets and epochs ----------------------------------------------------------------------

    @Override
    public long startOffset() {
        return records.startOffset();
    }

    @Override
    public OffsetAndEpoch end() {
        return new OffsetAndEpoch(records.endOffset(), lastEpoch());
    }

    private int lastEpoch() {
        Integer epoch = records.latestEpoch();
        if (epoch != null) {
            return epoch;
        }
        OffsetAndEpoch latest = latestSnapshot();
        return latest == null ? 0 : latest.epoch();
    }

    @Override
    public OffsetAndEpoch endOfEpoch(int epoch) {
        OffsetAndEpoch end = records.endOfEpoch(epoch);
        if (end == null) {
            return end();
        }
        OffsetAndEpoch earliest = earliestSnapshot();
        return earliest != null && end.offset() == earliest.offset() && end.epoch() == epoch
                ? earliest
                : end;
    }

    @Override
    public @Nullable OffsetAndEpoch earliestSnapshot() {
        return snapshots.isEmpty() ? null : snapshots.first();
    }

    @Override
    public @Nullable OffsetAndEpoch latestSnapshot() {
        return snapshots.isEmpty() ? null : snapshots.last();
    }

    /// Returns the IDs of all snapshots, oldest first.
    public List<OffsetAndEpoch> snapshots() {
        return List.copyOf(snapshots);
    }

    public boolean hasSnapshot(OffsetAndEpoch id) {
        return snapshots.contains(id);
    }

    // --- Snapshots -------------------------------------------------------------------------------

    /// Whether a snapshot with this ID may be written. It must cover a committed prefix of this log
    /// that ends at a batch boundary.
    ///
    /// @return false if the snapshot already exists, or the log start offset has moved past it
    public boolean mayWriteSnapshot(OffsetAndEpoch id, long highWatermark) throws IOException {
        if (id.offset() < startOffset() || hasSnapshot(id)) {
            return false;
        }
        Invariant.check(
                id.offset() <= highWatermark,
                "snapshot %s beyond the high watermark %d",
                id,
                highWatermark);
        OffsetAndEpoch end = endOfEpoch(id.epoch());
        Invariant.check(
                end.epoch() == id.epoch() && end.offset() >= id.offset(),
                "snapshot %s of a log whose epoch ends at %s",
                id,
                end);
        Invariant.check(
                records.isBatchBoundary(id.offset()),
                "snapshot %s does not end at a batch boundary",
                id);
        return true;
    }

    /// Registers a snapshot that is durable under its final name. If a newer snapshot has replaced
    /// the log in the meantime, the file is deleted instead, because it ends before the log start
    /// offset.
    public void onSnapshotWritten(OffsetAndEpoch id) throws IOException {
        if (id.offset() < startOffset()) {
            disk.delete(files.path(id));
        } else {
            snapshots.add(id);
        }
    }

    /// Checks the offset from which the leader's records are about to replace the local ones.
    ///
    /// @param highWatermark as far as it is known since the node has started
    /// @throws MetadataFileException if later records are committed. The node would otherwise keep
    ///   their effects, and skip the leader's records at the same offsets.
    public void checkLeaderContinuesAt(long offset, long highWatermark) {
        long committed =
                latestSnapshot() instanceof OffsetAndEpoch latest
                        ? Math.max(latest.offset(), highWatermark)
                        : highWatermark;
        if (offset < committed) {
            throw new MetadataFileException(
                    directory,
                    "it has committed records up to offset %d that the quorum's leader lacks, as after a recovery from a lost majority"
                            .formatted(committed),
                    "move this directory to a backup, and start the node again");
        }
    }

    /// Replaces the log with a snapshot that was fetched because the log ended before it.
    public void replaceLogWith(OffsetAndEpoch id) throws IOException {
        snapshots.add(id);
        records.truncateFullyAndStartAt(id.offset());
        deleteSnapshotsBefore(id);
    }

    /// Applies retention. As long as the oldest snapshot is too old, or the log and the snapshots
    /// together are too large, deletes the oldest snapshot and advances the log start offset to the
    /// next snapshot. The latest snapshot is always kept.
    ///
    /// @param retentionBytes `metadata.max.retention.bytes`, negative for no limit
    /// @param retentionMs `metadata.max.retention.ms`, negative for no limit
    /// @param nowMs the current time, in milliseconds since the Unix epoch
    /// @return whether anything was deleted
    public boolean clean(long retentionBytes, long retentionMs, long nowMs) throws IOException {
        boolean cleaned = false;
        while (snapshots.size() > 1
                && (isTooLarge(retentionBytes) || isFirstTooOld(retentionMs, nowMs))) {
            OffsetAndEpoch next = snapshots.higher(snapshots.first());
            Invariant.check(next != null, "the oldest of several snapshots has no successor");
            if (next == null || next.offset() <= startOffset()) {
                break;
            }
            deleteAllBefore(next);
            cleaned = true;
        }
        return cleaned;
    }

    /// Deletes the segments and the snapshots that a committed snapshot makes unnecessary.
    public void deleteAllBefore(OffsetAndEpoch id) throws IOException {
        records.advanceStartOffset(id.offset());
        deleteSnapshotsBefore(id);
    }

    private boolean isTooLarge(long retentionBytes) throws IOException {
        if (retentionBytes < 0) {
            return false;
        }
        long total = records.sizeBytes();
        for (OffsetAndEpoch id : snapshots) {
            Long sizeBytes = files.sizeBytes(id);
            total += sizeBytes == null ? 0 : sizeBytes;
        }
        return total > retentionBytes;
    }

    private boolean isFirstTooOld(long retentionMs, long nowMs) throws IOException {
        if (retentionMs < 0) {
            return false;
        }
        try (var reader = files.open(snapshots.first())) {
            return nowMs - reader.lastContainedLogTimestampMs() > retentionMs;
        }
    }

    private void deleteSnapshotsBefore(OffsetAndEpoch id) throws IOException {
        while (snapshots.first().compareTo(id) < 0) {
            OffsetAndEpoch old = snapshots.removeFirst();
            log.info(
                    "Deleting snapshot {}, which is superseded by snapshot {}",
                    files.path(old),
                    id);
            disk.delete(files.path(old));
        }
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
