package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests whole nodes while the only replica of a partition is damaged.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
final class DamagedNodeTest {
    private static final String TOPIC = "orders";
    private static final int VALUE_BYTES = 600_000;

    @TempDir Path root;

    private RunningNode newNode() {
        return new RunningNode(root)
                .with("log.initial.task.delay.ms", "0")
                .with("odradek.scrub.interval.ms", "100");
    }

    private RunningNode tieredNode(Path store) {
        return newNode()
                .with("remote.log.storage.system.enable", "true")
                .with("remote.log.manager.task.interval.ms", "100")
                .with("rlmm.config.remote.log.metadata.topic.replication.factor", "1")
                .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .with("rsm.config.storage.root", store.toString());
    }

    /// Writes three batches. With 1 MiB per segment, each has its own.
    private static void fill(RunningNode node) throws Exception {
        for (int i = 0; i < 3; i++) {
            await(
                    "an acknowledgement",
                    () ->
                            node.produce(
                                                    TOPIC,
                                                    0,
                                                    System.currentTimeMillis(),
                                                    null,
                                                    new byte[VALUE_BYTES])
                                            .errorCode()
                                    == ErrorCode.NONE.code());
        }
    }

    private Path firstSegment() {
        return root.resolve("data/orders-0/00000000000000000000.log");
    }

    /// @return the original content
    private byte[] damage() throws IOException {
        byte[] original = Files.readAllBytes(firstSegment());
        overwrite(firstSegment(), VALUE_BYTES / 2);
        return original;
    }

