package dev.odradek.broker.mirror.topics;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.ReplicationFactors;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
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

    /// The new mirrors, as functions of their sources' replication factors.
    private final Map<String, IntFunction<NewMirror>> created = new TreeMap<>();

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final @Nullable Short replicationFactor;

    /// @param replicationFactor of new mirrors; null to derive it from each source topic
    TopicChanges(RemoteCluster source, RemoteCluster target, @Nullable Short replicationFactor) {
        this.source = source;
        this.target = target;
        this.replicationFactor = replicationFactor;
    }

    void create(
            String name,
            RemoteMetadata view,
            TopicConfigs original,
            RandomGenerator random,
            long nowMs) {
        long producerShift = random.nextLong(TopicMirror.PRODUCER_ID_MIN);
        created.put(
                name, factor -> NewMirror.of(name, view, original, factor, producerShift, nowMs));
    }

    /// Applies the changes to the target. The mirrors' states are stored in other requests than
    /// their copied configs, so that a rejected config cannot delay a state.
    CompletableFuture<?> apply() {
        // Start this first, because later metadata may lack a new topic.
        var factors = ReplicationFactors.read(source, created.keySet());
        return MirroredTopics.store(target, states)
                .thenCompose(this::addPartitions)
                .thenCompose(_ -> TopicConfigs.alter(target, configs))
                .thenAccept(altered -> report("change its configs", altered))
                .thenCompose(_ -> factors)
                .thenCompose(this::createMirrors);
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

    private CompletableFuture<?> createMirrors(Map<String, Integer> factors) {
        var mirrors = new ArrayList<NewMirror>();
        created.forEach((name, mirror) -> mirrors.add(mirror.apply(factors.getOrDefault(name, 0))));
        var creator = new MirrorCreator(target, replicationFactor, false);
        return creator.create(mirrors).whenComplete((_, _) -> onCreated(creator));
    }

    private void onCreated(MirrorCreator creator) {
        Results<String, TopicReplication> results = creator.results();
        results.values().keySet().forEach(name -> LOG.info("Created mirror {}", name));
        creator.shortfalls().forEach((name, text) -> LOG.warn("Mirror {} has {}", name, text));
        unseen.addAll(results.values().keySet());
        results.errors()
                .forEach((name, error) -> {
                    if (error.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                        unseen.add(name);
                    } else {
                        obstacles.put(name, "Cannot create its mirror: " + error);
                    }
                });
    }

    private void report(String action, Results<String, ?> results) {
        results.errors()
                .forEach((name, error) -> obstacles.put(name, "Cannot " + action + ": " + error));
    }
}
