package dev.odradek.broker.mirror;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.compare.ClusterComparison;
import dev.odradek.broker.mirror.compare.ComparisonFinding;
import dev.odradek.broker.mirror.compare.ComparisonResult;
import dev.odradek.broker.mirror.compare.StopMarkers;
import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.broker.mirror.groups.FinalOffsets;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.mirror.groups.OffsetCopier;
import dev.odradek.broker.mirror.groups.OffsetsOutcome;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.groups.Waivers;
import dev.odradek.broker.mirror.topics.StopAttempt;
import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Copies the last records and offsets for `stop` without `--now`, checks that the source is idle,
/// and compares the clusters.
final class FinalCopy {
    /// The time for which the source's end offsets and group offsets must stay unchanged before
    /// [#close] ends the copying, which cannot be undone.
    private static final long QUIET_MS = 3_000;

    private static final String WAYS_OUT =
            "accept the mirror as it is with 'stop --now' for that topic, or delete it and copy it again";

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final TopicFollower topics;
    private final Selection selection;
    private final Selection groups;
    private final FinalOffsets offsets;
    private Map<String, TopicMirror> mirrors = Map.of();
    private GroupRound last = GroupRound.EMPTY;
    private long quietSinceMs;
    private Waivers waivers = Waivers.NONE;
    private List<ComparisonFinding> notes = List.of();

