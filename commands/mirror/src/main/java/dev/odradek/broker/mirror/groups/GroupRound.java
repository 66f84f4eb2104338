package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// A snapshot of the source: the committed offsets of its groups, and its log end offsets, which
/// are read afterward. Once the last stable offsets of the mirrors reach those ends, the mirrors
/// have every record that the groups consumed or produced before they committed.
public record GroupRound(
        Map<String, Map<TopicPartition, Committed>> offsets, Map<TopicPartition, Long> ends) {
    /// Reads the source's log end offsets of `topics`, and drops the group offsets of other topics.
    public static CompletableFuture<GroupRound> of(
            Map<String, Map<TopicPartition, Committed>> offsets,
            RemoteCluster source,
            Collection<String> topics) {
        return LogOffset.END
                .read(source, source.view().partitions(topics))
                .thenApply(read -> {
                    var ends = read.orThrow("read the source's end offset of");
                    var kept = new TreeMap<>(offsets);
                    kept.replaceAll((_, all) -> new TreeMap<>(all));
                    kept.values().forEach(each -> each.keySet().retainAll(ends.keySet()));
                    kept.values().removeIf(Map::isEmpty);
                    return new GroupRound(kept, ends);
                });
    }

    /// Fails, naming a partition, unless the cluster's last stable offsets have reached the ends.
    public CompletableFuture<?> requireStable(RemoteCluster cluster) {
        return LogOffset.LAST_STABLE
                .read(cluster, ends.keySet())
                .thenAccept(read -> {
                    var stable = read.orThrow("read the " + cluster + "'s last stable offset of");
                    for (var end : ends.entrySet()) {
                        long offset = stable.getOrDefault(end.getKey(), -1L);
                        if (offset < end.getValue()) {
                            throw new MirrorException(
                                    "%s is stable on the %s only up to offset %s of %s: records or the end of a transaction are missing"
                                            .formatted(
                                                    end.getKey(), cluster, offset, end.getValue()));
                        }
                    }
                });
    }

    /// Commits on the target those group offsets that are ahead of the target's.
    ///
    /// @return a line for each group that would repeat or skip records on the target
    public CompletableFuture<List<String>> commit(RemoteCluster target) {
        var problems = new TreeMap<String, String>();
        return Futures.inBatches(
                        offsets.keySet(),
                        RemoteGroups.GROUPS_PER_REQUEST,
                        batch -> commit(target, batch, problems))
                .thenApply(_ ->
                        problems.entrySet().stream()
                                .map(each -> "Group " + each.getKey() + ": " + each.getValue())
                                .toList());
    }

    private CompletableFuture<?> commit(
            RemoteCluster target, List<String> batch, Map<String, String> problems) {
        var groups = new RemoteGroups(target);
        return groups.find(batch)
                .thenCompose(current -> {
                    current.errors()
                            .forEach((group, error) ->
                                    problems.put(
                                            group,
                                            "Cannot read its offsets on the target: " + error));
                    var requests = new ArrayList<OffsetCommitRequest>();
                    current.values()
                            .forEach((group, known) ->
                                    requests.add(request(group, known, problems)));
                    requests.removeIf(request -> request.topics().isEmpty());
                    return Futures.all(
                            requests, request -> send(target, groups, request, problems));
                });
    }

    private OffsetCommitRequest request(
            String group, Map<TopicPartition, Committed> current, Map<String, String> problems) {
        var topics = new TreeMap<String, OffsetCommitRequestTopic>();
        for (var entry : offsets.getOrDefault(group, Map.of()).entrySet()) {
            TopicPartition partition = entry.getKey();
            Committed wanted = entry.getValue();
            Committed known = current.getOrDefault(partition, new Committed(-1, "", -1));
            // An offset with a leader epoch shows that the group's consumers have moved to the
            // target, because the copier commits no epoch.
            boolean hasMoved = known.leaderEpoch() >= 0;
            if (wanted.offset() > ends.getOrDefault(partition, -1L)) {
                problems.put(
                        group,
                        "Its offset on the source is beyond the end of "
                                + partition
                                + ". Reset it, or exclude the group from --groups");
            } else if (wanted.offset() < known.offset()) {
                problems.put(
                        group,
                        "It is ahead on the target in %s (offset %s, source %s), and would skip records. Reset it there with kafka-consumer-groups.sh, or exclude it from --groups if it has moved"
                                .formatted(partition, known.offset(), wanted.offset()));
            } else if (wanted.offset() > known.offset()
                    || (!hasMoved && !wanted.metadata().equals(known.metadata()))) {
                topics.computeIfAbsent(
                                partition.topic(),
                                name -> new OffsetCommitRequestTopic().name(name))
                        .partitions()
                        .add(forwardOnly(partition, wanted));
            }
        }
        return new OffsetCommitRequest().groupId(group).topics(List.copyOf(topics.values()));
    }

    private static OffsetCommitRequestPartition forwardOnly(
            TopicPartition partition, Committed wanted) {
        return new OffsetCommitRequestPartition()
                .partitionIndex(partition.partition())
                .committedOffset(wanted.offset())
                .committedMetadata(wanted.metadata())
                .unknownTaggedFields(List.of(PrivateTag.FORWARD_ONLY.field(new byte[0])));
    }

    /// Sends a commit, and adds any rejection to `problems`. The commit has no member ID, so the
    /// coordinator rejects it if the group has members on the target.
    private static CompletableFuture<?> send(
            RemoteCluster target,
            RemoteGroups groups,
            OffsetCommitRequest request,
            Map<String, String> problems) {
        String group = request.groupId();
        return target.send(groups.coordinator(group), Apis.OFFSET_COMMIT, _ -> request)
                .thenAccept(response -> {
                    for (var topic : response.topics()) {
                        for (var each : topic.partitions()) {
                            if (each.errorCode() != 0) {
                                problems.put(group, rejection(ErrorCode.of(each.errorCode())));
                            }
                        }
                    }
                });
    }

    private static String rejection(ErrorCode error) {
        return error == ErrorCode.UNKNOWN_MEMBER_ID
                ? "It has members on the target, so its offsets are not copied"
                : "The target rejected its offsets with " + error;
    }
}
