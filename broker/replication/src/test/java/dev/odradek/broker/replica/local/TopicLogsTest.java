package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.log.LogConfig;
import dev.odradek.log.TieringConfig;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicLogsTest {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    private static BrokerConfig broker(boolean hasTiering) {
        var properties = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        if (hasTiering) {
            properties.put("remote.log.storage.system.enable", "true");
            properties.put("rsm.config.storage.root", "remote");
        }
        return BrokerConfig.of(properties);
    }

    private static TieringConfig tiering(boolean onBroker, String name, Map<String, String> topic) {
        BrokerConfig broker = broker(onBroker);
        return TopicLogs.of(broker, name, TopicConfig.of(broker, topic)).tiering();
    }

    @Test
    void tieringNeedsBothTheBrokerAndTheTopic() {
        assertThat(tiering(true, "orders", TIERED).copies()).isTrue();
        assertThat(tiering(false, "orders", TIERED).enabled()).isFalse();
        assertThat(tiering(true, "orders", Map.of()).enabled()).isFalse();
    }

    @Test
    void readsTheSettingsForDisabling() {
        var topic = new HashMap<>(TIERED);
        topic.put("remote.log.copy.disable", "true");
        assertThat(tiering(true, "orders", topic).copies()).isFalse();
        assertThat(tiering(true, "orders", topic).deleteOnDisable()).isFalse();
        assertThat(
                        tiering(true, "orders", Map.of("remote.log.delete.on.disable", "true"))
                                .deleteOnDisable())
                .isTrue();
    }

    @Test
    void anyLogMayBeTieredUntilItsTopicIsKnown() {
        assertThat(TopicLogs.beforeMetadata(broker(true)).tiering())
                .isEqualTo(TieringConfig.UNKNOWN);
        assertThat(TopicLogs.beforeMetadata(broker(false)).tiering().enabled()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {InternalTopics.GROUP_OFFSETS, InternalTopics.REMOTE_LOG_METADATA})
    void internalTopicIsNeverTiered(String name) {
        assertThat(tiering(true, name, TIERED).enabled()).isFalse();
    }

    @Test
    void topicThatBecomesCompactedKeepsItsRemoteRecords() {
        TieringConfig config =
                tiering(
                        true,
                        "orders",
                        Map.of("remote.storage.enable", "true", "cleanup.policy", "compact"));
        assertThat(config.enabled()).isTrue();
        assertThat(config.copies()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "900, -2, -1, 900, 900",
        "900, 500, -1, 500, 500",
        "900, 500, 0, 500, 0",
        "900, -2, 300, 900, 300",
        "-1, -2, -1, -1, -1"
    })
    void resolvesReferencesToOtherSettings(
            String retention, String local, String lag, long resolvedLocal, long resolvedLag) {
        var topic = new HashMap<>(TIERED);
        for (String unit : List.of("ms", "bytes")) {
            topic.put("retention." + unit, retention);
            topic.put("local.retention." + unit, local);
            topic.put("remote.copy.lag." + unit, lag);
        }
        assertThat(tiering(true, "orders", topic))
                .isEqualTo(
                        new TieringConfig(
                                true,
                                false,
                                false,
                                resolvedLocal,
                                resolvedLocal,
                                resolvedLag,
                                resolvedLag));
    }

    private static LogConfig mirrored(int sizeLimit) {
        BrokerConfig broker = broker(true);
        var topic = new HashMap<>(TIERED);
        topic.put(
                TopicMirror.CONFIG,
                TopicMirror.copying("old", Uuid.ZERO, sizeLimit, 7, 1).toString());
        topic.putAll(
                Map.of(TopicMirror.SIZE_LIMIT, "0", "retention.ms", "5", "retention.bytes", "6"));
        return TopicLogs.of(broker, "orders", TopicConfig.of(broker, topic));
    }

    @Test
    void mirrorHasOnlyLocalRetention() {
        LogConfig config = mirrored(100);
        assertThat(config.retention().retentionMs()).isEqualTo(-1);
        assertThat(config.retention().retentionBytes()).isEqualTo(-1);
        assertThat(config.tiering().localRetentionMs()).isEqualTo(5);
    }

    @Test
    void logOfMirrorHasTheTrueSizeLimit() {
        assertThat(mirrored(100).messages().bytesMax()).isEqualTo(100);
        assertThat(mirrored(TopicMirror.DEFAULT_SIZE_LIMIT).messages().bytesMax())
                .isEqualTo(1_048_588);
    }
}