    FinalCopy(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            TopicFollower topics,
            Selection selection,
            Selection groups) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.topics = topics;
        this.selection = selection;
        this.groups = groups;
        this.offsets = new FinalOffsets(source, target, selection, groups);
    }

    /// Makes one attempt to bring the mirrors and their group offsets up to date with an idle
    /// source. Returns the mirrors if they are complete, and otherwise fails with what is missing.
    CompletableFuture<Map<String, TopicMirror>> catchUp() {
        return topics.follow()
                .thenCompose(_ -> {
                    mirrors = new TreeMap<>(topics.mirrors());
                    requireMatched();
                    mirrors.forEach(this::requireIntact);
                    if (!topics.obstacles().isEmpty()) {
                        throw new MirrorException(topics.obstacles().getFirst());
                    }
                    return readSource();
                })
                .thenAccept(this::requireQuiet)
                .thenCompose(_ -> readWaivers())
                .thenCompose(_ -> last.except(waivers).requireStable(source))
                .thenCompose(_ -> requireCopied())
                .thenCompose(_ -> last.except(waivers).requireStable(target))
                .thenCompose(_ -> waivers.requireOtherwiseStable(last, target))
                .thenCompose(_ -> requireSkippedNotShorter())
                // Offsets come first, so that retries for a group do not read records each time.
                .thenCompose(_ -> copyOffsets())
                .thenCompose(
                        _ -> ClusterComparison.beforeStop(source, target, clock, mirrors.keySet()))
                .thenAccept(this::requireEqual)
                .thenCompose(_ -> compareGroups())
                // A producer may have started during the comparisons, and closing is final.
                .thenCompose(_ -> requireStillQuiet())
                .thenApply(_ -> mirrors);
    }

    private void requireEqual(ComparisonResult result) {
        try {
            result.requireEqual();
        } catch (MirrorException e) {
            throw withAdvice(e, ". If that cannot be corrected, " + WAYS_OUT);
        }
        notes = result.notes();
    }

    private static MirrorException withAdvice(MirrorException failure, String advice) {
        return new MirrorException(
                failure.getMessage() + advice, !MirrorException.isRetriable(failure));
    }

    private CompletableFuture<?> copyOffsets() {
        return new OffsetCopier(source, target, last)
                .copyAll(groups)
                .thenAccept(OffsetsOutcome::requireComplete);
    }

    private CompletableFuture<?> compareGroups() {
        return offsets.settle(mirrors.keySet(), this::requireStillQuiet);
    }

    private CompletableFuture<?> requireStillQuiet() {
        return readSource().thenAccept(this::requireQuiet);
    }

    /// A failure keeps the known waivers. If it hides one, the stop waits and tries again.
    private CompletableFuture<?> readWaivers() {
        return Waivers.read(target).exceptionally(_ -> waivers).thenAccept(read -> waivers = read);
    }

    private void requireMatched() {
        var names = new ArrayList<>(target.view().topics().keySet());
        names.addAll(source.view().topics().keySet());
        List<String> unmatched = selection.unmatched(names);
        if (!unmatched.isEmpty()) {
            throw new MirrorException(
                    StopWarning.unmatched("topic", unmatched.getFirst()) + ". Correct or remove it",
                    true);
        }
    }

    /// Ends copying to the mirrors for good. While they are still read-only, checks that they end
    /// at the same offsets as the source, copies and compares the group offsets once more, and
    /// restarts their retention.
    ///
    /// @return the offsets at which the copied records end
    CompletableFuture<Map<TopicPartition, Long>> close(Map<String, TopicMirror> remaining) {
        remaining.forEach(this::requireIntact);
        return closeAndReadEnds(remaining)
                .thenCompose(ends ->
                        readSource()
                                .thenCompose(round -> {
                                    requireSameEnds(round, remaining.keySet(), ends);
                                    last = round;
                                    return copyOffsets();
                                })
                                .thenCompose(_ -> compareGroups())
                                .thenCompose(_ -> offsets.renew())
                                .thenApply(_ -> ends));
    }

    /// Fails if the source's end offsets or group offsets have changed since [#close] read them.
    CompletableFuture<?> requireUnchanged() {
        return readSource()
                .thenAccept(round -> {
                    if (!round.equals(last)) {
                        throw new MirrorException(
                                difference(round) + ", and the target lacks that change",
                                !mayBeStale(round));
                    }
                });
    }

    /// Whether the snapshot `round` differs from the source's previous one only by lower end
    /// offsets or missing groups, which stale responses can explain: a new leader can report a
    /// lower end before Kafka 2.2, and a group is not listed while its coordinator changes.
    private boolean mayBeStale(GroupRound round) {
        return last.offsets().entrySet().containsAll(round.offsets().entrySet())
                && round.ends().entrySet().stream()
                        .allMatch(end ->
                                end.getValue() <= last.ends().getOrDefault(end.getKey(), -1L));
    }

    /// Returns the differences between the clusters that do not prevent stopping the mirrors.
    List<StopWarning> warnings() {
        var warnings = new ArrayList<StopWarning>();
        for (String name : topics.skipped()) {
            String text = Mirror.SKIPPED + ". Its records were not verified";
            warnings.add(StopWarning.topic(name, List.of(), text));
        }
        for (String name : topics.expected()) {
            if (!mirrors.containsKey(name)) {
                String text =
                        "was created on the source during the stop, so it was neither compared nor stopped";
                warnings.add(StopWarning.topic(name, List.of(), text));
            }
        }
        notes.forEach(note -> warnings.add(warningOf(note)));
        warnings.addAll(offsets.warnings());
        return warnings;
    }

    private static StopWarning warningOf(ComparisonFinding note) {
        ComparisonFinding.Subject subject = note.subject();
        List<TopicPartition> partitions =
                subject.partition() < 0
                        ? List.of()
                        : List.of(new TopicPartition(subject.name(), subject.partition()));
        return new StopWarning(
                StopWarning.Subject.TOPIC, subject.name(), partitions, note.message());
    }

    /// Fails if a topic that is skipped because it is already writable on the target is shorter
    /// there than on the source. An earlier `stop` command may have made it writable, and then
    /// failed or missed [#requireUnchanged].
    private CompletableFuture<?> requireSkippedNotShorter() {
        return readSkippedEnds(source)
                .thenCompose(originals ->
                        readSkippedEnds(target)
                                .thenAccept(copies -> requireNotShorter(copies, originals)));
    }

    private CompletableFuture<Map<TopicPartition, Long>> readSkippedEnds(RemoteCluster cluster) {
        return LogOffset.END
                .read(cluster, cluster.view().partitions(topics.skipped()))
                .thenApply(read -> read.orThrow("read the " + cluster + "'s offsets of"));
    }

    private static void requireNotShorter(
            Map<TopicPartition, Long> copies, Map<TopicPartition, Long> originals) {
        originals.forEach((partition, end) -> {
            if (copies.getOrDefault(partition, 0L) < end) {
                throw new MirrorException(
                        partition
                                + " is already writable, but lacks records that the source has. Copy them yourself, or exclude the topic with --exclude-topics",
                        true);
            }
        });
    }

    private void requireIntact(String name, TopicMirror mirror) {
        if (!mirror.haltReason().isEmpty()) {
            throw new MirrorException(
                    "Mirror "
                            + name
                            + " has halted: "
                            + mirror.haltReason()
                            + ". Either "
                            + WAYS_OUT,
                    true);
        }
        if (!mirror.sourceClusterId().equals(source.view().clusterId())) {
            throw new MirrorException(
                    "Topic " + name + " mirrors another cluster. Correct --source or --topics",
                    true);
        }
    }

    private CompletableFuture<GroupRound> readSource() {
        var reader = new RemoteGroups(source, true);
        return reader.readWithShareGroups(groups)
                .thenCompose(read ->
                        GroupRound.of(
                                requireReadable(read),
                                reader.shareGroups(),
                                source,
                                mirrors.keySet()))
                .thenCompose(round ->
                        reader.haveMembers(round.offsets().keySet())
                                .thenApply(active -> requireIdle(round, active)));
    }

    private static <V> Map<String, V> requireReadable(Results<String, V> groups) {
        try {
            return groups.orThrow("read the source's offsets of group");
        } catch (MirrorException e) {
            throw withAdvice(e, ". Correct that, or exclude the group with --exclude-groups");
        }
    }

    private GroupRound requireIdle(GroupRound round, Results<String, Boolean> active) {
        for (TopicPartition partition : target.view().partitions(mirrors.keySet())) {
            if (!round.ends().containsKey(partition)) {
                throw new MirrorException("The source does not report " + partition);
            }
        }
        for (var group : active.orThrow("describe the source's group").entrySet()) {
            if (group.getValue()) {
                throw new MirrorException(
                        "Group "
                                + group.getKey()
                                + " has members on the source. Stop its consumers, or exclude it with --exclude-groups");
            }
        }
        return round;
    }

    private void requireQuiet(GroupRound round) {
        if (!round.equals(last)) {
            String change = last.ends().isEmpty() ? null : difference(round);
            last = round;
            quietSinceMs = clock.monotonicMs();
            if (change != null) {
                throw new MirrorException(change + ". Stop the clients there");
            }
        }
        if (!mirrors.isEmpty() && clock.monotonicMs() - quietSinceMs < QUIET_MS) {
            throw new MirrorException("The source has not been idle for " + QUIET_MS + " ms yet");
        }
    }

    private String difference(GroupRound round) {
        return Stream.concat(
                                changed(round.ends(), last.ends()).map(key -> "The end of " + key),
                                changed(round.offsets(), last.offsets())
                                        .map(key -> "An offset of group " + key))
                        .findFirst()
                        .orElse("The type of a group")
                + " has moved on the source";
    }

    private static <K> Stream<K> changed(Map<K, ?> now, Map<K, ?> before) {
        return Stream.concat(now.keySet().stream(), before.keySet().stream())
                .filter(key -> !Objects.equals(now.get(key), before.get(key)));
    }

    /// Fails unless every partition is copied up to the source's end offset. A mirror that an
    /// interrupted `stop` command left in [Stage#CLOSING] is no longer copied, so its final end
    /// offsets are compared instead.
    private CompletableFuture<?> requireCopied() {
        var closed = new TreeMap<>(mirrors);
        closed.keySet().removeIf(name -> !wasClosing(name));
        var progress = topics.copier().progress();
        for (var end : last.ends().entrySet()) {
            CopyProgress copy = progress.get(end.getKey());
            if (!closed.containsKey(end.getKey().topic())
                    && (copy == null || !copy.matches(end.getValue()))) {
                String cause =
                        copy == null || copy.obstacle() == null ? "" : ": " + copy.obstacle();
                throw new MirrorException(
                        end.getKey() + " is not copied up to offset " + end.getValue() + cause);
            }
        }
        return closeAndReadEnds(closed)
                .thenAccept(ends -> requireSameEnds(last, closed.keySet(), ends));
    }

    /// Returns the offsets at which the copied records end. An interrupted `stop` command may have
    /// written abort markers after those.
    private CompletableFuture<Map<TopicPartition, Long>> closeAndReadEnds(
            Map<String, TopicMirror> closing) {
        var sourceEnds = new TreeMap<>(last.ends());
        sourceEnds.keySet().removeIf(partition -> !wasClosing(partition.topic()));
        return new StopAttempt(target, closing)
                .close()
                .thenCompose(ends ->
                        StopMarkers.exclude(
                                target,
                                clock,
                                ends,
                                each -> sourceEnds.getOrDefault(each, Long.MAX_VALUE)));
    }

    private boolean wasClosing(String name) {
        return mirrors.get(name) instanceof TopicMirror mirror && mirror.stage() == Stage.CLOSING;
    }

    private static void requireSameEnds(
            GroupRound round, Set<String> closed, Map<TopicPartition, Long> ends) {
        for (var end : round.ends().entrySet()) {
            long copied = ends.getOrDefault(end.getKey(), -1L);
            if (closed.contains(end.getKey().topic()) && copied != end.getValue()) {
                // The failure is permanent only if the source is longer than the copy. A lower end
                // on the source may be the stale high watermark of a new leader.
                throw new MirrorException(
                        "%s was closed at offset %s, but ends at %s on the source. Either "
                                        .formatted(end.getKey(), copied, end.getValue())
                                + WAYS_OUT,
                        copied < end.getValue());
            }
        }
    }
}
