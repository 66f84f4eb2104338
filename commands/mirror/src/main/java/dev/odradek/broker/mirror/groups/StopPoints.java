package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The [StopPoint]s of the source's topics that are already writable on the target. They decide
/// whether it is still safe to copy an offset.
public final class StopPoints {
    static final StopPoints NONE = new StopPoints(Map.of(), Map.of());

    private final Map<TopicPartition, StopPoint> points;

    /// The source's end offsets of those topics; -1 if unknown.
    private final Map<TopicPartition, Long> sourceEnds;

    private StopPoints(Map<TopicPartition, StopPoint> points, Map<TopicPartition, Long> ends) {
        this.points = points;
        this.sourceEnds = ends;
    }

    /// Records the final `ends` of `mirrors` and the offsets that groups have there. Halted mirrors
    /// are omitted, because their records may differ from the source's.
    public static CompletableFuture<?> record(
            RemoteCluster target,
            Map<String, TopicMirror> mirrors,
            Map<TopicPartition, Long> ends) {
        var points = new TreeMap<TopicPartition, StopPoint>();
        ends.forEach((partition, end) -> {
            if (mirrors.get(partition.topic()) instanceof TopicMirror mirror
                    && mirror.haltReason().isEmpty()) {
                points.put(partition, StopPoint.of(mirror, end));
            }
        });
        if (points.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return new RemoteGroups(target)
                .read(Selection.ALL)
                .thenCompose(groups -> store(target, points, groups.values()));
    }

    /// Adds offsets that are about to be copied, so that they do not count as changes later.
    CompletableFuture<?> recordLate(RemoteCluster target, GroupRound late) {
        var changed = new TreeMap<TopicPartition, StopPoint>();
        for (var offsets : late.offsets().values()) {
            offsets.keySet().forEach(each -> changed.compute(each, (_, _) -> points.get(each)));
        }
        return store(target, changed, late.offsets());
    }

    private static CompletableFuture<?> store(
            RemoteCluster target,
            Map<TopicPartition, StopPoint> points,
            Map<String, Map<TopicPartition, Committed>> groups) {
        groups.forEach((group, offsets) ->
                offsets.forEach((partition, committed) -> {
                    if (points.get(partition) instanceof StopPoint point) {
                        point.addOffset(group, committed.offset());
                    }
                }));
        var notes = new TreeMap<TopicPartition, String>();
        points.forEach((partition, point) -> notes.put(partition, point.toString()));
        return Notes.write(target, MirrorNote.STOP, notes);
    }

    static CompletableFuture<StopPoints> read(RemoteCluster source, RemoteCluster target) {
        return Notes.read(target, MirrorNote.STOP).thenCompose(notes -> of(source, notes));
    }

    private static CompletableFuture<StopPoints> of(
            RemoteCluster source, Map<TopicPartition, String> notes) {
        var points = new TreeMap<TopicPartition, StopPoint>();
        notes.forEach((partition, note) -> {
            if (StopPoint.parse(note) instanceof StopPoint point
                    && point.isOf(source.view(), partition.topic())) {
                points.put(partition, point);
            }
        });
        var topics = points.keySet().stream().map(TopicPartition::topic).distinct().toList();
        return LogOffset.END
                .read(source, source.view().partitions(topics))
                .thenApply(ends -> {
                    ends.errors().keySet().forEach(each -> ends.values().put(each, -1L));
                    return new StopPoints(points, ends.values());
                });
    }

    /// Returns the offset at which the copy of a partition ended, or 0 if none is recorded.
    long end(TopicPartition partition) {
        return points.get(partition) instanceof StopPoint point ? point.end() : 0;
    }

    /// Returns the partitions in which the source has records that were not copied.
    List<TopicPartition> grown() {
        return sourceEnds.entrySet().stream()
                .filter(each -> each.getValue() > end(each.getKey()))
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
        return sourceEnds.containsValue(-1L)
                ? "the source's end of a stopped topic is unknown at the moment"
                : null;
    }

    /// Returns why the group's offset on the source must not replace `copy`, or null.
    @Nullable String objection(
            String group, TopicPartition partition, Committed original, @Nullable Committed copy) {
        StopPoint point = points.get(partition);
        if (point == null) {
            return "it is not recorded up to which offset %s is a copy".formatted(partition);
        }
        if (copy != null && !point.hasOffset(group, copy.offset())) {
            return "its offset in %s may have been set on the target".formatted(partition);
        }
        if (original.offset() > point.end()) {
            return "the copy of %s ended at offset %s".formatted(partition, point.end());
        }
        long sourceEnd = sourceEnds.getOrDefault(partition, -1L);
        return 0 <= sourceEnd && sourceEnd < point.end()
                ? "the source has lost records of " + partition
                : null;
    }
}
