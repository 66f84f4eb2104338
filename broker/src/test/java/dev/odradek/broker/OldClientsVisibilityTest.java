package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.ConsoleBrowser.Response;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How an operator finds old clients: in the console, the metrics and the logs.
class OldClientsVisibilityTest {
    private static final String FETCHES = "dev.odradek.broker.request.legacy.FetchedPartition";

    @TempDir Path root;

    @Test
    void consoleListsTheClientsOfAllBrokers() throws Exception {
        var first = new RunningNode(root.resolve("first"));
        ConsoleBrowser browser = ConsoleBrowser.of(first);
        try (first;
                var second = first.format().start().secondBroker(root.resolve("second"))) {
            second.format().start();
            first.call(Apis.DESCRIBE_CONFIGS, 0, new DescribeConfigsRequest());
            first.call(Apis.DESCRIBE_CONFIGS, 1, new DescribeConfigsRequest());
            second.call(Apis.DESCRIBE_LOG_DIRS, 0, new DescribeLogDirsRequest());
            browser.awaitOpen();

            RunningCluster.await(
                    "both brokers report the client",
                    () -> browser.get("old-clients").items("brokers").equals(List.of("[1, 2]")));
            Response list = browser.get("old-clients?sort=lastSeen&search=127.0.0.1");
            assertThat(list.items("clientId")).containsExactly("raw");
            assertThat(list.items("user")).containsExactly("User:ANONYMOUS");
            assertThat(list.items("requests"))
                    .containsExactly("[DESCRIBE_CONFIGS v0, DESCRIBE_LOG_DIRS v0]");
            assertThat(list.at("partial")).isEqualTo(false);

            second.stop();
            RunningCluster.await(
                    "broker 2 is unknown",
                    () -> browser.get("old-clients").at("missing").toString().contains("broker=2"));
            assertThat(browser.get("old-clients").at("partial")).isEqualTo(true);
        }
    }

    @Test
    void metricsAndRequestLogSingleOutDeprecatedRequests() throws Exception {
        var node = new RunningNode(root);
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node;
                var log = new CapturedLog(LogNames.REQUESTS, Level.INFO)) {
            node.format().start();
            node.createTopic("orders", 1, Map.of());
            node.produce("orders", 0, 0, null, new byte[10]);
            node.call(Apis.FETCH, 4, fetch("orders"));
            node.call(Apis.FETCH, 3, fetch("orders"));
            RunningCluster.await("the request is logged", () -> !completed(log).isEmpty());

            assertThat(completed(log))
                    .singleElement()
                    .asString()
                    .contains("\"requestApiVersion\":3", "\"requestApiVersionDeprecated\":true}");
            String metrics = browser.awaitOpen().send(browser.request("/metrics")).body();
            String deprecated = "kafka_network_requestmetrics_deprecatedrequests_total";
            assertThat(metrics.lines().filter(line -> line.startsWith(deprecated)))
                    .hasSize(2)
                    .allSatisfy(line ->
                            assertThat(line)
                                    .contains(
                                            "version=\"3\"",
                                            "clientSoftwareName=\"unknown\"",
                                            "clientSoftwareVersion=\"unknown\""))
                    .anyMatch(line -> line.contains("request=\"Fetch\""))
                    .anyMatch(line -> line.contains("request=\"FetchConsumer\""));
            assertThat(metrics)
                    .contains(
                            "_requests_total{request=\"Fetch\",version=\"3\"} 1",
                            "_fetchmessageconversions_total{topic=\"orders\"} 1",
                            "_messageconversionstimems_count_total{request=\"Fetch\"} 1",
                            "_temporarymemorybytes_count_total{request=\"Fetch\"} 1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deprecatesOldJoinGroupOnlyWithLegacyRequests(boolean legacy) throws Exception {
        var node = new RunningNode(root).with("odradek.legacy.requests", String.valueOf(legacy));
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node;
                var log = new CapturedLog(LogNames.REQUESTS, Level.FINE)) {
            node.format().start();
            node.call(Apis.JOIN_GROUP, 1, new JoinGroupRequest());
            RunningCluster.await(
                    "the request is logged",
                    () -> completed(log).toString().contains("JOIN_GROUP"));

            String metrics = browser.awaitOpen().send(browser.request("/metrics")).body();
            assertThat(metrics).contains("_requests_total{request=\"JoinGroup\",version=\"1\"} 1");
            assertThat(metrics.contains("_deprecatedrequests_total{")).isEqualTo(legacy);
            assertThat(completed(log).toString().contains("VersionDeprecated")).isEqualTo(legacy);
        }
    }

    @ParameterizedTest
    @CsvSource({"compression.type, zstd", "message.downconversion.enable, false"})
    void logsWhyAnOldConsumerCannotReadATopic(String config, String value) throws Exception {
        try (var node = new RunningNode(root);
                var log = new CapturedLog(FETCHES, Level.WARNING)) {
            node.format().start();
            node.createTopic(config, 1, Map.of(config, value));
            node.produce(config, 0, 0, null, new byte[10]);

            node.call(Apis.FETCH, 3, fetch(config));
            node.call(Apis.FETCH, 3, fetch(config));

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(
                            "\"raw\"",
                            "offset 0 of partition " + config + "-0",
                            config + "=" + value);
        }
    }

    private static FetchRequest fetch(String topic) {
        var partition = new FetchRequest.FetchPartition().partitionMaxBytes(1024);
        return new FetchRequest()
                .topics(
                        List.of(
                                new FetchRequest.FetchTopic()
                                        .topic(topic)
                                        .partitions(List.of(partition))));
    }

    private static List<String> completed(CapturedLog log) {
        return log.lines().stream().filter(line -> line.startsWith("Completed")).toList();
    }

    @Test
    void rejectionNamesTheSettingAndTheClient() throws Exception {
        try (var node = new RunningNode(root).with("odradek.legacy.requests", "false");
                var log = new CapturedLog("dev.odradek.broker.net.CloseLog", Level.WARNING)) {
            node.format().start();

            assertThatThrownBy(() -> node.call(Apis.FETCH, 3, new FetchRequest()))
                    .isInstanceOf(IOException.class);

            RunningCluster.await("the close is logged", () -> !log.lines().isEmpty());
            assertThat(log.lines().getFirst())
                    .contains(
                            "FETCH version 3 is not in the supported range",
                            "odradek.legacy.requests is false",
                            "client \"raw\" (User:ANONYMOUS, 127.0.0.1)");
        }
    }
}
