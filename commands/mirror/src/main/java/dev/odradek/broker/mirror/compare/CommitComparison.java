package dev.odradek.broker.mirror.compare;

import static dev.odradek.broker.mirror.compare.ComparisonFinding.counted;
import static java.util.Objects.requireNonNull;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compares the committed offsets of groups, and the start offsets of share groups, in both
/// directions. It always reads the target first, so that a running copier cannot take a group there
/// past the offsets that were read from the source. It does not reuse the classification of a
/// planned stop, because its purpose is to check that stop's result.
final class CommitComparison {
    private enum Mismatch {
        LAGGING(Verdict.LAG, Kind.GROUP_OFFSETS, "is behind on the target"),
        REWOUND(Verdict.LAG, Kind.GROUP_OFFSETS, "was rewound on the source"),
        AWAITS_STOP(
                Verdict.NOTE,
                Kind.SHARE_GROUP,
                "is a share group, whose start offsets only a planned stop copies"),
        MOVED(Verdict.NOTE, Kind.GROUP_OFFSETS, "has moved on since the stop"),
        BEHIND(Verdict.DIFFERENCE, Kind.GROUP_OFFSETS, "would repeat records on the target"),
        MISSING(Verdict.DIFFERENCE, Kind.GROUP_OFFSETS, "lacks offsets on the target"),
        AHEAD(Verdict.DIFFERENCE, Kind.GROUP_OFFSETS, "would skip records on the target"),
        EXTRA(Verdict.DIFFERENCE, Kind.GROUP_OFFSETS, "has offsets only on the target"),
        METADATA(Verdict.DIFFERENCE, Kind.GROUP_METADATA, "has other metadata on the target");

        private final Verdict verdict;
        private final Kind kind;
        private final String text;

        Mismatch(Verdict verdict, Kind kind, String text) {
            this.verdict = verdict;
            this.kind = kind;
            this.text = text;
        }
    }

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Map<TopicPartition, TargetState> states;
    private final Set<String> listedBySource = new TreeSet<>();
    private final Set<String> listedByTarget = new TreeSet<>();

    /// @param states the partitions whose offsets are compared
    CommitComparison(
            RemoteCluster source, RemoteCluster target, Map<TopicPartition, TargetState> states) {
        this.source = source;
        this.target = target;
        this.states = states;
    }

    /// Returns all groups that either cluster has listed so far.
    Set<String> listed() {
        var listed = new TreeSet<>(listedBySource);
        listed.addAll(listedByTarget);
        return listed;
    }

    /// Compares once, and returns the findings of each selected group that has offsets for the
    /// partitions, or may have.
    CompletableFuture<Map<String, List<ComparisonFinding>>> compare(Predicate<String> selection) {
        var from = new RemoteGroups(source);
        return read(new RemoteGroups(target), selection, listedByTarget)
                .thenCompose(copies ->
                        read(from, selection, listedBySource)
                                .thenApply(originals ->
                                        compare(from.shareGroups(), originals, copies)));
    }

    /// Reads the selected groups of one cluster, and adds all its groups to `listed`. A group that
    /// was listed before and is now absent gets an error, because a broker also omits a group while
    /// its coordinator changes.
    private static CompletableFuture<Results<String, Map<TopicPartition, Committed>>> read(
            RemoteGroups reader, Predicate<String> selection, Set<String> listed) {
        return reader.readWithShareGroups(selection)
                .thenApply(offsets -> {
                    for (String id : listed) {
                        if (selection.test(id) && !reader.listed().contains(id)) {
                            offsets.fail(
                                    id,
                                    ErrorCode.GROUP_ID_NOT_FOUND,
                                    "It is no longer listed, so compare again");
                        }
                    }
                    listed.addAll(reader.listed());
                    return offsets;
                });
    }

    private Map<String, List<ComparisonFinding>> compare(
            Set<String> shareGroups,
            Results<String, Map<TopicPartition, Committed>> originals,
            Results<String, Map<TopicPartition, Committed>> copies) {
        var findings = new TreeMap<String, List<ComparisonFinding>>();
        for (String id : listed()) {
            findings.compute(
                    id, (_, _) -> compare(id, shareGroups.contains(id), originals, copies));
        }
        return findings;
    }

