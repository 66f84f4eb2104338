package dev.odradek.broker.storage;

import dev.odradek.base.disk.Disk;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files in a controller's metadata directory from which a new cluster gets its features, SCRAM
/// users and voters.
///
/// Kafka 4.4 keeps all of them in the snapshot at offset 0 (KIP-1170). Older releases read features
/// and users only from `bootstrap.checkpoint`, and either skip the data records of that snapshot or
/// mistake them for committed state. Kafka 4.4 reads both layouts, so the older one is written for
/// every `metadata.version` that an older release supports.
final class InitialMetadata {
    private final Disk disk;
    private final Path directory;
    private final Path partition;

    /// @param directory the metadata directory, which has no `meta.properties` yet
    InitialMetadata(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.partition = directory.resolve(NodeDirectories.METADATA_PARTITION);
    }

    /// Writes the files durably, and deletes those of an interrupted format that would contradict
    /// them.
    ///
    /// @param voters the initial voters; null if they are static or discovered later
    void write(
            FeatureLevels features,
            List<VersionedRecord> records,
            @Nullable VoterSet voters,
            long nowMs)
            throws IOException {
        var snapshots = new SnapshotFiles(disk, partition);
        if (features.metadataVersion().isAtLeast(MetadataVersion.V4_4_IV0)) {
            snapshots.writeBootstrap(features.kraftVersion(), voters, records, nowMs);
            disk.delete(directory.resolve(BootstrapFile.NAME));
        } else {
            BootstrapFile.write(disk, directory, records, nowMs);
            if (voters != null) {
                snapshots.writeBootstrap(features.kraftVersion(), voters, nowMs);
            } else if (disk.exists(snapshots.path(OffsetAndEpoch.ZERO))) {
                disk.delete(snapshots.path(OffsetAndEpoch.ZERO));
                disk.syncDirectory(partition);
            }
        }
        // A power failure must not keep meta.properties and lose the entry of the snapshot's
        // directory.
        disk.syncDirectory(directory);
    }

    /// Whether an interrupted format left SCRAM users here. Once a node has run on the directory,
    /// the users are in the metadata log and these files no longer matter.
    boolean hasUsersOfInterruptedFormat() throws IOException {
        if (disk.exists(partition)
                && disk.list(partition).stream().anyMatch(name -> name.endsWith(".log"))) {
            return false;
        }
        return BootstrapFile.initialRecords(disk, directory).stream()
                .anyMatch(record -> record.message() instanceof UserScramCredentialRecord);
    }
}
