package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetsCopy;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Topics whose group offsets were last copied at the same time.
///
/// @param copy null if no complete copy is recorded
public record OffsetsAge(List<String> topics, @Nullable OffsetsCopy copy) {
    /// Keeps a note far below `offset.metadata.max.bytes`.
    private static final int SELECTION_CHARS_MAX = 200;

    /// Returns the latest complete copy of each topic that has one recorded.
    public static CompletableFuture<Map<String, OffsetsCopy>> read(RemoteCluster target) {
        return Notes.read(target, MirrorNote.OFFSETS_COPY)
                .thenApply(notes -> {
                    var copies = new TreeMap<String, OffsetsCopy>();
                    notes.forEach((partition, note) ->
                            copies.compute(partition.topic(), (_, _) -> OffsetsCopy.parse(note)));
                    return copies;
                });
    }

    /// Records that the target has all offsets that `groups` had in `topics` at the given time.
    static CompletableFuture<?> record(
            RemoteCluster target, Collection<String> topics, Selection groups, long timeMs) {
        String selection = groups.toString();
        if (selection.equals(Selection.ALL.toString())) {
            selection = "";
        } else if (selection.length() > SELECTION_CHARS_MAX) {
            selection = selection.substring(0, SELECTION_CHARS_MAX) + "...";
        }
        return write(target, topics, new OffsetsCopy(timeMs, selection).toString());
    }

    /// Removes the recorded copies of `topics`.
    public static CompletableFuture<?> erase(RemoteCluster target, Collection<String> topics) {
        return write(target, topics, "");
    }

    private static CompletableFuture<?> write(
            RemoteCluster target, Collection<String> topics, String note) {
        var notes = new TreeMap<TopicPartition, String>();
        topics.forEach(topic -> notes.put(new TopicPartition(topic, 0), note));
        return Notes.write(target, MirrorNote.OFFSETS_COPY, notes);
    }

    /// Groups `topics` by their entries in `copies`.
    public static List<OffsetsAge> of(Collection<String> topics, Map<String, OffsetsCopy> copies) {
        var ages = new LinkedHashMap<Optional<OffsetsCopy>, OffsetsAge>();
        for (String topic : topics) {
            ages.computeIfAbsent(
                            Optional.ofNullable(copies.get(topic)),
                            copy -> new OffsetsAge(new ArrayList<>(), copy.orElse(null)))
                    .topics
                    .add(topic);
        }
        return List.copyOf(ages.values());
    }
}
