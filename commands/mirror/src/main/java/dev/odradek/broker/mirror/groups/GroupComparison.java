package dev.odradek.broker.mirror.groups;

import static dev.odradek.broker.mirror.cluster.NameList.abbreviate;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares all groups of two clusters, selected or not, in the topics of a planned stop. It sends
/// no request.
final class GroupComparison {

    /// How a group's offset on the target relates to the source's.
    private enum Difference {
        BEHIND("is behind on the target"),
        AHEAD("is ahead on the target"),
        ONLY_ON_TARGET("has offsets only on the target"),
        METADATA("has other commit metadata on the target");

        private final String text;

        Difference(String text) {
            this.text = text;
        }

        static @Nullable Difference of(@Nullable Committed original, @Nullable Committed copy) {
            if (original == null) {
                return ONLY_ON_TARGET;
            }
            if (copy == null || copy.offset() < original.offset()) {
                return BEHIND;
            }
            if (copy.offset() > original.offset()) {
                return AHEAD;
            }
            return copy.metadata().equals(original.metadata()) ? null : METADATA;
        }
    }

    private final GroupSnapshot source;
    private final GroupSnapshot target;
    private final Selection selection;
    private final Set<String> mirrors;
    private final Set<String> writable;
    private final StopPoints points;
    private final @Nullable String generalObjection;

    /// @param mirrors the topics that are being stopped
    /// @param writable the compared topics that are already writable
    GroupComparison(
            GroupSnapshot source,
            GroupSnapshot target,
            Selection selection,
            Set<String> mirrors,
            Set<String> writable,
            StopPoints points) {
        this.source = source;
        this.target = target;
        this.selection = selection;
        this.mirrors = mirrors;
        this.writable = writable;
        this.points = points;
        this.generalObjection = points.generalObjection();
    }

    /// Fails if an expression of `--groups` is probably mistyped: it matches nothing, while a group
    /// that is neither selected nor excluded would lose its position.
    void requireNoTypo() {
        List<String> unmatched = unmatched();
        if (unmatched.isEmpty()) {
            return;
        }
        for (String group : source.offsets().values().keySet()) {
            if (!selection.test(group)
                    && !selection.excludes(group)
                    && !hasMoved(group)
                    && differences(group).containsKey(Difference.BEHIND)) {
                throw new MirrorException(
                        "%s, and group %s would be left behind. Correct --groups, or accept that with --exclude-groups"
                                .formatted(
                                        StopWarning.unmatched("group", unmatched.getFirst()),
                                        group),
                        true);
            }
        }
    }

    private List<String> unmatched() {
        return RemoteGroups.unmatched(selection, source.protocolTypes().keySet());
    }

