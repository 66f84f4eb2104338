package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The offsets at which the copies of stopped topics ended. Later offsets mean other records in
/// each cluster, and nothing in a writable log shows that point, so the stop stores it as
/// [MirrorNote#STOP]:
///
/// ```text
/// <end offset>:<source topic ID>:<source cluster ID>
/// ```
///
/// @param copied the recorded ends of the topics that the source still has
/// @param current the source's end offsets of those topics; -1 if unknown
public record StopPoints(Map<TopicPartition, Long> copied, Map<TopicPartition, Long> current) {
    static final StopPoints NONE = new StopPoints(Map.of(), Map.of());

    private static final Pattern NOTE = Pattern.compile("(\\d{1,18}):([^:]+):(.*)");

    /// Records the final `ends` of `mirrors`, except for halted ones, whose records may differ from
    /// the source's.
    public static CompletableFuture<?> record(
            RemoteCluster target,
            Map<String, TopicMirror> mirrors,
            Map<TopicPartition, Long> ends) {
        var notes = new TreeMap<TopicPartition, String>();
        ends.forEach((partition, end) -> {
            if (mirrors.get(partition.topic()) instanceof TopicMirror mirror
                    && mirror.haltReason().isEmpty()) {
                notes.put(
                        partition,
                        end + ":" + mirror.sourceTopicId() + ":" + mirror.sourceClusterId());
            }
        });
        return Notes.write(target, MirrorNote.STOP, notes);
    }

    static CompletableFuture<StopPoints> read(RemoteCluster source, RemoteCluster target) {
        return Notes.read(target, MirrorNote.STOP)
                .thenCompose(notes -> {
                    var copied = new TreeMap<TopicPartition, Long>();
                    notes.forEach((partition, note) ->
                            copied.compute(
                                    partition, (_, _) -> end(source.view(), partition, note)));
                    var topics = copied.keySet().stream().map(TopicPartition::topic).distinct();
                    return LogOffset.END
                            .read(source, source.view().partitions(topics.toList()))
                            .thenApply(ends -> {
                                ends.errors()
                                        .keySet()
                                        .forEach(each -> ends.values().put(each, -1L));
                                return new StopPoints(copied, ends.values());
                            });
                });
    }

    /// Returns null unless the note is about the topic that the source has now.
    private static @Nullable Long end(
            RemoteMetadata source, TopicPartition partition, String note) {
        Matcher fields = NOTE.matcher(note);
        return fields.matches()
                        && fields.group(3).equals(source.clusterId())
                        && source.topics().get(partition.topic())
                                instanceof RemoteMetadata.Topic topic
                        && List.of(topic.id().toString(), Uuid.ZERO.toString())
                                .contains(fields.group(2))
                ? Long.valueOf(fields.group(1))
                : null;
    }

    /// Returns the partitions in which the source has records that were not copied.
    List<TopicPartition> grown() {
        return current.entrySet().stream()
                .filter(end -> end.getValue() > copied.getOrDefault(end.getKey(), 0L))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns why no offset of a stopped topic may be copied, or null. A group may have written
    /// its output to any stopped topic, so none of them may have grown.
    @Nullable String generalObjection() {
        List<TopicPartition> grown = grown();
        if (!grown.isEmpty()) {
            return "the target lacks records of %s, which may be its output"
                    .formatted(grown.getFirst());
        }
        return current.containsValue(-1L)
                ? "the source's end of a stopped topic is unknown at the moment"
                : null;
    }

    /// Returns why this offset of the source may mean another record on the target, or null.
    @Nullable String objection(TopicPartition partition, long offset) {
        Long end = copied.get(partition);
        if (end == null) {
            return "it is not recorded up to which offset %s is a copy".formatted(partition);
        }
        if (offset > end) {
            return "the copy of %s ended at offset %s".formatted(partition, end);
        }
        long sourceEnd = current.getOrDefault(partition, -1L);
        return 0 <= sourceEnd && sourceEnd < end
                ? "the source has lost records of " + partition
                : null;
    }
}
