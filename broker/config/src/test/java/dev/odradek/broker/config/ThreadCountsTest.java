package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadCountsTest {
    @ParameterizedTest
    @CsvSource({"1, 2, 0", "2, 2, 0", "4, 4, 4", "16, 16, 8", "64, 64, 32"})
    void kafkaDefaultsUseAllProcessors(int processors, int clients, int replication) {
        for (Map<String, String> settings :
                List.of(
                        Map.<String, String>of(),
                        Map.of("num.network.threads", "3", "num.io.threads", "8"))) {
            ThreadCounts counts = counts(processors, settings);
            assertThat(counts.clientLoops()).isEqualTo(clients);
            assertThat(counts.replicationLoops()).isEqualTo(replication);
            assertThat(counts.writes()).isEqualTo(Math.max(8, processors));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 2", "2, 4, 6", "8, 16, 24", "16, 32, 32", "2147483647, 2147483647, 32"})
    void sumsNonDefaultThreadCounts(String network, String io, int clients) {
        ThreadCounts counts =
                counts(32, Map.of("num.network.threads", network, "num.io.threads", io));
        assertThat(counts.clientLoops()).isEqualTo(clients);
    }

    @Test
    void eachListenerAddsItsNetworkThreads() {
        ThreadCounts counts =
                counts(
                        32,
                        Map.of(
                                "listeners", "PLAINTEXT://:9092,OUT://:9094,CONTROLLER://:9093",
                                "listener.name.out.num.network.threads", "12"));

        assertThat(counts.clientLoops()).isEqualTo(3 + 12 + 8);
        assertThat(counts.networkWork("OUT")).isEqualTo(12);
        assertThat(counts.networkWork()).isEqualTo(3 + 12 + 3);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 2, 8", "8, 3, 8, 8", "64, 16, 16, 16"})
    void poolSizesAreKafkaDefaultsOrQuarterOfProcessors(
            int processors, int network, int handler, int blocking) {
        ThreadCounts counts = counts(processors, Map.of());

        assertThat(counts.networkWork("PLAINTEXT")).isEqualTo(network);
        assertThat(counts.handlerWork()).isEqualTo(handler);
        assertThat(counts.blockingHandlerWork()).isEqualTo(blocking);
    }

    @Test
    void raisingAThreadCountAtRunTimeNeverRemovesEventLoops() {
        ThreadCounts defaults = counts(32, Map.of());
        ThreadCounts limited = counts(32, Map.of("num.io.threads", "4"));

        assertThat(counts(32, Map.of("num.io.threads", "16")).clientLoops(defaults)).isEqualTo(32);
        assertThat(counts(32, Map.of("num.io.threads", "6")).clientLoops(limited)).isEqualTo(9);
        assertThat(limited.clientLoops(defaults)).isEqualTo(7);
    }

    @Test
    void liveLimitFollowsDynamicUpdates() {
        BrokerConfig file = counts(32, Map.of()).config();
        var current = new AtomicReference<>(file);
        IntSupplier limit = new LiveThreadCounts(current::get, 32).limit(ThreadCounts::handlerWork);
        assertThat(limit.getAsInt()).isEqualTo(8);

        current.set(file.withDynamic(Map.of("num.io.threads", "16"), Map.of()));

        assertThat(limit.getAsInt()).isEqualTo(16);
    }

    @Test
    void replicaFetchersGetDedicatedEventLoops() {
        assertThat(counts(32, Map.of("num.replica.fetchers", "24")).replicationLoops())
                .isEqualTo(24);
    }

    @ParameterizedTest
    @CsvSource({"2, 4, 2", "4, 4, 4", "64, 64, 64"})
    void coordinatorsFollowTheProcessorsUnlessSet(int processors, int groups, int transactions) {
        assertThat(counts(processors, Map.of()).groupShards()).isEqualTo(groups);
        assertThat(counts(processors, Map.of()).transactionShards()).isEqualTo(transactions);
        assertThat(counts(processors, Map.of("group.coordinator.threads", "4")).groupShards())
                .isEqualTo(4);
    }

    private static ThreadCounts counts(int processors, Map<String, String> settings) {
        var properties =
                new HashMap<>(
                        Map.of(
                                "node.id", "1",
                                "process.roles", "broker,controller",
                                "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
                                "listener.security.protocol.map",
                                        "PLAINTEXT:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                                "controller.listener.names", "CONTROLLER",
                                "controller.quorum.bootstrap.servers", "localhost:9093"));
        properties.putAll(settings);
        return new ThreadCounts(BrokerConfig.of(properties), processors);
    }
}
