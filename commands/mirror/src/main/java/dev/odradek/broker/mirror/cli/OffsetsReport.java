package dev.odradek.broker.mirror.cli;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.mirror.groups.Holdups;
import dev.odradek.broker.mirror.groups.OffsetsAge;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.groups.Waivers;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.OffsetsCopy;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The part of `describe` that is about group offsets: their age, the groups that differ, and what
/// holds them back.
final class OffsetsReport {
    /// Twice the default `transaction.timeout.ms`, for which a healthy producer can hold back the
    /// offsets.
    static final long DEFAULT_AGE_MAX_MS = 120_000;

    /// Completes "Share group NAME".
    static final String SHARE_GROUP_NOT_COPIED =
            " is not copied while the mirror runs. A planned stop copies its start offsets, if --groups selects it";

    /// The time that a copier needs for its first offsets, after it has created a small mirror.
    private static final long FIRST_COPY_MS = 30_000;

    // These complete "Group NAME waits for" if the described topics show no cause.
    private static final String WORKING_COPIER =
            "the copier, which skips groups that 'run' does not select, and those with members in the target";
    private static final String STALLED_COPIER =
            "the copier. Check that one runs, and read its log: any topic that it copies can hold back all groups";

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final Clock clock;
    private final Problems obstacles;
    private final Output output;
    private final Set<String> groupsBehind = new TreeSet<>();
    private final Set<String> topicsBehind = new TreeSet<>();

    /// The topics in which a group has an offset in the source, but none in the target.
    private final Set<String> topicsLacking = new TreeSet<>();

    /// The latest complete copy of each topic, or null if they cannot be read.
    private @Nullable Map<String, OffsetsCopy> recorded;

