package dev.odradek.broker.config.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.StartTest;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/// Compares the configs in a CreateTopics response with those of Apache Kafka. The rules differ
/// from those of DescribeConfigs: here `log.roll.hours` is not a source of `segment.ms`.
class CreatedTopicConfigsAgreeWithKafkaTest {
    private static final Map<String, String> CLUSTER_DEFAULTS =
            Map.of("log.retention.ms", "86400000", "log.cleanup.policy", "compact,delete");
    private static final Map<String, String> BROKER_OVERRIDES =
            Map.of("log.segment.bytes", "2097152");

    private final Map<String, String> file = StartTest.minimal();

    @Test
    void matchesKafkaWithStaticConfigAndDefaults() {
        file.put("log.roll.hours", "24");
        file.put("log.retention.minutes", "30");
        file.put("compression.type", "zstd");

        assertMatchesKafka(Map.of(), Map.of(), Map.of());
    }

    @Test
    void matchesKafkaWithDynamicConfig() {
        file.put("log.retention.hours", "24");
        file.put("log.segment.bytes", "1048576");

        assertMatchesKafka(CLUSTER_DEFAULTS, BROKER_OVERRIDES, Map.of());
    }

    @Test
    void matchesKafkaWithTopicOverrides() {
        assertMatchesKafka(
                CLUSTER_DEFAULTS,
                BROKER_OVERRIDES,
                Map.of("retention.ms", "5000", "internal.segment.bytes", "9"));
    }

    private void assertMatchesKafka(
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides,
            Map<String, String> own) {
        var config = BrokerConfig.of(file);
        var configs =
                new ConfigsImage(
                        ConfigsImage.EMPTY
                                .byResource()
                                .plus(ConfigResource.ALL_BROKERS, TreePMap.from(clusterDefaults))
                                .plus(
                                        ConfigResource.broker(config.nodeId()),
                                        TreePMap.from(brokerOverrides)));
        Map<String, List<Object>> ours = new TreeMap<>();
        for (var each :
                new ClusterConfigRules(
                                () -> config,
                                StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue())
                        .topicConfigs(configs, own)) {
            ours.put(each.name(), List.of(String.valueOf(each.value()), each.source()));
        }

        Map<String, List<Object>> theirs = new TreeMap<>();
        KafkaRaftServer.configSchema()
                .resolveEffectiveTopicConfigs(file, clusterDefaults, brokerOverrides, own)
                .forEach((name, each) ->
                        theirs.put(
                                name,
                                List.of(
                                        String.valueOf(each.value()),
                                        KafkaConfigSchema.translateConfigSource(each.source())
                                                .id())));
        assertThat(ours).isEqualTo(theirs);
    }
}
