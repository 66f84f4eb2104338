package dev.odradek.broker.tier.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.replica.local.TopicLogs;
import dev.odradek.controller.config.ConfigControl;
import dev.odradek.log.LogConfig;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.CreateTopicsRequest;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogSettingsTest {
    private static final String PREFIX = "rlmm.config.remote.log.metadata.";

    private static CatalogSettings settings(Map<String, String> overrides) {
        return CatalogSettings.of(CatalogFixture.config(overrides));
    }

    private static Map<String, String> configs(CreateTopicsRequest.CreatableTopic topic) {
        return topic.configs().stream()
                .collect(Collectors.toMap(config -> config.name(), config -> config.value()));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 2"})
    void createsTheTopicWithTheReplicasOfTheOffsetsTopic(short replicas, String minIsr) {
        var topic =
                settings(Map.of("offsets.topic.replication.factor", Short.toString(replicas)))
                        .newTopic();

        assertThat(topic.numPartitions()).isEqualTo(50);
        assertThat(topic.replicationFactor()).isEqualTo(replicas);
        assertThat(configs(topic))
                .isEqualTo(
                        Map.of(
                                "cleanup.policy",
                                "delete",
                                "retention.ms",
                                "-1",
                                "retention.bytes",
                                "-1",
                                "min.insync.replicas",
                                minIsr,
                                "unclean.leader.election.enable",
                                "false",
                                "remote.storage.enable",
                                "false"));
    }

    @Test
    void readsTheTopicSettingsUnderTheConfiguredPrefix() {
        var topic =
                settings(
                                Map.of(
                                        "remote.log.metadata.manager.impl.prefix",
                                        "x.",
                                        "x.remote.log.metadata.topic.num.partitions",
                                        "7",
                                        "x.remote.log.metadata.topic.replication.factor",
                                        " 5 ",
                                        "x.remote.log.metadata.topic.min.isr",
                                        "4",
                                        "x.remote.log.metadata.topic.retention.ms",
                                        "1000"))
                        .newTopic();

        assertThat(topic.numPartitions()).isEqualTo(7);
        assertThat(topic.replicationFactor()).isEqualTo((short) 5);
        assertThat(configs(topic))
                .containsEntry("min.insync.replicas", "4")
                .containsEntry("retention.ms", "1000");
    }

    @Test
    void layersTheSettingsOfEachClientOverTheCommonOnes() {
        CatalogSettings settings =
                settings(
                        Map.of(
                                PREFIX + "common.client.bootstrap.servers", "a:1, b:2",
                                PREFIX + "common.client.sasl.jaas.config", "common-secret",
                                PREFIX + "producer.sasl.jaas.config", "producer-secret",
                                PREFIX + "consumer.fetch.max.wait.ms", "700"));

        assertThat(settings.bootstrapServers())
                .containsExactly(new HostPort("a", 1), new HostPort("b", 2));
        assertThat(settings.pollMs()).isEqualTo(700);
        assertThat(settings.producer())
                .containsEntry("sasl.jaas.config", "producer-secret")
                .containsEntry("security.protocol", "PLAINTEXT");
        assertThat(settings.consumer()).containsEntry("sasl.jaas.config", "common-secret");
        assertThat(settings.toString()).doesNotContain("secret");
    }

    @Test
    void replicasFlushTheTopicAndNeverTierIt() {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        var topic = ConfigResource.topic(InternalTopics.REMOTE_LOG_METADATA);
        delta.replay(ConfigControl.record(topic, "flush.messages", "1000"));
        delta.replay(ConfigControl.record(topic, "remote.storage.enable", "true"));
        var live =
                new LiveConfig(
                        CatalogFixture.config(Map.of("remote.log.storage.system.enable", "true")));

        LogConfig config = TopicLogs.of(live.topic(delta.apply(Provenance.NONE), topic.name()));

        assertThat(config.flush().messages()).isOne();
        assertThat(config.tiering().enabled()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "rlmm.config.remote.log.metadata.topic.num.partitions, 0",
        "rlmm.config.remote.log.metadata.topic.replication.factor, three",
        "rlmm.config.remote.log.metadata.topic.retention.ms, 0",
        "rlmm.config.remote.log.metadata.common.client.bootstrap.servers, host",
        "remote.log.metadata.manager.listener.name, CONTROLLER"
    })
    void namesAnInvalidSetting(String name, String value) {
        assertThatThrownBy(() -> settings(Map.of(name, value)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(name)
                .hasMessageContaining(value);
    }
}
