package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `bootstrap.checkpoint` file: the records, mainly feature levels, with which the first
/// controller initializes an empty metadata log. Kafka 4.4 writes them to the snapshot at offset 0
/// instead (KIP-1170). Source: Kafka class BootstrapMetadata.
public final class BootstrapFile {
    public static final String NAME = "bootstrap.checkpoint";

    private BootstrapFile() {}

    /// Returns the records with which an empty metadata log begins: the data records of the
    /// snapshot at offset 0, or if there are none, those of `bootstrap.checkpoint`.
    ///
    /// @return an empty list if formatting wrote no such records; the log then begins with the
    ///   latest features
    /// @throws MetadataFileException if a file is corrupt
    public static List<VersionedRecord> initialRecords(Disk disk, Path metadataLogDir)
            throws IOException {
        Path partition = metadataLogDir.resolve(PartitionMetadataLog.DIRECTORY_NAME);
        List<VersionedRecord> records =
                records(disk, new SnapshotFiles(disk, partition).path(OffsetAndEpoch.ZERO));
        if (records == null || records.isEmpty()) {
            records = read(disk, metadataLogDir);
        }
        return records == null ? List.of() : records;
    }

    /// @param logDirectory the metadata directory
    /// @return null if the file does not exist; the log then begins with the latest features
    /// @throws MetadataFileException if the file is corrupt
    public static @Nullable List<VersionedRecord> read(Disk disk, Path logDirectory)
            throws IOException {
        return records(disk, logDirectory.resolve(NAME));
    }

    private static @Nullable List<VersionedRecord> records(Disk disk, Path path)
            throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        var records = new ArrayList<VersionedRecord>();
        try (var reader = SnapshotReader.open(disk, path)) {
            while (reader.hasNext()) {
                records.addAll(reader.next().records());
            }
        } catch (UncheckedIOException e) {
            // The iterator had to wrap the checked exception. The wrapper's message names the file.
            throw new IOException(e.getMessage(), e.getCause());
        }
        return records;
    }

    /// @param nowMs the timestamp of the batches, in milliseconds since the Unix epoch
    public static void write(
            Disk disk, Path logDirectory, List<VersionedRecord> records, long nowMs)
            throws IOException {
        try (var writer =
                new SnapshotWriter(
                        disk,
                        logDirectory.resolve(NAME + ".tmp"),
                        logDirectory.resolve(NAME),
                        0,
                        nowMs,
                        BatchCodec.BATCH_BYTES_MAX)) {
            writer.header(0, (short) 0, null);
            writer.append(records);
            writer.finish();
        }
    }
}
