package dev.odradek.broker.mirror.groups;

import static dev.odradek.broker.mirror.cluster.NameList.abbreviate;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Settles the groups for a planned stop, after the selected groups' offsets in the mirrors are
/// copied. It compares all groups in those mirrors, and in the writable topics that `--topics`
/// matches or that a selected group reads.
///
/// | A group | in a mirror | in a writable topic |
/// | --- | --- | --- |
/// | selected, and behind on the target or rewound | was copied | is copied if that is safe; named |
/// | selected, and moved ahead on the target | has failed the stop | named |
/// | selected, and unreadable | has failed the stop | has failed the stop, or named |
/// | with offsets only on the target | named | named |
/// | not selected, and different, active or unreadable | named | named |
public final class FinalOffsets {
    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Selection topics;
    private final Selection groups;
    private final Map<String, Set<TopicPartition>> copiedLate = new TreeMap<>();
    private Map<String, Map<TopicPartition, Committed>> expiring = Map.of();
    private List<StopWarning> differences = List.of();
    private Set<String> writable = Set.of();
    private StopPoints points = StopPoints.NONE;

    public FinalOffsets(
            RemoteCluster source, RemoteCluster target, Selection topics, Selection groups) {
        this.source = source;
        this.target = target;
        this.topics = topics;
        this.groups = groups;
    }

    /// Compares the groups, and copies the late offsets of writable topics where that is safe.
    ///
    /// @param requireOutputCopied fails unless the mirrors have all that the source has now
    public CompletableFuture<?> settle(
            Set<String> mirrors, Supplier<CompletableFuture<?>> requireOutputCopied) {
        return compare(mirrors)
                .thenCompose(found -> {
                    found.requireNoTypo();
                    GroupRound late = found.lateOffsets();
                    return late.offsets().isEmpty()
                            ? completedFuture(found)
                            : requireOutputCopied
                                    .get()
                                    .thenCompose(_ -> copy(late))
                                    .thenCompose(_ -> compare(mirrors));
                })
                .thenAccept(found -> {
                    differences = found.warnings();
                    expiring = found.expiringOffsets();
                });
    }

    private CompletableFuture<?> copy(GroupRound late) {
        // Note the groups first, because a commit can succeed although its response is lost.
        late.offsets()
                .forEach((group, offsets) ->
                        copiedLate
                                .computeIfAbsent(group, _ -> new TreeSet<>())
                                .addAll(offsets.keySet()));
        return points.recordLate(target, late)
                .thenCompose(_ -> new OffsetCopier(source, target, late).copyListed())
                .thenAccept(OffsetsOutcome::requireComplete);
    }

    /// Restarts the retention of the offsets that the latest [#settle] found.
    public CompletableFuture<?> renew() {
        return OffsetWriter.renew(target, expiring).thenAccept(OffsetsOutcome::requireComplete);
    }

    /// Returns what the latest [#settle] found.
    public List<StopWarning> warnings() {
        var warnings = new ArrayList<>(describeGrowth());
        copiedLate.forEach((group, copied) -> {
            List<TopicPartition> partitions = List.copyOf(copied);
            String text =
                    "had read on or was rewound in the source, so its offsets were copied into topics that were already writable: "
                            + abbreviate(partitions);
            warnings.add(StopWarning.group(group, partitions, text));
        });
        warnings.addAll(differences);
        return warnings;
    }

    private CompletableFuture<GroupComparison> compare(Set<String> mirrors) {
        return GroupSnapshot.read(source)
                .thenCompose(from ->
                        GroupSnapshot.read(target).thenCompose(to -> compare(mirrors, from, to)));
    }

    private CompletableFuture<GroupComparison> compare(
            Set<String> mirrors, GroupSnapshot from, GroupSnapshot to) {
        return writableTopics(mirrors, from)
                .thenCompose(found -> {
                    writable = found;
                    return stopPoints(to);
                })
                .thenApply(found -> {
                    points = found;
                    return new GroupComparison(from, to, groups, mirrors, writable, points);
                });
    }

    /// Returns the ordinary topics of the target that are selected, or that a selected group reads
    /// in the source and the user has not excluded.
    private CompletableFuture<Set<String>> writableTopics(Set<String> mirrors, GroupSnapshot from) {
        var selected = new TreeSet<>(MirroredTopics.select(target.view(), topics));
        selected.removeAll(mirrors);
        var read = new TreeSet<String>();
        from.offsets().values().keySet().stream()
                .filter(groups)
                .flatMap(group -> from.of(group).keySet().stream())
                .forEach(partition -> read.add(partition.topic()));
        read.retainAll(Set.copyOf(MirroredTopics.select(target.view(), Selection.ALL)));
        read.removeIf(name -> topics.test(name) || topics.excludes(name));
        return TopicConfigs.read(target, read)
                .thenApply(configs -> {
                    configs.values().values().removeIf(each -> each.mirror() != null);
                    selected.addAll(configs.values().keySet());
                    selected.retainAll(source.view().topics().keySet());
                    return selected;
                });
    }

    /// Reads the stop points, if there can be any. Without them, late offsets are only named.
    private CompletableFuture<StopPoints> stopPoints(GroupSnapshot to) {
        if (writable.isEmpty()) {
            return completedFuture(StopPoints.NONE);
        }
        return StopPoints.read(source, target)
                .exceptionally(failure -> {
                    String reason = MirrorException.reason(failure);
                    // A target without groups may be unable to create its offsets topic.
                    if (MirrorException.isRetriable(failure) && !to.protocolTypes().isEmpty()) {
                        throw new MirrorException(reason);
                    }
                    return StopPoints.NONE;
                });
    }

    private List<StopWarning> describeGrowth() {
        var warnings = new ArrayList<StopWarning>();
        points.grown().stream()
                .filter(partition -> writable.contains(partition.topic()))
                .collect(groupingBy(TopicPartition::topic, TreeMap::new, toList()))
                .forEach((topic, partitions) -> {
                    List<String> starts =
                            partitions.stream()
                                    .map(each -> each + " from offset " + points.end(each))
                                    .toList();
                    String text =
                            "has records on the source that were not copied before it became writable: "
                                    + abbreviate(starts);
                    warnings.add(StopWarning.topic(topic, partitions, text));
                });
        return warnings;
    }
}
