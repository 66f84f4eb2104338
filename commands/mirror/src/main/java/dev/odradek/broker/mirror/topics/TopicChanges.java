package dev.odradek.broker.mirror.topics;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The changes to the target's topics that one call of [TopicFollower#follow] has decided on.
final class TopicChanges {
    private static final Logger LOG = LoggerFactory.getLogger(TopicChanges.class);

    private static final int TIMEOUT_MS = 10_000;

    final Map<String, TopicMirror> states = new TreeMap<>();
    final Map<String, Map<String, Optional<String>>> configs = new TreeMap<>();
    final Map<String, Integer> partitionCounts = new TreeMap<>();

    /// The reasons why topics do not match their sources yet.
    final SortedMap<String, String> obstacles = new TreeMap<>();

    /// The topics that were created on the target, now or earlier, but that its metadata did not
    /// list yet.
    final Set<String> unseen = new TreeSet<>();

    private final List<CreatableTopic> created = new ArrayList<>();
    private final RemoteCluster target;

    TopicChanges(RemoteCluster target) {
        this.target = target;
    }

    void create(
            String name,
            RemoteMetadata source,
            TopicConfigs original,
            RandomGenerator random,
            long nowMs) {
        RemoteMetadata.Topic topic = requireNonNull(source.topics().get(name));
        int epoch =
                topic.leaders().stream()
                        .mapToInt(RemoteMetadata.Leader::epoch)
                        .reduce(0, Math::max);
        var mirror =
                TopicMirror.copying(
                                source.clusterId(),
                                topic.id(),
                                CopiedConfigs.sizeLimit(original),
                                random.nextLong(TopicMirror.PRODUCER_ID_MIN),
                                epoch + TopicMirror.EPOCH_DISTANCE)
                        .created(nowMs);
        var overrides = new TreeMap<>(CopiedConfigs.of(original));
        overrides.put(TopicMirror.CONFIG, mirror.toString());
        overrides.put(TopicMirror.SIZE_LIMIT, "0");
        var copy =
                new CreatableTopic()
                        .name(name)
                        .numPartitions(topic.leaders().size())
                        .replicationFactor((short) -1);
        overrides.forEach((key, value) ->
                copy.configs().add(new CreatableTopicConfig().name(key).value(value)));
        created.add(copy);
    }

    /// Applies the changes to the target. The mirrors' states are stored in other requests than
    /// their copied configs, so that a rejected config cannot delay a state.
    CompletableFuture<?> apply() {

        return MirroredTopics.store(target, states)
                .thenCompose(this::addPartitions)
                .thenCompose(_ -> TopicConfigs.alter(target, configs))
                .thenAccept(altered -> report("change its configs", altered))
                .thenCompose(_ ->
                        Futures.inBatches(
                                created,
                                topic -> 1 + topic.numPartitions() + topic.configs().size(),
                                RemoteCluster.RECORDS_PER_REQUEST,
                                this::createTopics));
    }

    /// Adds the new partitions, but only to topics whose mirror state was just stored. If the
    /// controller rejected the state, the mirror may have been stopped, and must not be changed.
    private CompletableFuture<?> addPartitions(Results<String, Boolean> stored) {
        report("store its state", stored);
        partitionCounts.keySet().retainAll(stored.values().keySet());
        var grown = new ArrayList<CreatePartitionsTopic>();
        partitionCounts.forEach((name, count) ->
                grown.add(new CreatePartitionsTopic().name(name).count(count).assignments(null)));
        return Futures.inBatches(
                grown,
                CreatePartitionsTopic::count,
                RemoteCluster.RECORDS_PER_REQUEST,
                this::createPartitions);
    }

    private CompletableFuture<?> createPartitions(List<CreatePartitionsTopic> topics) {
        var request = new CreatePartitionsRequest().topics(topics).timeoutMs(TIMEOUT_MS);
        return target.sendToAny(Apis.CREATE_PARTITIONS, _ -> request)
                .thenAccept(response -> {
                    var results = new Results<String, Boolean>();
                    for (var each : response.results()) {
                        results.add(each.name(), each.errorCode(), each.errorMessage(), true);
                    }
                    report("add partitions", results);
                });
    }

    private CompletableFuture<?> createTopics(List<CreatableTopic> topics) {
        var request = new CreateTopicsRequest().topics(topics).timeoutMs(TIMEOUT_MS);
        return target.sendToAny(Apis.CREATE_TOPICS, _ -> request)
                .thenAccept(response -> {
                    var results = new Results<String, Boolean>();
                    for (var each : response.topics()) {
                        if (each.errorCode() == ErrorCode.TOPIC_ALREADY_EXISTS.code()) {
                            unseen.add(each.name());
                        } else {
                            results.add(each.name(), each.errorCode(), each.errorMessage(), true);
                        }
                    }
                    results.values().keySet().forEach(name -> LOG.info("Created mirror {}", name));
                    report("create its mirror", results);
                    unseen.addAll(results.values().keySet());
                });
    }

    private void report(String action, Results<String, ?> results) {
        results.errors()
                .forEach((name, error) -> obstacles.put(name, "Cannot " + action + ": " + error));
    }
}
