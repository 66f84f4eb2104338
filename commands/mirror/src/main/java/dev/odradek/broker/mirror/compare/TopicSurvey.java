package dev.odradek.broker.mirror.compare;

import static dev.odradek.broker.mirror.compare.ComparisonFinding.counted;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.ReplicationFactors;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Compares topics once, in all but their records: identity, partition count, configs, replication
/// and offsets.
final class TopicSurvey {
    /// What one cluster reports of the topics.
    private record Snapshot(
            RemoteCluster cluster, RemoteMetadata view, Results<String, TopicConfigs> configs) {
        boolean has(String topic) {
            return view.topics().containsKey(topic);
        }
    }

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final @Nullable Short chosenFactor;
    private final Map<String, ComparedTopic> topics = new TreeMap<>();
    private final Map<String, ConfigComparison> comparable = new TreeMap<>();
    private final Map<String, Integer> sourceFactors = new TreeMap<>();

    TopicSurvey(
            RemoteCluster source,
            RemoteCluster target,
            Collection<String> names,
            @Nullable Short chosenFactor) {
        this.source = source;
        this.target = target;
        this.chosenFactor = chosenFactor;
        names.forEach(name -> topics.put(name, new ComparedTopic(name)));
    }

    CompletableFuture<Map<String, ComparedTopic>> run(BatchFetcher targetBatches) {
        var offsets = new OffsetComparison(source, target);
        return read(target)
                .thenCompose(to ->
                        read(source)
                                .thenCompose(
                                        from -> readFactors().thenRun(() -> compare(from, to))))
                .thenCompose(_ -> offsets.read(partitions()))
                .thenCompose(_ -> offsets.findStopMarkers(targetBatches, this::isClosing))
                .thenApply(_ -> {
                    comparable.forEach((name, configs) -> {
                        ComparedTopic topic = requireNonNull(topics.get(name));
                        offsets.compare(topic, configs);
                        topic.findings.addAll(configs.compareValues(topic.isLagging()));
                    });
                    return topics;
                });
    }

    private CompletableFuture<?> readFactors() {
        return ReplicationFactors.read(source, topics.keySet()).thenAccept(sourceFactors::putAll);
    }

    private List<TopicPartition> partitions() {
        return topics.values().stream().flatMap(topic -> topic.partitions.stream()).toList();
    }

    private boolean isClosing(TopicPartition partition) {
        return comparable.get(partition.topic()) instanceof ConfigComparison configs
                && configs.target().mirror() instanceof TopicMirror mirror
                && mirror.stage() == TopicMirror.Stage.CLOSING;
    }

    private CompletableFuture<Snapshot> read(RemoteCluster cluster) {
        return cluster.refresh()
                .thenCompose(view -> {
                    var known =
                            topics.keySet().stream().filter(view.topics()::containsKey).toList();
                    return TopicConfigs.read(cluster, known)
                            .thenApply(configs -> new Snapshot(cluster, view, configs));
                });
    }

    private void compare(Snapshot from, Snapshot to) {
        if (from.view.clusterId().equals(to.view.clusterId())) {
            throw new MirrorException(
                    "The source and the target are the same cluster. Correct --source or --target",
                    true);
        }
        topics.forEach((name, topic) -> {
            if (!to.has(name)) {
                topic.add(
                        Verdict.DIFFERENCE,
                        Kind.TOPIC,
                        "is missing on the target, or the user may not describe it. Copy it with 'run', or leave it out with --exclude-topics",
                        true);
            } else if (configsOf(topic, to) instanceof TopicConfigs copy) {
                topic.state = TargetState.of(copy.mirror());
                if (hasSource(topic, from, copy.mirror())
                        && configsOf(topic, from) instanceof TopicConfigs original) {
                    compare(topic, from, to, new ConfigComparison(topic.subject, original, copy));
                }
            }
        });
    }

    /// Returns null, after adding a finding, if the configs could not be read.
    private static @Nullable TopicConfigs configsOf(ComparedTopic topic, Snapshot snapshot) {
        String name = topic.subject.name();
        TopicConfigs configs = snapshot.configs.values().get(name);
        if (configs == null) {
            Results.Failure error = snapshot.configs.errors().get(name);
            topic.add(
                    Verdict.UNVERIFIED,
                    Kind.CONFIG,
                    "was not compared. Cannot read its configs on the %s: %s"
                            .formatted(
                                    snapshot.cluster,
                                    requireNonNullElse(error, "The response omits it")),
                    error == null || error.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
        return configs;
    }

    /// Returns whether the source has the topic, and reports it if that is not the one that was
    /// copied.
    private static boolean hasSource(
            ComparedTopic topic, Snapshot from, @Nullable TopicMirror mirror) {
        RemoteMetadata.Topic original = from.view.topics().get(topic.subject.name());
        if (mirror == null) {
            if (original == null) {
                topic.add(
                        Verdict.NOTE,
                        Kind.TOPIC,
                        "exists only on the target, or the user may not describe it on the source",
                        false);
            }
            return original != null;
        }
        if (!mirror.haltReason().isEmpty()) {
            topic.add(Verdict.NOTE, Kind.TOPIC, "has halted: " + mirror.haltReason(), false);
        }
        Uuid copiedId = mirror.sourceTopicId();
        if (!mirror.sourceClusterId().equals(from.view.clusterId())) {
            topic.add(
                    original == null ? Verdict.NOTE : Verdict.DIFFERENCE,
                    Kind.TOPIC,
                    "is a mirror of another cluster, " + mirror.sourceClusterId(),
                    false);
        } else if (original == null) {
            topic.add(
                    Verdict.DIFFERENCE,
                    Kind.TOPIC,
                    "was deleted on the source, or the user may not describe it",
                    true);
        } else if (!copiedId.isZero()
                && !original.id().isZero()
                && !copiedId.equals(original.id())) {
            topic.add(
                    Verdict.DIFFERENCE,
                    Kind.TOPIC,
                    "was deleted and created again on the source, so the mirror is a copy of the old topic",
                    true);
        }
        return original != null;
    }

    private void compare(
            ComparedTopic topic, Snapshot from, Snapshot to, ConfigComparison configs) {
        String name = topic.subject.name();
        int wanted = from.view.partitionCount(name);
        int actual = to.view.partitionCount(name);
        if (actual != wanted) {
            boolean hasGrownSinceStop = actual > wanted && topic.state == TargetState.WRITABLE;
            topic.add(
                    hasGrownSinceStop ? Verdict.NOTE : Verdict.DIFFERENCE,
                    Kind.PARTITION_COUNT,
                    "has %s on the target, but %s on the source"
                            .formatted(counted(actual, "partition"), wanted),
                    actual > wanted || topic.state == TargetState.FOLLOWING);
        }
        for (int index = 0; index < Math.min(wanted, actual); index++) {
            topic.partitions.add(new TopicPartition(name, index));
        }
        int original = sourceFactors.getOrDefault(name, 0);
        int copy = to.view.fewestReplicas(name);
        if (original > 0 && copy > 0) {
            int brokers = to.view.brokers().size();
            int factorMax = chosenFactor == null ? brokers : Math.min(brokers, chosenFactor);
            topic.findings.addAll(configs.compareReplication(original, copy, factorMax));
        }
        comparable.put(name, configs);
    }
}
