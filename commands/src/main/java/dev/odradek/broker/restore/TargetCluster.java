package dev.odradek.broker.restore;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.tier.restore.PartitionPlan;
import dev.odradek.broker.tier.restore.TopicPlan;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The steps that restore a topic in a cluster. The cluster keeps the progress in the topic's
/// [TopicRestore], and every step may be repeated.
///
/// ```
/// create the topic -> record its segments -> release the leaders
///   -> wait for all replicas -> delete the TopicRestore -> end the decided transactions
/// ```
///
/// The topic is created first, because brokers report the segments of topics that do not exist.
/// Methods throw [RequestFailedException] with the reason if they fail.
final class TargetCluster {
    private static final long POLL_MS = 200;

    private final RestoreClient client;
    private final MarkerWriter markers;
    private final RestoreOptions options;
    private final Map<String, String> topicConfigs;
    private final TaskQueue timer;
    private final Clock clock;

    TargetCluster(
            RestoreClient client,
            MarkerWriter markers,
            RestoreOptions options,
            Map<String, String> topicConfigs,
            TaskQueue timer,
            Clock clock) {
        this.client = client;
        this.markers = markers;
        this.options = options;
        this.topicConfigs = topicConfigs;
        this.timer = timer;
        this.clock = clock;
    }

    /// Checks that any broker can become the first leader of a restored partition. Apache Kafka
    /// would start it empty, and then delete its segments as older than its first leader epoch.
    void checkBrokers() {
        Setting<Boolean> enabled = TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE;
        Setting<String> catalog = TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_CLASS_NAME;
        for (int broker : client.cluster().nodes()) {
            Map<String, String> settings = client.brokerSettings(broker);
            // DescribeConfigs looks like Kafka's on purpose, but the loggers differ.
            if (client.loggers(broker).stream()
                    .noneMatch(name -> name.startsWith("dev.odradek."))) {
                throw new RequestFailedException(
                        "broker "
                                + broker
                                + " does not run Odradek. Kafka can take its place after the restore");
            }
            if (!Boolean.parseBoolean(settings.get(enabled.name()))) {
                throw new RequestFailedException(
                        "broker " + broker + " needs " + enabled + "=true");
            }
            if (!catalog.defaultValue().equals(settings.get(catalog.name()))) {
                throw new RequestFailedException(
                        "broker "
                                + broker
                                + " has a custom "
                                + catalog
                                + ", whose metadata cannot be written");
            }
        }
    }

    Map<String, Uuid> topicIds() {
        return client.topicIds();
    }

    /// Returns the restore that is in progress for an existing topic, if any.
    @Nullable TopicRestore restoreOf(String topic) {
        return TopicRestore.parse(
                client.topicSettings(Set.of(topic))
                        .getOrDefault(topic, Map.of())
                        .get(TopicSettings.RESTORE.name()));
    }

    RecordedSegments recordedSegments(Set<Uuid> topicIds) {
        Set<String> topic = Set.of(InternalTopics.REMOTE_LOG_METADATA);
        await(() ->
                client.partitions(topic).isEmpty()
                        ? "the brokers have not created " + InternalTopics.REMOTE_LOG_METADATA
                        : null);
        return RecordedSegments.read(client, client.partitions(topic).size(), topicIds::contains);
    }

    /// Transfers the segments that earlier runs have borrowed, and returns their number.
    int takeOwnership(Set<Uuid> topicIds) {
        List<RestoreClient.Value> transfers = recordedSegments(topicIds).transfers();
        if (!options.isDryRun()) {
            client.write(InternalTopics.REMOTE_LOG_METADATA, transfers.stream());
        }
        return transfers.size();
    }

    /// Creates the topic and records its segments, or only validates the creation in a dry run.
    ///
    /// @param exists whether an earlier run has created the topic
    void start(TopicPlan plan, boolean exists, RecordedSegments recorded) {
        TopicRestore restore = exists ? restoreOf(plan.name()) : create(plan, recorded);
        if (restore == null || restore.isRecorded() || options.isDryRun()) {
            return;
        }
        if (plan.restore().leaderEpoch() > restore.leaderEpoch()
                || plan.restore().nextProducerId() > restore.nextProducerId()) {
            throw new RequestFailedException(
                    "the bucket has newer segments than when its restore began. Stop the cluster that writes them");
        }
        client.write(
                InternalTopics.REMOTE_LOG_METADATA, recorded.missing(plan, options.ownership()));
        client.setTopicConfig(
                plan.name(), TopicSettings.RESTORE.name(), restore.recorded().toString());
    }

