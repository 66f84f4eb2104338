package dev.odradek.broker.mirror.groups;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetCommitResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// Commits group offsets on the target, and never moves one back.
public final class OffsetWriter {
    private static final String ACCEPT = ", or exclude it with --exclude-groups";
    private static final Committed NONE = new Committed(-1, "", -1);

    /// The groups that did not get the source's offsets, each with the reason.
    ///
    /// @param skipped the groups that are left alone on purpose, like those that have moved
    /// @param failed the groups for which a request failed
    public record Outcome(SortedMap<String, String> skipped, SortedMap<String, String> failed) {
        public List<String> lines() {
            return Stream.concat(failed.entrySet().stream(), skipped.entrySet().stream())
                    .map(each -> "Group " + each.getKey() + ": " + each.getValue())
                    .toList();
        }

        /// Throws a [MirrorException] that names the first group, if there is one.
        public void requireComplete() {
            if (!failed.isEmpty() || !skipped.isEmpty()) {
                throw new MirrorException(lines().getFirst());
            }
        }
    }

    private final RemoteCluster target;
    private final Set<String> shareGroups;
    private final Outcome outcome = new Outcome(new TreeMap<>(), new TreeMap<>());

    private OffsetWriter(RemoteCluster target, Set<String> shareGroups) {
        this.target = target;
        this.shareGroups = shareGroups;
    }

    /// Commits those offsets of `round` that are ahead of the target's.
    public static CompletableFuture<Outcome> copy(RemoteCluster target, GroupRound round) {
        var writer = new OffsetWriter(target, round.shareGroups());
        return writer.update(
                round.offsets().keySet(), (group, known) -> writer.advanced(round, group, known));
    }

    /// Commits the target's own offsets again, unchanged, which restarts their retention. The
    /// offsets of a group with members do not expire, so the outcome omits such a group.
    ///
    /// @param limits the offsets to renew; one that is higher on the target is left to expire
    public static CompletableFuture<Outcome> renew(
            RemoteCluster target, Map<String, Map<TopicPartition, Committed>> limits) {
        return new OffsetWriter(target, Set.of())
                .update(
                        limits.keySet(),
                        (group, known) -> upTo(limits.getOrDefault(group, Map.of()), known))
                .thenApply(outcome -> new Outcome(new TreeMap<>(), outcome.failed));
    }

    private static Map<TopicPartition, Committed> upTo(
            Map<TopicPartition, Committed> limits, Map<TopicPartition, Committed> known) {
        var kept = new TreeMap<>(known);
        kept.entrySet()
                .removeIf(each ->
                        each.getValue().offset()
                                > limits.getOrDefault(each.getKey(), NONE).offset());
        return kept;
    }

    private Map<TopicPartition, Committed> advanced(
            GroupRound round, String group, Map<TopicPartition, Committed> current) {
        var changes = new TreeMap<TopicPartition, Committed>();
        for (var entry : round.offsets().getOrDefault(group, Map.of()).entrySet()) {
            TopicPartition partition = entry.getKey();
            Committed wanted = entry.getValue();
            Committed known = current.getOrDefault(partition, NONE);
            if (wanted.offset() > round.ends().getOrDefault(partition, -1L)) {
                outcome.skipped.put(
                        group,
                        "Its offset on the source is beyond the end of %s. Reset it%s"
                                .formatted(partition, ACCEPT));
            } else if (wanted.offset() < known.offset()) {
                outcome.skipped.put(
                        group,
                        "It is ahead on the target in %s (offset %s, source %s), and would skip records. Reset it there with %s%s if it has moved"
                                .formatted(
                                        partition,
                                        known.offset(),
                                        wanted.offset(),
                                        resetTool(shareGroups.contains(group)),
                                        ACCEPT));
            } else if (wanted.offset() > known.offset()
                    || (!known.isByConsumer() && !wanted.metadata().equals(known.metadata()))) {
                changes.put(partition, new Committed(wanted.offset(), wanted.metadata(), -1));
            }
        }
        return changes;
    }

