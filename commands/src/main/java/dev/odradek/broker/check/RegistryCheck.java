package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.registry.StoredFeatures;
import dev.odradek.broker.registry.topic.TopicDefects;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Checks the topic that the node's schema registry will take over. Nothing in it prevents a start,
/// so all findings are warnings.
record RegistryCheck(BrokerConfig config, ClusterClient client, Findings findings) {
    private static final String DIFFERENCES =
            "docs/reference/schema-registry.md#differences-from-confluents-registry";

    void run(Function<SchemaType, SchemaFormat> formats) {
        String topic = config.get(RegistrySettings.TOPIC);
        try {
            checkGroup(config.get(RegistrySettings.FOREIGN_GROUP));
            // Unlike a list of topics, this fails if the client may not see the topic.
            int partitions = client.partitions(Set.of(topic)).size();
            if (partitions == 0) {
                findings.add(
                        Kind.FACT,
                        Area.CLUSTER,
                        "Topic %s does not exist, so the schema registry will be empty"
                                .formatted(topic));
            } else {
                checkLayout(topic, partitions);
                checkContent(topic, new StoredFeatures(formats));
            }
        } catch (RequestFailedException e) {
            findings.unchecked(
                    Area.CLUSTER,
                    "The schema registry's topic %s, which needs Read on it and Describe on the group %s: %s"
                            .formatted(
                                    topic,
                                    config.get(RegistrySettings.FOREIGN_GROUP),
                                    e.getMessage()));
        }
    }

    private void checkGroup(String group) {
        if (!group.isEmpty() && client.hasMembers(group, ForeignRegistry.PROTOCOL_TYPE)) {
            findings.warning(
                    Area.CLUSTER,
                    "Another schema registry is running in group %s. This one will reject changes until it stops"
                            .formatted(group));
        }
    }

    private void checkLayout(String topic, int partitions) {
        String policy =
                client.topicSettings(Set.of(topic))
                        .getOrDefault(topic, Map.of())
                        .getOrDefault(TopicSettings.CLEANUP_POLICY.name(), "");
        String defect = TopicDefects.of(topic, partitions, policy.strip().equals("compact"));
        if (defect != null) {
            findings.warning(
                    Area.CLUSTER, "The schema registry will reject changes, because " + defect);
        }
    }

    private void checkContent(String topic, StoredFeatures stored) {
        client.readRecords(topic, Set.of(0), (_, key, value) -> stored.add(key, value));
        findings.add(
                Kind.FACT,
                Area.CLUSTER,
                "Schemas in topic %s: %d".formatted(topic, stored.schemaCount()));
        stored.ignored()
                .forEach(each ->
                        findings.add(
                                Kind.WARNING,
                                Area.CLUSTER,
                                "In topic %s: %s".formatted(topic, each),
                                DIFFERENCES));
    }
}
