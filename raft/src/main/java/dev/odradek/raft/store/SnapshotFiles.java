package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The snapshot files of a directory, independent of the log. Used by formatting and by
/// [MetadataStore].
public final class SnapshotFiles {
    private final Disk disk;
    private final Path directory;

    /// @param directory `<metadata.log.dir>/__cluster_metadata-0`
    public SnapshotFiles(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    public Path path(OffsetAndEpoch id) {
        return directory.resolve(SnapshotName.of(id));
    }

    /// Creates a snapshot and writes its header.
    ///
    /// @param nowMs the timestamp of the batches, in milliseconds since the Unix epoch
    /// @param uniqueSuffix distinguishes the temporary file from other attempts at the same
    ///   snapshot
    /// @param kraftVersion the `kraft.version` at the snapshot's end offset
    /// @param voters the voters at the snapshot's end offset, or null if the log has no voter set
    public SnapshotWriter create(
            OffsetAndEpoch id,
            long lastContainedLogTimestampMs,
            long nowMs,
            String uniqueSuffix,
            short kraftVersion,
            @Nullable VoterSet voters)
            throws IOException {
        var writer =
                new SnapshotWriter(
                        disk,
                        directory.resolve(SnapshotName.partial(id, uniqueSuffix)),
                        path(id),
                        id.epoch(),
                        nowMs,
                        BatchCodec.BATCH_BYTES_MAX);
        try {
            writer.header(lastContainedLogTimestampMs, kraftVersion, voters);
            return writer;
        } catch (IOException e) {
            try (writer) {
                throw e;
            }
        }
    }

    /// Writes the snapshot at offset 0 of a dynamic quorum without data records, as releases before
    /// Kafka 4.4 do.
    public void writeBootstrap(short kraftVersion, VoterSet voters, long nowMs) throws IOException {
        writeBootstrap(kraftVersion, voters, List.of(), nowMs);
    }

    /// Writes the snapshot at offset 0. Creates the directory if it is missing. Source: KIP-853,
    /// KIP-1170.
    ///
    /// @param voters the initial voters; null if they are static or discovered later
    /// @param records the records that the first active controller appends to the log
    /// @param nowMs the current time, in milliseconds since the Unix epoch
    public void writeBootstrap(
            short kraftVersion,
            @Nullable VoterSet voters,
            List<VersionedRecord> records,
            long nowMs)
            throws IOException {
        disk.createDirectories(directory);
        try (var writer =
                create(OffsetAndEpoch.ZERO, nowMs, nowMs, "format", kraftVersion, voters)) {
            writer.append(records);
            writer.finish();
        }
    }

    public SnapshotReader open(OffsetAndEpoch id) throws IOException {
        return SnapshotReader.open(disk, path(id));
    }

    /// Whether all batches of a snapshot have their checksums, up to its footer. Decodes no
    /// records.
    public boolean isIntact(OffsetAndEpoch id, Disk.Access access) throws IOException {
        try (DiskFile file = disk.open(path(id), access)) {
            if (file.sizeBytes() > Integer.MAX_VALUE) {
                // Too large for a scan; SnapshotReader finds any damage.
                return true;
            }
            try (var scan =
                    new BatchFileScan(
                            file, 0, (int) file.sizeBytes(), BatchFileScan.SCAN_CHUNK_BYTES)) {
                boolean endsWithFooter = false;
                while (scan.nextVerified()) {
                    endsWithFooter = scan.position() > 0 && scan.batch().isControl();
                }
                return endsWithFooter && !scan.hasEndedEarly();
            }
        }
    }

    /// @return null if the snapshot does not exist
    public @Nullable Long sizeBytes(OffsetAndEpoch id) throws IOException {
        return disk.exists(path(id)) ? disk.sizeBytes(path(id)) : null;
    }

    /// Reads the bytes `[position, position + bytesMax)` of a snapshot, or fewer at its end.
    ///
    /// @return a heap buffer that needs no release
    public ByteBuf read(OffsetAndEpoch id, long position, int bytesMax) throws IOException {
        try (DiskFile file = disk.open(path(id), Disk.Access.READ)) {
            long left = Math.max(0, file.sizeBytes() - position);
            var bytes = ByteBuffer.allocate((int) Math.min(left, Math.max(0, bytesMax)));
            file.read(bytes, position);
            return Unpooled.wrappedBuffer(bytes.array(), 0, bytes.position());
        }
    }
}
