package dev.odradek.broker.mirror.topics;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Finds mirrors, and reads and writes their state.
public final class MirroredTopics {
    /// The names of the internal topics of Kafka and other vendors' brokers, which are never
    /// mirrored. Metadata responses do not mark all of them as internal.
    private static final Pattern INTERNAL =
            Pattern.compile(
                    "__(consumer_offsets|transaction_state|share_group_state|remote_log_metadata)"
                            + "|__amazon_msk_canary.*|__?redpanda[._].*|__confluent\\..*"
                            + "|_confluent[-_](balancer|command|license|link|metadata|metrics|telemetry|tier).*");

    private static final int PROBE_TIMEOUT_MS = 5_000;

    private MirroredTopics() {}

    /// Returns the names of the topics that match `selection`, except internal topics.
    public static List<String> select(RemoteMetadata view, Selection selection) {
        return view.topics().entrySet().stream()
                .filter(topic -> !topic.getValue().isInternal())
                .map(Map.Entry::getKey)
                .filter(selection.and(INTERNAL.asMatchPredicate().negate()))
                .toList();
    }

    /// Refreshes the target's metadata, and returns the mirrors whose names match `selection`.
    public static CompletableFuture<SortedMap<String, TopicMirror>> read(
            RemoteCluster target, Selection selection) {
        return configs(target, selection)
                .thenApply(
                        configs -> mirrors(configs.orThrow("read the target's configs of topic")));
    }

    static CompletableFuture<Results<String, TopicConfigs>> configs(
            RemoteCluster cluster, Selection selection) {
        return cluster.refresh()
                .thenCompose(view -> TopicConfigs.read(cluster, select(view, selection)));
    }

    static SortedMap<String, TopicMirror> mirrors(Map<String, TopicConfigs> configs) {
        var mirrors = new TreeMap<String, TopicMirror>();
        configs.forEach((name, each) -> mirrors.compute(name, (_, _) -> each.mirror()));
        return mirrors;
    }

    /// Stores each mirror's state in its topic config on the target. The controller rejects a state
    /// if the topic has reached a later [TopicMirror.Stage], or is no longer a mirror.
    static CompletableFuture<Results<String, Boolean>> store(
            RemoteCluster target, Map<String, TopicMirror> states) {
        var changes = new TreeMap<String, Map<String, Optional<String>>>();
        states.forEach((name, state) ->
                changes.put(name, Map.of(TopicMirror.CONFIG, Optional.of(state.toString()))));
        return TopicConfigs.alter(target, changes);
    }

    /// Queries the [TopicMirror.Stage] that each partition leader of the target has reached. It
    /// sends a [CopyWrite] without records, whose error code shows the stage.
    ///
    /// @return the log ends of the partitions that responded with `expected`
    public static CompletableFuture<Results<TopicPartition, Long>> probe(
            RemoteCluster target, Collection<TopicPartition> partitions, ErrorCode expected) {
        return target.sendToLeaders(
                partitions,
                Apis.PRODUCE,
                MirroredTopics::probeRequest,
                (response, ends) -> addEnds(response, expected, ends));
    }

    private static ProduceRequest probeRequest(Map<String, List<Integer>> topics) {
        var request = new ProduceRequest().acks(CopyWrite.ACKS).timeoutMs(PROBE_TIMEOUT_MS);
        topics.forEach((name, indexes) -> {
            var data = indexes.stream().map(i -> new PartitionProduceData().index(i)).toList();
            request.topicData().add(new TopicProduceData().name(name).partitionData(data));
        });
        return request;
    }

    private static void addEnds(
            ProduceResponse response, ErrorCode expected, Results<TopicPartition, Long> ends) {
        for (var topic : response.responses()) {
            for (var each : topic.partitionResponses()) {
                var partition = new TopicPartition(topic.name(), each.index());
                ErrorCode code = ErrorCode.of(each.errorCode());
                CopyWrite position = CopyWrite.find(each.unknownTaggedFields());
                if (code == expected && position != null) {
                    ends.values().put(partition, position.endOffset());
                } else if (code == ErrorCode.INVALID_REQUIRED_ACKS) {
                    ends.fail(partition, code, "Its leader does not support mirrors");
                } else if (position != null) {
                    ends.fail(partition, code, "Its leader is in another stage");
                } else {
                    ends.fail(partition, code, each.errorMessage());
                }
            }
        }
    }
}
