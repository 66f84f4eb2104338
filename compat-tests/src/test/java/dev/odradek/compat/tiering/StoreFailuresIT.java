package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks the reports of a store failure: one log line with the cause, the health check and the
/// console. The node starts and serves its local records throughout.
class StoreFailuresIT {
    private static final String TOPIC = "events";
    private static final int RECORDS = 100;
    private static final String FAILURE = " remote storage: ";

    private static S3Proxy store;

    private final int httpPort = Ports.free();
    private final HttpClient http = HttpClient.newHttpClient();

    @BeforeAll
    static void startStore() {
        store = S3Proxy.start("store-failures-store");
    }

    @AfterAll
    static void stopStore() {
        store.close();
    }

    @AfterEach
    void closeClient() {
        http.close();
    }

    @Test
    void wrongCredentialsAreReportedWithoutTheKey() {
        String wrongKey = "a-wrong-secret-key";
        try (Node node =
                start(
                        "wrong-credentials",
                        Map.of("rsm.config.storage.aws.secret.access.key", wrongKey))) {
            NumberedTopic topic = fill(node);

            var health =
                    Await.until(
                            "a failing health check",
                            () -> get("/health/storage"),
                            response -> response.statusCode() == 503);
            assertThat(health.body()).contains("remote storage is failing");
            assertThat(get("/health/ready").statusCode()).isEqualTo(200);
            assertThat(get("/console/api/overview").body())
                    .contains("SignatureDoesNotMatch")
                    .doesNotContain(wrongKey);
            var _ =
                    Await.until(
                            "an upload lag",
                            this::topicPage,
                            page -> page.matches(".*\"remote\":\\{\"size\":0,\"lag\":[1-9].*"));
            topic.checkCommitted();

            node.stop();
            assertThat(failures(node)).singleElement().asString().contains("SignatureDoesNotMatch");
            assertThat(node.process().output()).doesNotContain(wrongKey);
        }
    }

    @Test
    void copiesResumeOnceMissingBucketIsCreated() throws IOException {
        try (Node node =
                start(
                        "missing-bucket",
                        Map.of("rsm.config.storage.s3.bucket.name", "created-later"))) {
            NumberedTopic topic = fill(node);
            var _ = Await.until("a log line", () -> failures(node), lines -> !lines.isEmpty());

            Files.createDirectory(store.bucket().resolveSibling("created-later"));
            awaitRemoteOnly(node);

            topic.checkCommitted();
            assertThat(get("/health/storage").statusCode()).isEqualTo(200);
            assertThat(topicPage())
                    .containsPattern("\"remote\":\\{\"size\":[1-9][0-9]*,\"lag\":0}");
            assertThat(failures(node)).singleElement().asString().contains("created-later");
        }
    }

    @Test
    void consumerWaitsUntilDamagedObjectIsRestored() throws IOException {
        try (Node node = start("damaged-object", Map.of())) {
            NumberedTopic topic = fill(node);
            awaitRemoteOnly(node);
            Path object =
                    store.bucket()
                            .resolve(
                                    store.keys().stream()
                                            .filter(key -> key.endsWith(".log"))
                                            .findFirst()
                                            .orElseThrow());
            byte[] intact = Files.readAllBytes(object);
            byte[] damaged = intact.clone();
            damaged[damaged.length - 1] ^= 1;
            Files.write(object, damaged);

            CompletableFuture<Void> read = CompletableFuture.runAsync(topic::checkCommitted);
            var _ = Await.until("a log line", () -> failures(node), lines -> !lines.isEmpty());
            assertThat(read).isNotDone();
            assertThat(failures(node)).singleElement().asString().contains(TOPIC + "-0");

            Files.write(object, intact);
            read.join();
        }
    }

    private Node start(String name, Map<String, String> overrides) {
        Map<String, String> settings = store.settings();
        settings.put("odradek.http.port", Integer.toString(httpPort));
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        settings.put("remote.log.manager.task.retry.backoff.max.ms", "500");
        settings.put("log.initial.task.delay.ms", "100");
        settings.put("log.retention.check.interval.ms", "100");
        settings.putAll(overrides);
        return S3Proxy.withoutInstanceMetadata(Node.create(name, settings))
                .format(Kind.ODRADEK)
                .start(Kind.ODRADEK);
    }

    private static NumberedTopic fill(Node node) {
        new Topics(node.bootstrap())
                .create(
                        TOPIC,
                        1,
                        Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        var topic = new NumberedTopic(node.bootstrap(), TOPIC, 1, RECORDS);
        topic.write();
        return topic;
    }

    private static void awaitRemoteOnly(Node node) {
        var topics = new Topics(node.bootstrap());
        var _ =
                Await.until(
                        "all records to leave the disk",
                        () -> topics.localStart(TOPIC, 0),
                        start -> start == RECORDS);
    }

    private static List<String> failures(Node node) {
        return node.process().out().lines().filter(line -> line.contains(FAILURE)).toList();
    }

    private String topicPage() {
        return get("/console/api/topic?name=" + TOPIC).body();
    }

    private HttpResponse<String> get(String path) {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path)).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
}
