package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.ReplicationFactors;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.topics.MirrorCreator;
import dev.odradek.broker.mirror.topics.NewMirror;
import dev.odradek.broker.mirror.topics.TopicReplication;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that the target can create the mirrors, that it replicates them as the source does, and
/// that they fit on its disks.
final class CreationCheck {
    private static final TopicConfigs UNREADABLE = new TopicConfigs(Map.of(), Set.of());

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final @Nullable Short replicationFactor;
    private final CheckFindings findings;
    private final MirrorCreator validation;

    /// @param replicationFactor of new mirrors; null to derive it from each source topic
    CreationCheck(
            BlockingCluster source,
            BlockingCluster target,
            @Nullable Short replicationFactor,
            CheckFindings findings) {
        this.source = source;
        this.target = target;
        this.replicationFactor = replicationFactor;
        this.findings = findings;
        this.validation = new MirrorCreator(target.remote(), replicationFactor, true);
    }

    /// @param originals the configs of the source topics, as far as they are readable
    /// @param mirrors the configs of the mirrors that exist
    void run(
            List<String> topics,
            RemoteMetadata from,
            RemoteMetadata to,
            Map<String, TopicConfigs> originals,
            Map<String, TopicConfigs> mirrors) {
        var factors = source.call(remote -> ReplicationFactors.read(remote, topics));
        var missing = new ArrayList<NewMirror>();
        for (String topic : topics) {
            TopicConfigs original = originals.getOrDefault(topic, UNREADABLE);
            int factor = factors.getOrDefault(topic, 0);
            if (mirrors.get(topic) instanceof TopicConfigs configs) {
                var wanted = TopicReplication.of(factor, original);
                checkExisting(topic, wanted, to.fewestReplicas(topic), configs);
            } else if (!to.topics().containsKey(topic)) {
                missing.add(NewMirror.of(topic, from, original, factor, 0, 0));
            }
        }
        validate(missing);
    }

    /// Warns of a mirror that is weaker than its source, unless the operator has chosen that.
    private void checkExisting(
            String topic, TopicReplication original, int factor, TopicConfigs configs) {
        TopicReplication actual = TopicReplication.of(factor, configs);
        boolean lacksReplicas =
                actual.factor()
                        < (replicationFactor == null ? original.factor() : replicationFactor);
        boolean lacksMinIsr =
                !configs.overrides().contains(TopicReplication.MIN_ISR)
                        && actual.minIsr() < original.withFactor(actual.factor()).minIsr();
        if (lacksReplicas || lacksMinIsr) {
            String values =
                    actual.isWeakerThan(original)
                            ? actual.comparedTo(original)
                            : "replication factor %s, because --replication-factor applies only to new mirrors"
                                    .formatted(actual.factor());
            findings.warnings()
                    .add(
                            "The existing mirror ",
                            topic,
                            " has " + values + ". " + TopicReplication.HOW_TO_RAISE);
        }
    }

    private void validate(List<NewMirror> mirrors) {
        List<Integer> down =
                target.call(
                        _ -> validation.create(mirrors).thenApply(_ -> validation.brokersDown()));
        validation
                .results()
                .errors()
                .forEach((topic, error) -> {
                    // Another copier may have just created the mirror.
                    if (error.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                        findings.errors()
                                .add("The target cannot create the mirror ", topic, ": " + error);
                    }
                });
        validation
                .shortfalls()
                .forEach((topic, text) ->
                        findings.warnings().add("The mirror ", topic, " will have " + text));
        if (!down.isEmpty()) {
            findings.warnings()
                    .add(
                            "Brokers %s of the target are down, but get replicas of new mirrors. Copying waits while an ISR is below min.insync.replicas. Start them, or remove them with kafka-cluster.sh unregister"
                                    .formatted(down));
        }
    }

    /// Warns if the replicas of the new mirrors exceed the target's space. Call it after [#run].
    void checkSpace(List<String> newTopics, RemoteMetadata from, DiskUsage sizes) {
        var planned = validation.results().values();
        int highest = planned.values().stream().mapToInt(TopicReplication::factor).max().orElse(1);
        var byFactor = new TreeMap<Integer, List<String>>();
        for (String topic : newTopics) {
            int factor =
                    planned.get(topic) instanceof TopicReplication known ? known.factor() : highest;
            byFactor.computeIfAbsent(factor, _ -> new ArrayList<>()).add(topic);
        }
        long needed = 0;
        for (var group : byFactor.entrySet()) {
            if (!(sizes.bytes(from.partitions(group.getValue())) instanceof Long bytes)) {
                return;
            }
            needed += bytes * group.getKey();
        }
        if (DiskUsage.read(target).usableBytes() instanceof Long usable && usable < needed) {
            findings.warnings()
                    .add(
                            "The new mirrors need %s at replication factor %s, but the target has only %s of usable space. Add disk space, or select fewer topics"
                                    .formatted(
                                            Output.size(needed),
                                            byFactor.size() > 1
                                                    ? byFactor.firstKey() + " to " + highest
                                                    : highest,
                                            Output.size(usable)));
        }
    }
}
