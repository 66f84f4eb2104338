package dev.odradek.broker.mirror.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Reads and writes [MirrorNote]s on the target. A failure is permanent only if a permission is
/// missing.
final class Notes {
    /// A commit becomes one batch of the offsets topic, which must not exceed its size limit.
    private static final int COMMIT_BYTES_MAX = 256 << 10;

    /// The approximate size of a commit record, without the topic name and the note.
    private static final int RECORD_BYTES = 100;

    private Notes() {}

    static CompletableFuture<SortedMap<TopicPartition, String>> read(
            RemoteCluster target, MirrorNote kind) {
        return read(new RemoteGroups(target), kind);
    }

    private static CompletableFuture<SortedMap<TopicPartition, String>> read(
            RemoteGroups reader, MirrorNote kind) {
        return reader.find(List.of(kind.groupId()), Set.of())
                .thenApply(found -> {
                    found.errors().values().forEach(error -> check("read", kind, error.code()));
                    var notes = new TreeMap<TopicPartition, String>();
                    found.values()
                            .getOrDefault(kind.groupId(), Map.of())
                            .forEach((partition, each) -> notes.put(partition, each.metadata()));
                    return notes;
                });
    }

    /// Replaces the notes of these partitions, and keeps all others.
    static CompletableFuture<?> write(
            RemoteCluster target, MirrorNote kind, Map<TopicPartition, String> notes) {
        if (notes.isEmpty()) {
            return completedFuture(true);
        }
        var reader = new RemoteGroups(target);
        return read(reader, kind)
                .thenCompose(_ ->
                        Futures.inBatches(
                                notes.entrySet(),
                                each ->
                                        RECORD_BYTES
                                                + each.getKey().topic().length()
                                                + each.getValue().length(),
                                COMMIT_BYTES_MAX,
                                batch -> commit(target, reader, kind, batch)));
    }

    /// The commit has no condition, so that it also repairs a reset of all groups' offsets.
    private static CompletableFuture<?> commit(
            RemoteCluster target,
            RemoteGroups reader,
            MirrorNote kind,
            List<Map.Entry<TopicPartition, String>> notes) {
        var commits = new TreeMap<TopicPartition, Committed>();
        for (var note : notes) {
            commits.put(note.getKey(), new Committed(MirrorNote.NO_OFFSET, note.getValue(), -1));
        }
        String group = kind.groupId();
        return OffsetWriter.commit(
                        target, reader.coordinator(group), group, commits, _ -> List.of())
                .thenAccept(error -> check("write", kind, error));
    }

    private static void check(String action, MirrorNote kind, ErrorCode error) {
        if (error == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
            throw new MirrorException(
                    "The user of the target needs the permission READ on group %s, and to change it also ALTER on the cluster"
                            .formatted(kind.groupId()),
                    true);
        }
        if (error != ErrorCode.NONE) {
            throw new MirrorException(
                    "Cannot %s group %s on the target: %s"
                            .formatted(action, kind.groupId(), error));
        }
    }
}