    private static void overwrite(Path segment, int position) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), position);
        }
    }

    private static String get(ConsoleBrowser http, String path) throws Exception {
        return http.send(http.request(path)).body();
    }

    @Test
    void healthMetricsAndConsoleShowDamageUntilTheFileIsRestored() throws Exception {
        RunningNode node = newNode();
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic(TOPIC, 1, Map.of("segment.bytes", "1048576"));
            fill(node);

            byte[] original = damage();

            await("the metric", () -> get(http, "/metrics").contains("unavailableoffsets 1"));
            assertThat(get(http, "/metrics"))
                    .contains(
                            "damagedlogcount 1",
                            "quorum_isdamaged 0",
                            "odradek_server_replication_disputedtruncations 0");
            assertThat(get(http, "/health/storage"))
                    .contains("has damage in 1 of its logs")
                    .doesNotContain(TOPIC);
            assertThat(http.send(http.request("/health/ready")).statusCode()).isEqualTo(200);
            await(
                    "the overview",
                    () -> get(http, "/console/api/overview").contains("\"damagedLogs\":1"));

            Files.write(firstSegment(), original);

            await(
                    "the recovery",
                    () -> http.send(http.request("/health/storage")).statusCode() == 200);
        }
    }

    @Test
    void consoleOfAnotherBrokerListsTheRecordsAroundKnownDamage() throws Exception {
        try (var cluster = new RunningCluster(root, 2)) {
            ConsoleBrowser browser = ConsoleBrowser.of(cluster.node(1));
            cluster.with("log.initial.task.delay.ms", "0")
                    .with("odradek.scrub.interval.ms", "100")
                    .start();
            browser.awaitOpen();
            cluster.createTopic(TOPIC, 2, 1);
            int remote = cluster.leader(TOPIC, 0) == 2 ? 0 : 1;
            long nowMs = System.currentTimeMillis();
            for (int i = 0; i < 6; i++) {
                int partition = i % 2 == 0 ? 1 - remote : remote;
                byte[] value = ("record " + i).getBytes(StandardCharsets.UTF_8);
                assertThat(
                                cluster.node(1 + i % 2)
                                        .produce(TOPIC, partition, nowMs + i, null, value)
                                        .errorCode())
                        .isZero();
            }
            Path segment = root.resolve("node-2/data/orders-%d/%020d.log".formatted(remote, 0));
            overwrite(
                    segment,
                    Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("record 3"));
            await("the scrub", () -> cluster.node(2).fetch(TOPIC, remote, 1).errorCode() != 0);

            assertThat(cluster.node(2).fetch(TOPIC, remote, 1).unknownTaggedFields())
                    .as("without a request for them")
                    .isEmpty();
            assertThat(rows(browser.get("records?topic=orders&time=0")))
                    .containsExactly(
                            "record 0",
                            "record 1",
                            "damaged 1 to 1",
                            "record 2",
                            "record 4",
                            "record 5");
            assertThat(rows(browser.get("records?topic=orders&before=end")))
                    .containsExactly(
                            "record 0",
                            "record 1",
                            "record 2",
                            "record 4",
                            "damaged 1 to 1",
                            "record 5");
            assertThat(rows(browser.post("records/search", "{'topic':'orders','text':'record 1'}")))
                    .containsExactly("damaged 1 to 1", "record 1");
            await(
                    "the overview of the other broker",
                    () ->
                            browser.get("overview")
                                    .list("problems")
                                    .toString()
                                    .contains("RECORDS_DAMAGED"));
            assertThat(get(browser, "/console/api/overview"))
                    .contains(
                            "\"node\":2,\"topic\":\"orders\",\"partition\":%d,\"offset\":1"
                                    .formatted(remote),
                            "\"damagedLogs\":1");
            assertThat(browser.get("topics?troubled=true").items("integrity"))
                    .containsExactly("unreadable");
            assertThat(get(browser, "/console/api/topic?name=orders&sort=state"))
                    .containsSubsequence("\"unreadable\"", "\"intact\"");
            String resend =
                    "{'source':{'topic':'orders','partition':%d,'offset':1},'topic':'orders'}";
            assertThat(browser.post("records/resend", resend.formatted(remote)).json().toString())
                    .contains("cannot be resent", "withholds these damaged records");
        }
    }

    private static List<String> rows(ConsoleBrowser.Response response) {
        assertThat(response.list("unavailable")).isEmpty();
        return response.list("records").stream().map(each -> row((Map<?, ?>) each)).toList();
    }

    private static String row(Map<?, ?> record) {
        return record.get("damaged") instanceof Map<?, ?> damage
                ? "damaged " + record.get("offset") + " to " + damage.get("lastOffset")
                : String.valueOf(((Map<?, ?>) requireNonNull(record.get("value"))).get("text"));
    }

    @Test
    void segmentIsRepairedFromRemoteStorage() throws Exception {
        Path store = Files.createDirectory(root.resolve("remote"));
        RunningNode node = tieredNode(store);
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic(
                    TOPIC, 1, Map.of("segment.bytes", "1048576", "remote.storage.enable", "true"));
            fill(node);
            // The copy of the second segment starts when that of the first is complete.
            await("two copies", () -> copiesIn(store) == 2);

            byte[] original = damage();

            await("the repair", () -> get(http, "/metrics").contains("repair_repairs_total 1"));
            assertThat(Arrays.equals(Files.readAllBytes(firstSegment()), original)).isTrue();
        }
    }

    @Test
    void consoleShowsMissingRemoteObjectUntilItsRecordsAreDeleted() throws Exception {
        Path store = Files.createDirectory(root.resolve("remote"));
        RunningNode node = tieredNode(store).with("log.retention.check.interval.ms", "100");
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic(
                    TOPIC,
                    1,
                    Map.of(
                            "segment.bytes",
                            "1048576",
                            "remote.storage.enable",
                            "true",
                            "local.retention.bytes",
                            "1"));
            fill(node);
            await(
                    "two copies",
                    () -> !Files.exists(firstSegment().resolveSibling("%020d.log".formatted(1))));
            try (var copies =
                    Files.find(
                            store,
                            9,
                            (file, _) -> file.toString().matches(".*/0{20}[^/]*[.]log"))) {
                Files.delete(copies.findAny().orElseThrow());
            }

            await(
                    "a failed read",
                    () ->
                            node.fetch(TOPIC, 0, 0).errorCode()
                                    == ErrorCode.KAFKA_STORAGE_ERROR.code());
            await(
                    "the problem",
                    () -> get(http, "/console/api/overview").contains("REMOTE_RECORDS_DAMAGED"));
            http.post(
                    "topics/delete-records",
                    "{'name':'orders','partitions':[{'partition':0,'offset':1}]}");
            await("its end", () -> http.get("overview").list("problems").isEmpty());
        }
    }

    @Test
    void consoleMarksTieredTopicsWhileTheirStoreFails() throws Exception {
        Path store = Files.createDirectory(root.resolve("remote"));
        RunningNode node = tieredNode(store);
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic("local", 1, Map.of());
            node.createTopic(
                    TOPIC, 1, Map.of("segment.bytes", "1048576", "remote.storage.enable", "true"));

            Files.move(store, root.resolve("unmounted"));
            Files.createFile(store);
            fill(node);

            await(
                    "the problem",
                    () -> get(http, "/console/api/overview").contains("REMOTE_STORAGE_FAILING"));
            ConsoleBrowser.Response troubled = http.get("topics?troubled=true");
            assertThat(troubled.items("name")).containsExactly(TOPIC);
            assertThat(troubled.items("integrity")).containsExactly("store_failing");
        }
    }

    private static long copiesIn(Path store) throws IOException {
        try (var files = Files.walk(store)) {
            return files.filter(file -> file.toString().endsWith(".log")).count();
        } catch (UncheckedIOException _) {
            // A temporary file was renamed during the walk.
            return 0;
        }
    }
}
