package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the Kafka-style request log and the slow request log.
class RequestLogTest {
    private static final int TOPIC = 2;
    private static final int BROKER = 4;

    private final List<Responder<MetadataResponse>> waiting = new CopyOnWriteArrayList<>();
    private final List<String> values = new CopyOnWriteArrayList<>();
    private final TestNode node =
            new TestNode(
                    new StubHandler<>(Apis.METADATA, (_, _, reply) -> waiting.add(reply)),
                    new StubHandler<>(
                            Apis.FETCH,
                            (_, request, reply) -> {
                                advanceMs(request.maxWaitMs());
                                reply.send(new FetchResponse());
                            }),
                    new StubHandler<>(
                            Apis.INCREMENTAL_ALTER_CONFIGS,
                            (_, request, reply) -> {
                                request.resources()
                                        .forEach(resource ->
                                                resource.configs()
                                                        .forEach(config ->
                                                                values.add(config.value())));
                                reply.send(new IncrementalAlterConfigsResponse());
                            }));
    private final CapturedLog log = new CapturedLog(LogNames.REQUESTS, Level.FINE);

    @AfterEach
    void close() throws IOException {
        log.close();
        node.close();
    }

    @Test
    void requestLogLineMatchesKafkaFormat() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 7, new MetadataRequest());
        TestNode.await("the request is pending", () -> waiting.size() == 1);
        node.server.sweep(); // Ensures that the handler has returned.
        advanceMs(12);
        waiting.getFirst().send(new MetadataResponse().clusterId("c"));
        client.receive(Apis.METADATA, 9, 7);
        TestNode.await("the request is logged", () -> !log.lines().isEmpty());

        assertThat(log.lines().getFirst())
                .startsWith(
                        "Completed request:{\"isForwarded\":false,\"requestHeader\":{\"requestApiKey\":3,"
                                + "\"requestApiVersion\":9,\"correlationId\":7,\"clientId\":\"raw\","
                                + "\"requestApiKeyName\":\"METADATA\"},\"request\":{\"topics\":[],"
                                + "\"allowAutoTopicCreation\":true,"
                                + "\"includeClusterAuthorizedOperations\":false,"
                                + "\"includeTopicAuthorizedOperations\":false},"
                                + "\"response\":{\"throttleTimeMs\":0,\"brokers\":[],\"clusterId\":\"c\"")
                .contains(
                        "\"totalTimeMs\":12.0,\"requestQueueTimeMs\":0.0,\"localTimeMs\":0.0,"
                                + "\"remoteTimeMs\":12.0,\"throttleTimeMs\":0,"
                                + "\"responseQueueTimeMs\":0.0,\"sendTimeMs\":0.0,"
                                + "\"securityProtocol\":\"PLAINTEXT\",\"principal\":\"User:ANONYMOUS\","
                                + "\"listener\":\"CLIENTS\",\"clientInformation\":"
                                + "{\"softwareName\":\"unknown\",\"softwareVersion\":\"unknown\"}}");
    }

    @Test
    void redactsPasswordsOnlyInLog() throws IOException {
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource(TOPIC, "retention.ms", "5000"));
        request.resources()
                .add(resource(BROKER, "listener.name.x.ssl.keystore.password", "geheim1"));
        request.resources().add(resource(TOPIC, "what.is.this", "geheim2"));
        RawClient client = node.client();
        client.send(Apis.INCREMENTAL_ALTER_CONFIGS, 1, 1, request);
        client.receive(Apis.INCREMENTAL_ALTER_CONFIGS, 1, 1);
        TestNode.await("the request is logged", () -> !log.lines().isEmpty());

        assertThat(log.lines().getFirst())
                .contains("\"value\":\"5000\"", "\"value\":\"[hidden]\"")
                .doesNotContain("geheim");
        assertThat(values).containsExactly("5000", "geheim1", "geheim2");
    }

    @Test
    void logsSlowRequestWithTimeBreakdownAndSuppressesRepeats() throws IOException {
        log.close();
        try (var warnings = new CapturedLog(LogNames.REQUESTS, Level.WARNING)) {
            node.server.slowRequestThresholdMs(1000);
            RawClient client = node.client();
            for (int id = 0; id < 5; id++) {
                slowMetadata(client, id);
            }
            advanceMs(60_000);
            slowMetadata(client, 5);
            TestNode.await("the last request is logged", () -> warnings.lines().size() == 4);

            assertThat(warnings.lines().getFirst())
                    .startsWith("Slow request: METADATA v9 from client \"raw\" (User:ANONYMOUS, ")
                    .endsWith(
                            " listener CLIENTS) took 1500 ms: 1500 ms waiting for other nodes"
                                    + " or threads");
            assertThat(warnings.lines().getLast()).endsWith("(similar messages suppressed: 2)");
        }
    }

    @Test
    void fetchWithinMaxWaitIsNotSlow() throws IOException {
        log.close();
        try (var warnings = new CapturedLog(LogNames.REQUESTS, Level.WARNING)) {
            node.server.slowRequestThresholdMs(1000);
            RawClient client = node.client();
            client.send(Apis.FETCH, 12, 1, new FetchRequest().maxWaitMs(5_000));
            client.receive(Apis.FETCH, 12, 1);
            slowMetadata(client, 2);
            TestNode.await("the Metadata request is logged", () -> !warnings.lines().isEmpty());

            assertThat(warnings.lines()).hasSize(1).noneMatch(line -> line.contains("FETCH"));
        }
    }

    private void slowMetadata(RawClient client, int id) throws IOException {
        int before = waiting.size();
        client.send(Apis.METADATA, 9, id, new MetadataRequest());
        TestNode.await("the request is pending", () -> waiting.size() > before);
        node.server.sweep(); // Ensures that the handler has returned.
        advanceMs(1500);
        waiting.getLast().send(new MetadataResponse());
        client.receive(Apis.METADATA, 9, id);
        node.server.sweep(); // Ensures that the event loop has finished sending.
    }

    private static AlterConfigsResource resource(int type, String name, String value) {
        var resource = new AlterConfigsResource().resourceType((byte) type).resourceName("r");
        resource.configs().add(new AlterableConfig().name(name).value(value));
        return resource;
    }

    private void advanceMs(int ms) {
        node.clock.advance(Duration.ofMillis(ms));
    }
}
