package dev.odradek.broker.mirror.groups;

import static dev.odradek.broker.mirror.groups.OffsetsOutcome.OR_EXCLUDE;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.CopyCommit;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.OffsetOrigin;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes group offsets on the target. Each commit replaces only the offset that was read before.
public final class OffsetWriter {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetWriter.class);

    /// Returns the changes for a group that has the offsets `known` on the target.
    interface ChangePlanner {
        Map<TopicPartition, OffsetChange> plan(String group, Map<TopicPartition, Committed> known);
    }

    /// Removes the changes that must not be committed from those of a batch of groups.
    interface ChangeFilter {
        CompletableFuture<?> apply(Map<String, Map<TopicPartition, OffsetChange>> planned);
    }

    private final RemoteCluster target;
    private final Set<String> shareGroups;
    private final OffsetsOutcome outcome;

    OffsetWriter(RemoteCluster target, Set<String> shareGroups, OffsetsOutcome outcome) {
        this.target = target;
        this.shareGroups = shareGroups;
        this.outcome = outcome;
    }

    /// Commits the target's own offsets again, unchanged, which restarts their retention. The
    /// outcome has only failures, because the offsets of a group with members do not expire.
    ///
    /// @param limits the offsets to renew; one that is higher on the target is left to expire. If
    ///   they are the source's, an equal offset that no consumer has committed becomes a copy. So a
    ///   group follows rewinds again after it was reset on the target, or copied without an origin
    public static CompletableFuture<OffsetsOutcome> renew(
            RemoteCluster target, Map<String, Map<TopicPartition, Committed>> limits) {
        return new OffsetWriter(target, Set.of(), new OffsetsOutcome())
                .update(
                        limits.keySet(),
                        (group, known) -> renewals(limits.getOrDefault(group, Map.of()), known),
                        _ -> completedFuture(true))
                .thenApply(outcome ->
                        new OffsetsOutcome(new TreeMap<>(), outcome.failed(), new TreeSet<>()));
    }

    private static Map<TopicPartition, OffsetChange> renewals(
            Map<TopicPartition, Committed> limits, Map<TopicPartition, Committed> current) {
        var changes = new TreeMap<TopicPartition, OffsetChange>();
        current.forEach((partition, known) -> {
            Committed limit = limits.getOrDefault(partition, Committed.NONE);
            boolean isAdopted =
                    limit.origin() != OffsetOrigin.CLIENT
                            && !known.isByConsumer()
                            && known.toCopy().equals(limit.toCopy());
            if (known.offset() <= limit.offset()) {
                changes.put(partition, new OffsetChange(known, isAdopted ? known.toCopy() : known));
            }
        });
        return changes;
    }

    CompletableFuture<OffsetsOutcome> update(
            Collection<String> groups, ChangePlanner planner, ChangeFilter filter) {
        return Futures.inBatches(
                        groups,
                        RemoteGroups.GROUPS_PER_REQUEST,
                        batch -> updateBatch(batch, planner, filter))
                .thenApply(_ -> outcome);
    }

    private CompletableFuture<?> updateBatch(
            List<String> groups, ChangePlanner planner, ChangeFilter filter) {
        var reader = new RemoteGroups(target);
        var planned = new TreeMap<String, Map<TopicPartition, OffsetChange>>();
        return reader.find(groups, shareGroups)
                .thenCompose(current -> {
                    current.errors()
                            .forEach((group, error) ->
                                    outcome.failed()
                                            .put(group, OffsetsOutcome.unreadable(target, error)));
                    current.values()
                            .forEach((group, known) ->
                                    planned.put(group, planner.plan(group, known)));
                    planned.values().removeIf(Map::isEmpty);
                    return filter.apply(planned);
                })
                .thenCompose(_ -> {
                    planned.values().removeIf(Map::isEmpty);
                    return Futures.all(
                            planned.entrySet(),
                            each -> send(reader, each.getKey(), each.getValue()));
                });
    }

    private CompletableFuture<?> send(
            RemoteGroups reader, String group, Map<TopicPartition, OffsetChange> changes) {
        PeerAddress coordinator = reader.coordinator(group);
        var offsets = new TreeMap<TopicPartition, Committed>();
        changes.forEach((partition, change) -> offsets.put(partition, change.to()));
        CompletableFuture<ErrorCode> sent =
                shareGroups.contains(group)
                        ? ShareOffsets.alter(target, coordinator, group, offsets)
                        : commit(
                                target,
                                coordinator,
                                group,
                                offsets,
                                partition ->
                                        requireNonNull(changes.get(partition))
                                                .condition()
                                                .fields());
        return sent.thenAccept(error -> {
            if (error == ErrorCode.NONE) {
                logBackward(group, changes);
            } else if (error == CopyCommit.CONFLICT) {
                outcome.overtaken().add(group);
            } else if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.NON_EMPTY_GROUP) {
                outcome.skipped()
                        .put(
                                group,
                                "It has members on the target, so its offsets are not copied. Stop them"
                                        + OR_EXCLUDE);
            } else {
                outcome.failed()
                        .put(
                                group,
                                "The target rejected its offsets with %s. Correct that%s"
                                        .formatted(error, OR_EXCLUDE));
            }
        });
    }

    /// Logs the replaced offsets, which neither cluster has any more.
    private static void logBackward(String group, Map<TopicPartition, OffsetChange> changes) {
        changes.forEach((partition, change) -> {
            if (change.isBackward()) {
                LOG.info(
                        "Moved group {} back in {} from offset {} to {}, as in the source",
                        group,
                        partition,
                        change.from().offset(),
                        change.isRemoval() ? "no offset" : change.to().offset());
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
            Function<TopicPartition, List<RawTaggedField>> tags) {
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
                                        .unknownTaggedFields(tags.apply(partition))));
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
