package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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
        writer.header(lastContainedLogTimestampMs, kraftVersion, voters);
        return writer;
    }

    /// Writes the bootstrap snapshot of a dynamic quorum: at offset 0, without data records.
    /// Creates the directory if it is missing. Source: Kafka 4.3.1 Formatter.
    ///
    /// @param nowMs the current time, in milliseconds since the Unix epoch
    public void writeBootstrap(short kraftVersion, VoterSet voters, long nowMs) throws IOException {
        disk.createDirectories(directory);
        try (var writer =
                create(OffsetAndEpoch.ZERO, nowMs, nowMs, "format", kraftVersion, voters)) {
            writer.finish();
        }
    }

    public SnapshotReader open(OffsetAndEpoch id) throws IOException {
        return SnapshotReader.open(disk, path(id));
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
