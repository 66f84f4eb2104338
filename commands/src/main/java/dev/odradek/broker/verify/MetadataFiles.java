package dev.odradek.broker.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.raft.store.FlushMark;
import dev.odradek.raft.store.QuorumStateFile;
import dev.odradek.raft.store.SnapshotName;
import dev.odradek.raft.store.SnapshotReader;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Verifies the files that the metadata log has in addition to those of any log.
record MetadataFiles(Disk disk, Path directory, VerifyFindings findings) {
    static boolean isMetadataLog(TopicPartition partition) {
        return partition.equals(new TopicPartition(InternalTopics.CLUSTER_METADATA, 0));
    }

    /// @return the state for the verification of the segments. The marker of a clean shutdown does
    ///   not apply to them
    RecordedState verify() {
        findings.read(
                directory.resolve(QuorumStateFile.NAME),
                Kind.DAMAGE,
                () -> new QuorumStateFile(disk, directory).read());
        List<String> names = findings.read(directory, Kind.DAMAGE, () -> disk.list(directory));
        long snapshotOffset = 0;
        for (String name : Objects.requireNonNullElse(names, List.<String>of())) {
            if (SnapshotName.parse(name) instanceof SnapshotName snapshot
                    && snapshot.kind() == SnapshotName.Kind.COMPLETE) {
                Path file = directory.resolve(name);
                if (findings.read(file, Kind.DAMAGE, () -> readSnapshot(file)) != null) {
                    snapshotOffset = Math.max(snapshotOffset, snapshot.id().offset());
                }
            }
        }
        FlushMark mark = findings.read(directory, Kind.NOTE, () -> FlushMark.read(disk, directory));
        return new RecordedState(
                false, false, mark == null ? 0 : mark.offset(), snapshotOffset, false, null);
    }

    private Path readSnapshot(Path file) throws IOException {
        try (var reader = SnapshotReader.open(disk, file)) {
            reader.forEachRemaining(_ -> {});
        }
        return file;
    }
}