    static String resetTool(boolean isShareGroup) {
        return isShareGroup ? "kafka-share-groups.sh" : "kafka-consumer-groups.sh";
    }

    /// @param changes returns the offsets to commit, given a group and its offsets on the target
    private CompletableFuture<Outcome> update(
            Collection<String> groups,
            BiFunction<String, Map<TopicPartition, Committed>, Map<TopicPartition, Committed>>
                    changes) {
        return Futures.inBatches(
                        groups,
                        RemoteGroups.GROUPS_PER_REQUEST,
                        batch -> {
                            var reader = new RemoteGroups(target);
                            return reader.find(batch, shareGroups)
                                    .thenCompose(current -> {
                                        current.errors().forEach(this::onUnreadable);
                                        var wanted = new TreeMap<>(current.values());
                                        wanted.replaceAll(changes);
                                        wanted.values().removeIf(Map::isEmpty);
                                        return Futures.all(
                                                wanted.entrySet(),
                                                each ->
                                                        send(
                                                                reader,
                                                                each.getKey(),
                                                                each.getValue()));
                                    });
                        })
                .thenApply(_ -> outcome);
    }

    private void onUnreadable(String group, Object error) {
        outcome.failed.put(
                group,
                "Cannot read its offsets on the target: %s. Correct that%s"
                        .formatted(error, ACCEPT));
    }

    private CompletableFuture<?> send(
            RemoteGroups reader, String group, Map<TopicPartition, Committed> offsets) {
        PeerAddress coordinator = reader.coordinator(group);
        List<RawTaggedField> tags = List.of(PrivateTag.FORWARD_ONLY.field(new byte[0]));
        CompletableFuture<ErrorCode> sent =
                shareGroups.contains(group)
                        ? ShareOffsets.alter(target, coordinator, group, offsets)
                        : commit(target, coordinator, group, offsets, tags);
        return sent.thenAccept(error -> {
            if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.NON_EMPTY_GROUP) {
                outcome.skipped.put(
                        group,
                        "It has members on the target, so its offsets are not copied. Stop them"
                                + ACCEPT);
            } else if (error != ErrorCode.NONE) {
                outcome.failed.put(
                        group,
                        "The target rejected its offsets with %s. Correct that%s"
                                .formatted(error, ACCEPT));
            }
        });
    }

    /// Sends a commit, and returns its first error. The commit has no member ID, so the coordinator
    /// rejects it if the group has members.
    ///
    /// @param tags the tagged fields of each partition
    static CompletableFuture<ErrorCode> commit(
            RemoteCluster target,
            PeerAddress coordinator,
            String group,
            Map<TopicPartition, Committed> offsets,
            List<RawTaggedField> tags) {
        var topics = new TreeMap<String, OffsetCommitRequestTopic>();
        offsets.forEach((partition, committed) ->
                topics.computeIfAbsent(
                                partition.topic(),
                                name -> new OffsetCommitRequestTopic().name(name))
                        .partitions()
                        .add(
                                new OffsetCommitRequestPartition()
                                        .partitionIndex(partition.partition())
                                        .committedOffset(committed.offset())
                                        .committedLeaderEpoch(committed.leaderEpoch())
                                        .committedMetadata(committed.metadata())
                                        .unknownTaggedFields(tags)));
        var request = new OffsetCommitRequest().groupId(group).topics(List.copyOf(topics.values()));
        return target.send(coordinator, Apis.OFFSET_COMMIT, _ -> request)
                .thenApply(OffsetWriter::firstError);
    }

    private static ErrorCode firstError(OffsetCommitResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(each -> each.errorCode() != 0)
                .map(each -> ErrorCode.of(each.errorCode()))
                .findFirst()
                .orElse(ErrorCode.NONE);
    }
}
