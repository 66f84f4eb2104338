package dev.odradek.broker.plugin.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.BuildVersions;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkageHintTest {
    @Test
    void namesKafkaReleaseWhenKafkaSymbolIsMissing() {
        assertThat(
                        List.of(
                                new NoClassDefFoundError("kafka/server/AuthHelper"),
                                new NoClassDefFoundError("org/apache/kafka/tools/OffsetsUtils"),
                                new NoSuchMethodError(
                                        "'int kafka.server.KafkaConfig.numPartitions()'"),
                                new ExceptionInInitializerError(
                                        new NoClassDefFoundError("kafka/server/AuthHelper"))))
                .allSatisfy(error ->
                        assertThat(Plugin.describe(error))
                                .endsWith("use a build for Kafka " + BuildVersions.KAFKA));
    }

    @Test
    void addsNothingToOtherErrors() {
        assertThat(
                        List.of(
                                new NoClassDefFoundError("io/strimzi/kafka/oauth/common/Config"),
                                new NoClassDefFoundError("Could not initialize class kafka.Kafka"),
                                new IllegalStateException("org.apache.kafka.common.Uuid")))
                .allSatisfy(error -> assertThat(LinkageHint.of(error)).isEmpty());
    }
}