    /// Returns the offsets that selected groups have committed in the source after their topics
    /// became writable, as far as it is safe to copy them. Each group is copied whole or not at
    /// all.
    GroupRound lateOffsets() {
        var late = new GroupRound(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
        for (String group : source.offsets().values().keySet()) {
            List<TopicPartition> outdated = outdatedInWritable(group);
            if (selection.test(group)
                    && !outdated.isEmpty()
                    && objection(group, outdated) == null) {
                var offsets = new TreeMap<>(source.of(group));
                offsets.keySet().retainAll(new TreeSet<>(outdated));
                late.offsets().put(group, offsets);
                outdated.forEach(partition -> late.ends().put(partition, points.end(partition)));
                if (source.isShareGroup(group)) {
                    late.shareGroups().add(group);
                }
            }
        }
        return late;
    }

    private List<TopicPartition> outdatedInWritable(String group) {
        var differences = differences(group);
        return Stream.of(Difference.BEHIND, Difference.AHEAD)
                .flatMap(kind -> differences.getOrDefault(kind, List.of()).stream())
                .filter(partition -> writable.contains(partition.topic()))
                .toList();
    }

    /// Returns why the group's offsets in these writable partitions must not be copied, or null.
    private @Nullable String objection(String group, List<TopicPartition> partitions) {
        if (hasMoved(group)) {
            return "it has also been used on the target";
        }
        for (TopicPartition partition : partitions) {
            if (source.of(group).get(partition) instanceof Committed original
                    && points.objection(group, partition, original, target.of(group).get(partition))
                            instanceof String reason) {
                return reason;
            }
        }
        return generalObjection;
    }

    /// Whether the target shows any sign that the group has been used there, or cannot tell.
    private boolean hasMoved(String group) {
        return target.hasHadMembers(group)
                || target.offsets().errors().containsKey(group)
                || target.of(group).values().stream().anyMatch(Committed::isByConsumer)
                || (differences(group).containsKey(Difference.AHEAD)
                        && !Committed.areCopies(target.of(group).values()));
    }

    /// Returns the source's offsets of the selected groups in the compared topics. The start
    /// offsets of share groups are omitted, because they never expire.
    Map<String, Map<TopicPartition, Committed>> expiringOffsets() {
        var offsets = GroupRound.only(source.offsets().values(), this::isCompared);
        offsets.keySet().removeIf(group -> !selection.test(group) || source.isShareGroup(group));
        return offsets;
    }

    private boolean isCompared(TopicPartition partition) {
        return mirrors.contains(partition.topic()) || writable.contains(partition.topic());
    }

    private Map<Difference, List<TopicPartition>> differences(String group) {
        var differences = new EnumMap<Difference, List<TopicPartition>>(Difference.class);
        Map<TopicPartition, Committed> originals = source.of(group);
        Map<TopicPartition, Committed> copies = target.of(group);
        for (TopicPartition partition : union(originals.keySet(), copies.keySet())) {
            if (isCompared(partition)
                    && Difference.of(originals.get(partition), copies.get(partition))
                            instanceof Difference found) {
                differences.computeIfAbsent(found, _ -> new ArrayList<>()).add(partition);
            }
        }
        return differences;
    }

    /// Returns a warning for each difference, and for each group that could not be compared.
    List<StopWarning> warnings() {
        var warnings = new ArrayList<StopWarning>();
        unmatched().forEach(each -> warnings.add(StopWarning.unmatched("group", each)));
        for (String group :
                union(source.protocolTypes().keySet(), target.protocolTypes().keySet())) {
            var sourceError = source.offsets().errors().get(group);
            var error = sourceError != null ? sourceError : target.offsets().errors().get(group);
            if (error != null) {
                String text =
                        "was not compared, because it cannot be read on the %s: %s"
                                .formatted(sourceError != null ? "source" : "target", error);
                warnings.add(StopWarning.group(group, List.of(), text));
            } else {
                differences(group)
                        .forEach((kind, partitions) ->
                                warnings.add(describe(group, kind, partitions)));
                addRemarks(group, warnings);
            }
        }
        return warnings;
    }

    private StopWarning describe(String group, Difference kind, List<TopicPartition> partitions) {
        List<String> offsets =
                partitions.stream()
                        .map(partition ->
                                "%s (source %s, target %s)"
                                        .formatted(
                                                partition,
                                                offset(source.of(group).get(partition)),
                                                offset(target.of(group).get(partition))))
                        .toList();
        String status =
                selection.test(group)
                        ? ""
                        : selection.excludes(group)
                                ? "is excluded, and "
                                : "is outside --groups, and ";
        String text = status + kind.text + ": " + abbreviate(offsets);
        return StopWarning.group(
                group, partitions, kind == Difference.BEHIND ? text + advice(group) : text);
    }

    private String advice(String group) {
        if (selection.test(group) || hasMoved(group)) {
            String reason = objection(group, outdatedInWritable(group));
            return ". Its offsets were not copied%s. Set them with %s --reset-offsets if they are wrong"
                    .formatted(
                            reason == null ? "" : ", because " + reason,
                            OffsetCopier.resetTool(source.isShareGroup(group)));
        }
        return ". To move it, shut it down on the source, and repeat the stop for this group";
    }

    /// Adds the warnings about a group that do not follow from unequal offsets.
    private void addRemarks(String group, List<StopWarning> warnings) {
        Set<TopicPartition> all = source.of(group).keySet();
        List<TopicPartition> compared = all.stream().filter(this::isCompared).toList();
        List<TopicPartition> others = all.stream().filter(each -> !isCompared(each)).toList();
        if (source.isActive(group) && !compared.isEmpty()) {
            String text =
                    "still has members on the source. What they commit from now on is copied only if you repeat the stop for this group";
            warnings.add(StopWarning.group(group, compared, text));
        } else if (source.isActive(group) && all.isEmpty() && source.readsTopics(group)) {
            String text = "has members on the source, but no offsets that could be copied";
            warnings.add(StopWarning.group(group, List.of(), text));
        }
        if (!selection.test(group) || compared.isEmpty()) {
            return;
        }
        if (!others.isEmpty()) {
            String text =
                    "also reads topics that this stop omits, and whose offsets it did not compare: "
                            + abbreviate(
                                    others.stream().map(TopicPartition::topic).distinct().toList());
            warnings.add(StopWarning.group(group, others, text));
        }
        if (source.isShareGroup(group)) {
            String text =
                    "is a share group, of which only start offsets are copied. Later records are delivered again even if they were acknowledged. Copy its group configs yourself";
            warnings.add(StopWarning.group(group, compared, text));
        }
    }

    private static String offset(@Nullable Committed committed) {
        return committed == null ? "none" : Long.toString(committed.offset());
    }

    private static <T extends Comparable<T>> SortedSet<T> union(
            Collection<T> first, Collection<T> second) {
        var union = new TreeSet<>(first);
        union.addAll(second);
        return union;
    }
}