    /// Returns null if the group has no offsets for the partitions.
    private @Nullable List<ComparisonFinding> compare(
            String id,
            boolean isShareGroup,
            Results<String, Map<TopicPartition, Committed>> originals,
            Results<String, Map<TopicPartition, Committed>> copies) {
        var findings = new ArrayList<ComparisonFinding>();
        addUnreadable(id, source, originals.errors().get(id), findings);
        addUnreadable(id, target, copies.errors().get(id), findings);
        if (!findings.isEmpty()) {
            return findings;
        }
        Map<TopicPartition, Committed> from = originals.values().getOrDefault(id, Map.of());
        Map<TopicPartition, Committed> to = copies.values().getOrDefault(id, Map.of());
        var partitions = new TreeSet<>(from.keySet());
        partitions.addAll(to.keySet());
        partitions.retainAll(states.keySet());
        var mismatches = new EnumMap<Mismatch, List<TopicPartition>>(Mismatch.class);
        boolean mayMoveBack = Committed.areCopies(to.values());
        for (TopicPartition each : partitions) {
            TargetState state = requireNonNull(states.get(each));
            if (mismatch(state, isShareGroup, mayMoveBack, from.get(each), to.get(each))
                    instanceof Mismatch found) {
                mismatches.computeIfAbsent(found, _ -> new ArrayList<>()).add(each);
            }
        }
        mismatches.forEach((mismatch, all) -> findings.add(finding(id, mismatch, all, from, to)));
        return partitions.isEmpty() ? null : findings;
    }

    private static void addUnreadable(
            String id,
            RemoteCluster cluster,
            Results.@Nullable Failure error,
            List<ComparisonFinding> findings) {
        if (error != null) {
            String detail =
                    "was not compared. Cannot read its offsets on the %s: %s"
                            .formatted(cluster, error);
            findings.add(
                    Subject.group(id)
                            .finding(Verdict.UNVERIFIED, Kind.GROUP_OFFSETS, detail)
                            .retriable(error.code() != ErrorCode.GROUP_AUTHORIZATION_FAILED));
        }
    }

    private static @Nullable Mismatch mismatch(
            TargetState state,
            boolean isShareGroup,
            boolean mayMoveBack,
            @Nullable Committed original,
            @Nullable Committed copy) {
        boolean isWritable = state == TargetState.WRITABLE;
        if (original == null) {
            return isWritable ? null : Mismatch.EXTRA;
        }
        if (copy == null || copy.offset() < original.offset()) {
            if (state == TargetState.FOLLOWING) {
                return isShareGroup ? Mismatch.AWAITS_STOP : Mismatch.LAGGING;
            }
            return copy == null ? Mismatch.MISSING : Mismatch.BEHIND;
        }
        if (copy.offset() > original.offset()) {
            if (mayMoveBack) {
                return state == TargetState.FOLLOWING ? Mismatch.REWOUND : Mismatch.AHEAD;
            }
            return isWritable ? Mismatch.MOVED : Mismatch.AHEAD;
        }
        if (copy.metadata().equals(original.metadata())) {
            return null;
        }
        return isWritable && copy.isByConsumer() ? Mismatch.MOVED : Mismatch.METADATA;
    }

    private static ComparisonFinding finding(
            String id,
            Mismatch mismatch,
            List<TopicPartition> partitions,
            Map<TopicPartition, Committed> from,
            Map<TopicPartition, Committed> to) {
        String detail = mismatch.text;
        if (mismatch.verdict.isFailure()) {
            TopicPartition first = partitions.getFirst();
            boolean withMetadata = mismatch == Mismatch.METADATA;
            detail +=
                    ", in %s. In %s it has %s on the target, and %s on the source. Correct that on the target, or leave it out with --exclude-groups"
                            .formatted(
                                    counted(partitions.size(), "partition"),
                                    first,
                                    describe(to.get(first), withMetadata),
                                    describe(from.get(first), withMetadata));
        }
        // A broker omits a group while its coordinator changes, and the copier may be about to
        // commit new metadata.
        boolean mayClear = mismatch != Mismatch.AHEAD && mismatch != Mismatch.BEHIND;
        return Subject.group(id)
                .finding(mismatch.verdict, mismatch.kind, detail)
                .affecting(partitions.size(), List.of())
                .retriable(mayClear);
    }

    private static String describe(@Nullable Committed commit, boolean withMetadata) {
        if (commit == null) {
            return "no offset";
        }
        return "offset "
                + commit.offset()
                + (withMetadata ? " with the metadata '" + commit.metadata() + "'" : "");
    }
}