    private TopicRestore create(TopicPlan plan, RecordedSegments recorded) {
        if (recorded.isDeleting(plan)) {
            throw new RequestFailedException(
                    "it was deleted in this cluster, which is deleting its segments");
        }
        var configs = new TreeMap<>(topicConfigs);
        configs.put(TopicSettings.RESTORE.name(), plan.restore().toString());
        client.createTopic(
                plan.name(),
                plan.partitionCount(),
                options.replicationFactor(),
                configs,
                options.isDryRun());
        return plan.restore();
    }

    /// Completes the restore of a topic that was started.
    void finish(TopicPlan plan) {
        await(() -> unready(plan));
        for (PartitionPlan partition : plan.partitions().values()) {
            if (partition.lineage() != null && partition.deletedUntil() > 0) {
                // A cluster that had recorded the segments earlier has restored all their records.
                client.deleteRecordsBefore(
                        plan.name(), partition.partition().partition(), partition.deletedUntil());
            }
        }
        client.setTopicConfig(plan.name(), TopicSettings.RESTORE.name(), null);
    }

    /// Returns the open transactions of a restored topic that did not begin in this cluster. An
    /// open transaction keeps its records from being copied, so they are those with remote records.
    List<UndecidedTransaction> undecided(String topic) {
        var undecided = new ArrayList<UndecidedTransaction>();
        client.openTransactions(topic)
                .forEach((index, producers) -> {
                    RestoreClient.LeaderLog log = client.leaderLog(topic, index, Set.of());
                    producers.stream()
                            .filter(each ->
                                    Math.max(each.transactionFirstOffset(), log.startOffset())
                                            < log.localStartOffset())
                            .sorted(
                                    Comparator.comparingLong(
                                            RestoreClient.ProducerState::transactionFirstOffset))
                            .map(each ->
                                    new UndecidedTransaction(
                                            new TopicPartition(topic, index),
                                            each,
                                            log.localStartOffset() - 1))
                            .forEach(undecided::add);
                });
        return undecided;
    }

    void end(UndecidedTransaction transaction, Decisions.Outcome outcome) {
        TopicPartition id = transaction.partition();
        markers.write(client.leader(id.topic(), id.partition()), transaction, outcome);
    }

    /// Describes a partition that is not served by all its replicas yet, or returns null.
    private @Nullable String unready(TopicPlan plan) {
        List<ClusterClient.Partition> partitions = client.partitions(Set.of(plan.name()));
        if (partitions.size() < plan.partitionCount()) {
            return "the brokers do not know all its partitions";
        }
        Map<Integer, Long> ends =
                client.endOffsets(
                        plan.name(),
                        partitions.stream()
                                .map(ClusterClient.Partition::index)
                                .collect(Collectors.toSet()));
        for (ClusterClient.Partition partition : partitions) {
            PartitionPlan planned = plan.partitions().get(partition.index());
            if (ends.getOrDefault(partition.index(), -1L)
                    < (planned == null ? 0 : planned.endOffset())) {
                return "broker %d has not restored partition %d"
                        .formatted(partition.leader(), partition.index());
            }
            if (!partition.isr().containsAll(partition.replicas())) {
                return "the ISR of partition %d is %s instead of %s"
                        .formatted(partition.index(), partition.isr(), partition.replicas());
            }
        }
        return null;
    }

    /// Waits until `obstacle` returns null.
    private void await(Supplier<@Nullable String> obstacle) {
        long deadlineMs = clock.monotonicMs() + options.timeoutMs();
        for (String found = obstacle.get(); found != null; found = obstacle.get()) {
            if (clock.monotonicMs() >= deadlineMs) {
                throw new RequestFailedException(
                        "%s after %d ms. See the brokers' logs, and then run this command again"
                                .formatted(found, options.timeoutMs()));
            }
            var elapsed = new CompletableFuture<Void>();
            var _ = timer.schedule(POLL_MS, () -> elapsed.complete(null));
            elapsed.join();
        }
    }
}
