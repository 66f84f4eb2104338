package dev.odradek.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaLoggersTest {
    private static final Set<String> KAFKA_CONFIG_LOGGERS =
            Set.of(
                    "",
                    "kafka",
                    "org.apache.kafka",
                    "kafka.request.logger",
                    "kafka.network.RequestChannel$",
                    "org.apache.kafka.controller",
                    "org.apache.kafka.storage.internals.log.LogCleaner",
                    "org.apache.kafka.storage.internals.log.LogCleaner$CleanerThread",
                    "org.apache.kafka.storage.internals.log.Cleaner",
                    "state.change.logger",
                    "kafka.authorizer.logger");

    @ParameterizedTest
    @CsvSource({
        "dev.odradek.broker.Main, kafka",
        "dev.odradek.broker.request.produce.ProduceHandler, kafka",
        "dev.odradek.controller.Controller, org.apache.kafka.controller",
        "dev.odradek.broker.metadata.metrics.LeaderElections, org.apache.kafka.controller",
        "dev.odradek.log.PartitionLog, org.apache.kafka",
        "dev.odradek.log.compact.LogCleaner, org.apache.kafka.storage.internals.log.LogCleaner",
        "dev.odradek.raft.driver.QuorumLoop, org.apache.kafka",
        "kafka.authorizer.logger, kafka.authorizer.logger",
        "org.apache.kafka.clients.NetworkClient, org.apache.kafka",
        "org.example.Mine, ''"
    })
    void mapsEachLoggerToEquivalentInKafkaConfig(String ours, String expected) {
        assertThat(KafkaLoggers.nearestConfigured(ours, KAFKA_CONFIG_LOGGERS::contains))
                .isEqualTo(expected);
    }

    @Test
    void recognizesAllLoggersOfKafkaDefaultConfig() {
        for (String name : KAFKA_CONFIG_LOGGERS) {
            assertThat(name.isEmpty() || !KafkaLoggers.equivalentsOf(name).isEmpty())
                    .as(name)
                    .isTrue();
        }
    }

    @Test
    void mostSpecificLoggerWinsAcrossKafkaAndOdradekNames() {
        Set<String> named = Set.of("kafka.server.KafkaApis", "dev.odradek.broker", "kafka");
        assertThat(KafkaLoggers.nearestConfigured("dev.odradek.broker.request.X", named::contains))
                .isEqualTo("kafka.server.KafkaApis");
        assertThat(KafkaLoggers.nearestConfigured("dev.odradek.broker.net.X", named::contains))
                .isEqualTo("dev.odradek.broker");
        assertThat(KafkaLoggers.nearestConfigured("dev.odradek.raft.X", named::contains))
                .isEqualTo("kafka");
    }

    @ParameterizedTest
    @CsvSource({
        "broker.replica.local.MissingLogs broker.metadata.GoneLogs, broker.replica.local.MissingLogs",
        "broker.metadata.GoneLogs broker.replica.local, broker.metadata.GoneLogs",
        "broker.metadata broker, broker.metadata",
        "broker.replica broker, broker.replica"
    })
    void releasedNameAndItsPackageApplyToARenamedLogger(String named, String expected) {
        List<String> names = Stream.of(named.split(" ")).map("dev.odradek."::concat).toList();

        assertThat(
                        KafkaLoggers.nearestConfigured(
                                "dev.odradek.broker.replica.local.MissingLogs", names::contains))
                .isEqualTo("dev.odradek." + expected);
    }

    @Test
    void kafkaLoggerNameMapsToOdradekLoggers() {
        assertThat(KafkaLoggers.equivalentsOf("kafka.controller"))
                .isEqualTo(List.of("dev.odradek.controller"));
        assertThat(KafkaLoggers.equivalentsOf("kafka.no.such")).isEmpty();
    }
}
