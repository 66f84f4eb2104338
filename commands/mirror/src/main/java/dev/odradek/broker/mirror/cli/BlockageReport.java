package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of `describe` that finds why partitions cannot be copied. It makes the kinds of request
/// that a copier makes, in forms that change nothing.
final class BlockageReport {
    /// A copier stores its catch-up time at least every four minutes.
    private static final long STALLED_MS = 300_000;

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final Problems obstacles;
    private List<Integer> unableBrokers = List.of();

    BlockageReport(BlockingCluster source, BlockingCluster target, Problems obstacles) {
        this.source = source;
        this.target = target;
        this.obstacles = obstacles;
    }

    /// Reports the partitions whose leader in the target does not support mirrors.
    void checkLeaders(Collection<String> topics) {
        unableBrokers = target.brokersWithoutMirrors();
        RemoteMetadata to = target.remote().view();
        for (TopicPartition partition : to.partitions(topics)) {
            int leader = to.leader(partition).id();
            if (unableBrokers.contains(leader)) {
                obstacles.add(
                        "Partition ",
                        partition,
                        " waits for another leader, because broker " + leader + " cannot mirror");
            }
        }
    }

    /// Reports the errors that a copier would get. Returns false if there are any.
    boolean check(
            Map<String, TopicMirror> mirrors,
            Map<TopicPartition, Long> sourceEnds,
            Map<TopicPartition, CopyLag> lags,
            long nowMs) {
        var ends = new TreeMap<>(sourceEnds);
        ends.keySet().removeIf(partition -> !isCopying(mirrors.get(partition.topic())));
        List<String> topics = ends.keySet().stream().map(TopicPartition::topic).distinct().toList();
        if (ClusterPermission.isMissing(target, topics)) {
            // This is not the copier's user, so its missing permissions would prove nothing.
            obstacles.add(
                    "Blocked partitions were not searched for. Use the copier's client files for that");
            return true;
        }
        RemoteMetadata to = target.remote().view();
        List<TopicPartition> lagging =
                ends.keySet().stream()
                        .filter(each -> lags.getOrDefault(each, CopyLag.UNKNOWN).isBehind())
                        .filter(each -> !unableBrokers.contains(to.leader(each).id()))
                        .toList();
        var configs = source.call(remote -> TopicConfigs.read(remote, topics));
        var writes = target.call(remote -> MirroredTopics.probe(remote, lagging, ErrorCode.NONE));

        boolean isFree = report("Partition ", fetchAt(ends), "read it in the source", "READ");
        isFree &= report("Topic ", configs, "read its configs in the source", "DESCRIBE_CONFIGS");
        isFree &= report("Partition ", writes, "copy to it in the target", "WRITE and ALTER");
        if (isFree) {
            lagging.stream()
                    .map(TopicPartition::topic)
                    .distinct()
                    .filter(topic -> isStalled(mirrors.get(topic), nowMs))
                    .forEach(topic ->
                            obstacles.add(
                                    "Topic ",
                                    topic,
                                    " has not caught up for five minutes. Check that a copier runs, and read its log"));
        }
        return isFree;
    }

    private static boolean isCopying(@Nullable TopicMirror mirror) {
        return mirror != null && mirror.stage() == TopicMirror.Stage.COPYING;
    }

    private static boolean isStalled(@Nullable TopicMirror mirror, long nowMs) {
        return mirror != null
                && mirror.caughtUpMs() != TopicMirror.NEVER
                && nowMs - mirror.caughtUpMs() > STALLED_MS;
    }

    /// Returns false if `results` has errors.
    private boolean report(String kind, Results<?, ?> results, String action, String permission) {
        results.errors()
                .forEach((name, error) -> {
                    String advice =
                            error.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                                    ? ". Grant the user %s on the topic".formatted(permission)
                                    : "";
                    obstacles.add(
                            kind,
                            name,
                            " is blocked. Cannot %s: %s%s".formatted(action, error, advice));
                });
        return results.errors().isEmpty();
    }

    /// Fetches from the end of each partition, which returns at most one batch for each broker.
    private Results<TopicPartition, Boolean> fetchAt(Map<TopicPartition, Long> ends) {
        return source.call(remote ->
                remote.sendToLeaders(
                        ends.keySet(),
                        Apis.FETCH,
                        topics -> fetchRequest(topics, ends),
                        BlockageReport::addErrors));
    }

    private static FetchRequest fetchRequest(
            Map<String, List<Integer>> topics, Map<TopicPartition, Long> ends) {
        var request = new FetchRequest().maxBytes(1);
        topics.forEach((name, indexes) -> {
            var topic = new FetchTopic().topic(name);
            for (int index : indexes) {
                long end = ends.getOrDefault(new TopicPartition(name, index), 0L);
                topic.partitions()
                        .add(
                                new FetchPartition()
                                        .partition(index)
                                        .fetchOffset(end)
                                        .partitionMaxBytes(1));
            }
            request.topics().add(topic);
        });
        return request;
    }

    private static void addErrors(
            FetchResponse response, Results<TopicPartition, Boolean> results) {
        for (var topic : response.responses()) {
            for (var each : topic.partitions()) {
                // Records can be deleted between the two requests, which blocks nothing.
                boolean isGone = each.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code();
                results.add(
                        new TopicPartition(topic.topic(), each.partitionIndex()),
                        isGone ? 0 : each.errorCode(),
                        null,
                        true);
            }
        }
    }
}