    OffsetsReport(
            BlockingCluster source,
            BlockingCluster target,
            Clock clock,
            Problems obstacles,
            Output output) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.obstacles = obstacles;
        this.output = output;
    }

    /// Reads when the offsets were last copied, which needs no source.
    void readAges() {
        try {
            recorded = target.call(OffsetsAge::read);
        } catch (CompletionException e) {
            obstacles.add("The age of the group offsets is unknown. " + MirrorException.reason(e));
        }
    }

    /// Returns false if a group is behind in a topic whose offsets are older than `ageMaxMs`, or
    /// were never copied.
    ///
    /// @param sourceEnds the partitions to compare
    boolean check(
            Selection topics,
            Selection groups,
            Map<String, TopicMirror> mirrors,
            Map<TopicPartition, Long> sourceEnds,
            long ageMaxMs) {
        compareGroups(groups, sourceEnds.keySet());
        Set<String> stale = staleTopics(mirrors, ageMaxMs);
        for (String topic : stale) {
            obstacles.add(
                    "The group offsets of topic ",
                    topic,
                    " are out of date: no complete copy was recorded in the last %s seconds"
                            .formatted(ageMaxMs / 1000));
        }
        if (!groupsBehind.isEmpty()) {
            Optional<String> slowest = slowest(sourceEnds);
            String cause = stale.isEmpty() ? WORKING_COPIER : STALLED_COPIER;
            try {
                if (explainHoldups(mirrors)) {
                    cause = "the topics or transactions that hold back all groups";
                }
            } catch (CompletionException e) {
                // Listing transactions needs the permission READ, which a monitoring user may lack.
                obstacles.add(MirrorException.reason(e));
            }
            if (!stale.isEmpty()) {
                explainUnmirrored(topics);
            }
            String reason = " is behind in the target, and waits for " + slowest.orElse(cause);
            groupsBehind.forEach(group -> obstacles.add("Group ", group, reason));
        }
        return stale.isEmpty();
    }

    void printAges(Set<String> topics) {
        if (recorded != null) {
            OffsetsAge.of(topics, recorded)
                    .forEach(age -> OffsetsAgeLine.print(age, clock.wallMs(), output));
        }
    }

    private void compareGroups(Selection groups, Set<TopicPartition> partitions) {
        var copies = read(target, new RemoteGroups(target.remote()), groups).values();
        var reader = new RemoteGroups(source.remote());
        var originals = read(source, reader, groups);
        RemoteGroups.unmatched(groups, reader.listed())
                .forEach(each -> output.warning(StopWarning.unmatched("group", each).message()));
        for (String group : reader.shareGroups()) {
            obstacles.add("Share group ", group, SHARE_GROUP_NOT_COPIED);
        }
        if (!originals.errors().isEmpty()) {
            // An unreadable group can be behind in any topic.
            partitions.forEach(partition -> topicsBehind.add(partition.topic()));
        }
        originals
                .values()
                .forEach((group, offsets) -> {
                    Map<TopicPartition, Committed> known = copies.getOrDefault(group, Map.of());
                    boolean mayMoveBack = Committed.areCopies(known.values());
                    boolean isAhead = false;
                    for (var original : offsets.entrySet()) {
                        TopicPartition partition = original.getKey();
                        Committed copy = known.get(partition);
                        long offset = copy == null ? -1 : copy.offset();
                        if (!partitions.contains(partition)) {
                            continue;
                        }
                        isAhead |= offset > original.getValue().offset();
                        if (offset < original.getValue().offset()) {
                            groupsBehind.add(group);
                            topicsBehind.add(partition.topic());
                        } else if (offset > original.getValue().offset() && mayMoveBack) {
                            topicsBehind.add(partition.topic());
                        }
                        if (copy == null) {
                            topicsLacking.add(partition.topic());
                        }
                    }
                    if (isAhead) {
                        obstacles.add(
                                "Group ",
                                group,
                                mayMoveBack
                                        ? " was rewound in the source, and waits for the copier"
                                        : " is ahead in the target, and is not moved back, because it may have consumed there");
                    }
                });
    }

    private Results<String, Map<TopicPartition, Committed>> read(
            BlockingCluster cluster, RemoteGroups reader, Selection groups) {
        var read = cluster.call(_ -> reader.read(groups));
        read.errors()
                .forEach((group, error) ->
                        obstacles.add(
                                "Cannot read group ",
                                group,
                                " in the %s: %s. Correct that, or exclude it with --exclude-groups, also in 'run'"
                                        .formatted(cluster.remote(), error)));
        return read;
    }

    private Set<String> staleTopics(Map<String, TopicMirror> mirrors, long ageMaxMs) {
        boolean isFirstCopyDue = mirrors.values().stream().allMatch(this::hasFinishedFirstCopy);
        Map<String, OffsetsCopy> copies = recorded;
        if (copies == null) {
            // A busy group is always a little behind, so only a missing offset proves anything.
            return isFirstCopyDue ? topicsLacking : Set.of();
        }
        var stale = new TreeSet<>(topicsBehind);
        stale.removeIf(topic ->
                copies.get(topic) instanceof OffsetsCopy copy
                        ? clock.wallMs() - copy.timeMs() <= ageMaxMs
                        : !isFirstCopyDue);
        return stale;
    }

    private boolean hasFinishedFirstCopy(TopicMirror mirror) {
        return mirror.stage() != TopicMirror.Stage.COPYING
                || (mirror.caughtUpMs() != TopicMirror.NEVER
                        && clock.wallMs() - mirror.createdMs() > FIRST_COPY_MS);
    }

    /// Returns whether any of these mirrors still holds back the offsets.
    private boolean explainHoldups(Map<String, TopicMirror> mirrors) {
        Waivers waivers =
                target.call(remote -> Waivers.read(remote).exceptionally(_ -> Waivers.NONE));
        Holdups holdups =
                target.call(remote -> Holdups.find(source.remote().view(), remote, mirrors));
        holdups.topics()
                .forEach((topic, stage) -> {
                    String effect =
                            waivers.covers(topic, stage)
                                    ? "but no longer holds back the offsets of other topics"
                                    : "and holds back the offsets of all groups. "
                                            + Waivers.adviceForTopic("TOPIC");
                    obstacles.add("Topic ", topic, " " + Holdups.condition(stage) + ", " + effect);
                });
        List<TopicPartition> unstable =
                holdups.transactions().stream()
                        .filter(open -> !waivers.covers(open))
                        .map(UnfinishedTransaction::partition)
                        .distinct()
                        .toList();
        unstable.forEach(partition ->
                obstacles.add(
                        "An open transaction in ",
                        partition,
                        " holds back the offsets of all groups. "
                                + Waivers.adviceForTransaction("TOPIC")));
        return !unstable.isEmpty()
                || holdups.topics().entrySet().stream()
                        .anyMatch(each -> !waivers.covers(each.getKey(), each.getValue()));
    }

    private void explainUnmirrored(Selection topics) {
        RemoteMetadata to = target.remote().view();
        for (String topic : MirroredTopics.select(source.remote().view(), topics)) {
            if (!to.topics().containsKey(topic)) {
                obstacles.add(
                        "Topic ",
                        topic,
                        " has no mirror. If the copier selects it, it holds back the offsets of all groups");
            }
        }
    }

    /// Names the partition whose last stable offset is furthest from the source's end.
    private Optional<String> slowest(Map<TopicPartition, Long> sourceEnds) {
        var gaps = new TreeMap<>(sourceEnds);
        var stable =
                target.call(remote -> LogOffset.LAST_STABLE.read(remote, gaps.keySet())).values();
        gaps.replaceAll((partition, end) -> end - stable.getOrDefault(partition, 0L));
        return gaps.entrySet().stream()
                .filter(gap -> gap.getValue() > 0)
                .max(Map.Entry.comparingByValue())
                .map(gap -> "the records or open transactions of " + gap.getKey());
    }
}
