package dev.odradek.broker.mirror;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.topics.StopAttempt;
import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies the last records and offsets for `stop` without `--now`, and checks that the source is
/// idle.
final class FinalCopy {
    /// The time for which the source's end offsets and group offsets must stay unchanged before
    /// [#close] ends the copying, which cannot be undone.
    private static final long QUIET_MS = 3_000;

    private static final String WAYS_OUT =
            ". Accept the mirror as it is with 'stop --now', or delete it and copy it again";

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final TopicFollower topics;
    private final @Nullable Selection groups;
    private Map<String, TopicMirror> mirrors = Map.of();
    private GroupRound last = new GroupRound(Map.of(), Map.of());
    private long quietSinceMs;
    private List<String> trimmed = List.of();

    FinalCopy(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            TopicFollower topics,
            @Nullable Selection groups) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.topics = topics;
        this.groups = groups;
    }

    /// Makes one attempt to bring the mirrors and their group offsets up to date with an idle
    /// source. Returns the mirrors if they are complete, and otherwise fails with what is missing.
    CompletableFuture<Map<String, TopicMirror>> catchUp() {
        return topics.follow()
                .thenCompose(_ -> {
                    mirrors = new TreeMap<>(topics.mirrors());
                    mirrors.forEach(this::requireIntact);
                    requireNone(topics.obstacles());
                    return readSource();
                })
                .thenAccept(this::requireQuiet)
                .thenCompose(_ -> last.requireStable(source))
                .thenCompose(_ -> requireCopied())
                .thenCompose(_ -> last.requireStable(target))
                .thenCompose(_ -> requireSkippedNotShorter())
                .thenCompose(_ -> compareStarts())
                .thenCompose(_ -> last.commit(target))
                .thenAccept(FinalCopy::requireNone)
                .thenApply(_ -> mirrors);
    }

    /// Ends copying to the mirrors for good. While they are still read-only, checks that they end
    /// at the same offsets as the source, and copies the group offsets once more.
    CompletableFuture<?> close(Map<String, TopicMirror> remaining) {
        remaining.forEach(this::requireIntact);
        return new StopAttempt(target, remaining)
                .close()
                .thenCompose(ends ->
                        readSource()
                                .thenCompose(round -> {
                                    requireSameEnds(round, remaining.keySet(), ends);
                                    last = round;
                                    return round.commit(target);
                                }))
                .thenAccept(FinalCopy::requireNone);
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

    /// Returns warnings about differences between the clusters that do not prevent stopping the
    /// mirrors: topics that are skipped as already writable, and partitions that start later on the
    /// target.
    List<String> warnings() {
        return Stream.concat(
                        topics.skipped().stream()
                                .map(name ->
                                        Mirror.skipped(name) + ". Its records were not verified"),
                        trimmed.stream())
                .toList();
    }

    /// Fails if a topic that is skipped because it is already writable on the target is shorter
    /// there than on the source. An earlier `stop` command may have made it writable, and then
    /// failed or missed [#requireUnchanged].
    private CompletableFuture<?> requireSkippedNotShorter() {
        return ahead(LogOffset.END, topics.skipped(), source, target)
                .thenAccept(longer -> {
                    if (!longer.isEmpty()) {
                        throw new MirrorException(
                                "%s is already writable, but lacks records that the source has. Copy them yourself, or exclude the topic from --topics"
                                        .formatted(longer.getFirst()),
                                true);
                    }
                });
    }

    private CompletableFuture<?> compareStarts() {
        return ahead(LogOffset.START, mirrors.keySet(), target, source)
                .thenAccept(later ->
                        trimmed =
                                later.stream()
                                        .map(partition ->
                                                partition
                                                        + " starts later on the target: its oldest records remain only on the source")
                                        .toList());
    }

    /// Returns the partitions whose `offset` is higher in cluster `first` than in `second`, which
    /// is queried afterward.
    private static CompletableFuture<List<TopicPartition>> ahead(
            LogOffset offset, Collection<String> names, RemoteCluster first, RemoteCluster second) {
        return read(offset, names, first)
                .thenCompose(high ->
                        read(offset, names, second)
                                .thenApply(low ->
                                        high.entrySet().stream()
                                                .filter(each ->
                                                        each.getValue()
                                                                > low.getOrDefault(
                                                                        each.getKey(), 0L))
                                                .map(Map.Entry::getKey)
                                                .toList()));
    }

    private static CompletableFuture<Map<TopicPartition, Long>> read(
            LogOffset offset, Collection<String> names, RemoteCluster cluster) {
        return offset.read(cluster, cluster.view().partitions(names))
                .thenApply(read -> read.orThrow("read the " + cluster + "'s offsets of"));
    }

    private void requireIntact(String name, TopicMirror mirror) {
        if (!mirror.haltReason().isEmpty()) {
            throw new MirrorException(
                    "Mirror " + name + " has halted: " + mirror.haltReason() + WAYS_OUT, true);
        }
        if (!mirror.sourceClusterId().equals(source.view().clusterId())) {
            throw new MirrorException(
                    "Topic " + name + " mirrors another cluster. Correct --source or --topics",
                    true);
        }
    }

    private CompletableFuture<GroupRound> readSource() {
        var reader = new RemoteGroups(source, true);
        CompletableFuture<Results<String, Map<TopicPartition, Committed>>> offsets =
                groups == null
                        ? source.refresh().thenApply(_ -> new Results<>())
                        : reader.read(groups);
        return offsets.thenCompose(read ->
                        GroupRound.of(
                                read.orThrow("read the source's offsets of group"),
                                source,
                                mirrors.keySet()))
                .thenCompose(round ->
                        reader.haveMembers(round.offsets().keySet())
                                .thenApply(active -> requireIdle(round, active)));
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
                                + " has members on the source. Stop its consumers");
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
                        .orElseThrow()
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
        closed.values().removeIf(mirror -> mirror.stage() != Stage.CLOSING);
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
        return new StopAttempt(target, closed)
                .close()
                .thenAccept(ends -> requireSameEnds(last, closed.keySet(), ends));
    }

    private static void requireSameEnds(
            GroupRound round, Set<String> closed, Map<TopicPartition, Long> ends) {
        for (var end : round.ends().entrySet()) {
            long copied = ends.getOrDefault(end.getKey(), -1L);
            if (closed.contains(end.getKey().topic()) && copied != end.getValue()) {
                // The failure is permanent only if the source is longer than the copy. A lower end
                // on the source may be the stale high watermark of a new leader.
                throw new MirrorException(
                        "%s was closed at offset %s, but ends at %s on the source"
                                        .formatted(end.getKey(), copied, end.getValue())
                                + WAYS_OUT,
                        copied < end.getValue());
            }
        }
    }

    private static void requireNone(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new MirrorException(problems.getFirst());
        }
    }
}
