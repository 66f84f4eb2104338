package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks that the running cluster will accept the node, and that the node can be stopped now. A
/// request that fails is a problem, because its response might have shown one.
final class ClusterCheck {
    private final BrokerConfig config;
    private final ClusterClient client;
    private final boolean viaController;
    private final Findings findings;

    /// @param viaController whether the client is connected to controllers instead of brokers
    ClusterCheck(
            BrokerConfig config, ClusterClient client, boolean viaController, Findings findings) {
        this.config = config;
        this.client = client;
        this.viaController = viaController;
        this.findings = findings;
    }

    /// @param clusterId that of the node's directories, or null if it is unknown
    /// @param storedSettings checks the node's dynamic settings
    /// @throws RequestFailedException if the cluster cannot be reached
    void run(@Nullable String clusterId, Consumer<ClusterClient.StoredSettings> storedSettings) {
        ClusterClient.Cluster cluster = client.cluster();
        if (clusterId != null && !clusterId.equals(cluster.id())) {
            problem(
                    "The address belongs to cluster %s, but this node's directories belong to cluster %s;"
                                    .formatted(cluster.id(), clusterId)
                            + " correct the address or log.dirs");
            return;
        }
        fact("Cluster ID: " + cluster.id());
        attempt("the feature levels", this::checkFeatures);
        cluster.nodes().forEach(this::reportRelease);
        attempt(
                "the metadata quorum",
                () -> StopCheck.checkQuorum(config, client.voters(), findings));
        boolean isListed = cluster.nodes().contains(config.nodeId());
        if (isListed) {
            attempt(
                    "the stored settings",
                    () -> storedSettings.accept(client.storedSettings(config.nodeId())));
        }
        if (!config.isBroker()) {
            return;
        }
        if (viaController) {
            problem("Controllers do not describe partitions; for a broker, use --bootstrap-server");
        } else {
            attempt("the partitions of this broker", () -> checkPartitions(isListed));
        }
    }

    private void checkFeatures() {
        Map<String, Short> levels = client.finalizedFeatures();
        if (!levels.containsKey(MetadataVersion.FEATURE_NAME)) {
            problem(
                    "The cluster has no metadata.version, so it runs with ZooKeeper or is still being"
                            + " migrated; finalize its migration to KRaft first");
            return;
        }
        fact("Finalized features: " + levels.toString().replaceAll("[{}]", ""));
        checkFeatures(config, levels, findings);
    }

    /// Reports each finalized level that this release does not support.
    static void checkFeatures(BrokerConfig config, Map<String, Short> levels, Findings findings) {
        Map<String, VersionRange> supported =
                Feature.supported(config.get(NodeSettings.UNSTABLE_FEATURE_VERSIONS_ENABLE));
        levels.forEach((name, level) ->
                Feature.firstUnsupported(Map.of(name, level), supported)
                        .ifPresent(unsupported ->
                                findings.problem(
                                        Area.CLUSTER,
                                        "The cluster uses "
                                                + unsupported
                                                + "; change it with kafka-features.sh, or keep Apache"
                                                + " Kafka on this node")));
    }

    /// Nodes do not report their release, but each release has its own highest metadata version.
    private void reportRelease(int node) {
        attempt(
                "the version of node " + node,
                () -> {
                    short level = client.maxLevel(node, MetadataVersion.FEATURE_NAME);
                    fact(
                            "Node %d supports metadata.version up to %s"
                                    .formatted(
                                            node,
                                            MetadataVersion.ofLevel(level)
                                                    .map(MetadataVersion::release)
                                                    .orElse("level " + level)));
                });
    }

    /// @param isLive whether the broker is running and not fenced
    private void checkPartitions(boolean isLive) {
        Set<String> topics = new TreeSet<>(client.topics());
        if (isLive) {
            // The list of topics silently omits those without permission. Describing them fails.
            topics.addAll(client.topicsOn(config.nodeId()));
        } else {
            fact("Broker " + config.nodeId() + " is not running, or is fenced");
        }
        List<ClusterClient.Partition> hosted =
                client.partitions(topics).stream()
                        .filter(partition -> partition.replicas().contains(config.nodeId()))
                        .toList();
        Map<String, Map<String, String>> settings =
                client.topicSettings(
                        hosted.stream()
                                .map(ClusterClient.Partition::topic)
                                .collect(Collectors.toSet()));
        List<String> tiered =
                settings.entrySet().stream()
                        .filter(topic ->
                                Boolean.parseBoolean(
                                        topic.getValue()
                                                .get(TopicSettings.REMOTE_STORAGE_ENABLE.name())))
                        .map(Map.Entry::getKey)
                        .toList();
        if (!tiered.isEmpty()
                && !config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
            problem(
                    "This broker hosts topics with remote.storage.enable=true, but tiered storage is"
                            + " not enabled: "
                            + StopCheck.abbreviated(tiered)
                            + "; set remote.log.storage.system.enable=true and the settings of the store");
        }
        fact("Partitions with a replica on this broker: " + hosted.size());
        StopCheck.checkPartitions(config.nodeId(), hosted, settings, findings);
    }

    private void attempt(String subject, Runnable check) {
        try {
            check.run();
        } catch (RequestFailedException e) {
            problem("Cannot check " + subject + ": " + e.getMessage());
        }
    }

    private void problem(String message) {
        findings.problem(Area.CLUSTER, message);
    }

    private void fact(String message) {
        findings.add(Kind.FACT, Area.CLUSTER, message);
    }
}
