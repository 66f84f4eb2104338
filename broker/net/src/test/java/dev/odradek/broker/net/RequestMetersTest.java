package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the request metrics under their Kafka names.
class RequestMetersTest {
    private static final Offset<Double> ROUNDING = Offset.offset(0.001);

    private final List<Responder<MetadataResponse>> waiting = new CopyOnWriteArrayList<>();
    private final List<Responder<ProduceResponse>> producing = new CopyOnWriteArrayList<>();
    private final TestNode node =
            new TestNode(
                    new StubHandler<>(
                            Apis.PRODUCE,
                            (_, _, reply) -> {
                                advanceMs(5);
                                producing.add(reply);
                            }),
                    new StubHandler<>(
                            Apis.METADATA,
                            (_, _, reply) -> {
                                advanceMs(5);
                                waiting.add(reply);
                            }),
                    new StubHandler<>(
                            Apis.LIST_OFFSETS,
                            (_, _, reply) -> {
                                advanceMs(7);
                                reply.send(responseWithMixedErrors());
                            }),
                    new StubHandler<>(
                            Apis.FETCH,
                            EnumSet.allOf(ListenerRole.class),
                            (_, _, reply) -> reply.send(new FetchResponse())));
    private final TestMetrics metrics = new TestMetrics();

    RequestMetersTest() {
        RequestGauges.add(
                metrics.metrics(), node.server.requests(), EnumSet.allOf(Api.Listener.class));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void timesAddUpToTheTotal() throws IOException {
        RawClient client = node.client();
        client.send(Apis.PRODUCE, 9, 1, new ProduceRequest());
        client.send(Apis.PRODUCE, 9, 2, new ProduceRequest());
        TestNode.await("both requests are pending", () -> producing.size() == 2);
        advanceMs(20);
        producing.get(1).send(new ProduceResponse().throttleTimeMs(3));
        node.server.sweep(); // The second response is now queued behind the first.
        advanceMs(30);
        producing.get(0).send(new ProduceResponse());
        client.receive(Apis.PRODUCE, 9, 1);
        client.receive(Apis.PRODUCE, 9, 2);

        awaitCount("TotalTimeMs", "Produce", 2);
        assertThat(value("LocalTimeMs", "Produce", "Max")).isEqualTo(5, ROUNDING);
        assertThat(value("RemoteTimeMs", "Produce", "Max")).isBetween(50.0, 55.0);
        assertThat(value("ResponseQueueTimeMs", "Produce", "Max")).isEqualTo(30, ROUNDING);
        assertThat(value("ThrottleTimeMs", "Produce", "Max")).isEqualTo(3, ROUNDING);
        assertThat(value("RequestBytes", "Produce", "Min")).isGreaterThan(10);
        double parts = 0;
        for (String part :
                List.of(
                        "RequestQueueTimeMs",
                        "LocalTimeMs",
                        "RemoteTimeMs",
                        "ResponseQueueTimeMs",
                        "ResponseSendTimeMs")) {
            parts += value(part, "Produce", "Mean");
        }
        assertThat(value("TotalTimeMs", "Produce", "Mean")).isEqualTo(parts, ROUNDING);
        assertThat(
                        metrics.read(
                                "kafka.network:type=RequestMetrics,name=RequestsPerSec,request=Produce,version=9",
                                "Count"))
                .isEqualTo(2L);
    }

    @Test
    void countsEachErrorInResponse() throws IOException {
        RawClient client = node.client();
        client.send(Apis.LIST_OFFSETS, 7, 1, new ListOffsetsRequest());
        client.receive(Apis.LIST_OFFSETS, 7, 1);
        awaitCount("TotalTimeMs", "ListOffsets", 1);

        assertThat(errors("ListOffsets", ErrorCode.NONE)).isEqualTo(2L);
        assertThat(errors("ListOffsets", ErrorCode.NOT_LEADER_OR_FOLLOWER)).isEqualTo(1L);
        assertThat(value("LocalTimeMs", "ListOffsets", "Mean")).isEqualTo(7, ROUNDING);
        assertThat(value("RemoteTimeMs", "ListOffsets", "Max")).isZero();
    }

    @Test
    void countsFollowerAndConsumerFetchesSeparately() throws IOException {
        RawClient client = node.client();
        client.send(Apis.FETCH, 12, 1, new FetchRequest());
        client.receive(Apis.FETCH, 12, 1);
        RawClient controller = node.client("CONTROLLER");
        controller.send(
                Apis.FETCH,
                17,
                1,
                new FetchRequest().replicaState(new FetchRequest.ReplicaState().replicaId(2)));
        controller.receive(Apis.FETCH, 17, 1);

        awaitCount("TotalTimeMs", "Fetch", 2);
        assertThat(value("TotalTimeMs", "FetchConsumer", "Count")).isEqualTo(1);
        assertThat(value("TotalTimeMs", "FetchFollower", "Count")).isEqualTo(1);
        assertThat(errors("Fetch", ErrorCode.NONE)).isEqualTo(2L);
        for (String name : List.of("Fetch,version=12", "FetchConsumer,version=12")) {
            assertThat(
                            metrics.read(
                                    "kafka.network:type=RequestMetrics,name=RequestsPerSec,request="
                                            + name,
                                    "Count"))
                    .isEqualTo(1L);
        }
    }

    @Test
    void recordsRequestOnceResponseIsFullySent() throws IOException {
        RawClient client = node.slowClient();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request is pending", () -> waiting.size() == 1);
        waiting.getFirst()
                .send(new MetadataResponse().clusterId("x".repeat(30_000)).brokers(manyBrokers()));
        node.server.sweep();
        assertThat(value("TotalTimeMs", "Metadata", "Count")).isZero();

        advanceMs(100);
        client.receive(Apis.METADATA, 9, 1);
        awaitCount("TotalTimeMs", "Metadata", 1);
        assertThat(value("ResponseSendTimeMs", "Metadata", "Max")).isEqualTo(100, ROUNDING);
    }

    @Test
    void countsRequestWithoutResponseButNotUnhandledRequest() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request is pending", () -> waiting.size() == 1);
        waiting.getFirst().sendNothing();
        awaitCount("TotalTimeMs", "Metadata", 1);

        client.sendHex("00000004 0000 00ff");
        assertThat(client.isClosedByNode()).isTrue();
        assertThat(metrics.all().keySet())
                .noneMatch(name -> name.contains("RequestsPerSec,request=Produce"));
    }

    @Test
    void registersMetricsOnlyForApisOfListeners() {
        var brokers = new TestMetrics();
        RequestGauges.add(
                brokers.metrics(), node.server.requests(), Set.of(Api.Listener.CONTROLLER));

        assertThat(brokers.all())
                .containsKey("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Vote")
                .doesNotContainKey(
                        "kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce");
    }

    /// Returns enough brokers that the response cannot be fully sent to a client that does not
    /// read.
    private static List<MetadataResponse.MetadataResponseBroker> manyBrokers() {
        var broker = new MetadataResponse.MetadataResponseBroker().host("h".repeat(30_000));
        return java.util.Collections.nCopies(400, broker);
    }

    private static ListOffsetsResponse responseWithMixedErrors() {
        var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name("t");
        for (ErrorCode error :
                List.of(ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE)) {
            topic.partitions()
                    .add(
                            new ListOffsetsResponse.ListOffsetsPartitionResponse()
                                    .errorCode(error.code()));
        }
        return new ListOffsetsResponse().topics(List.of(topic));
    }

    private void advanceMs(int ms) {
        node.clock.advance(Duration.ofMillis(ms));
    }

    private void awaitCount(String name, String request, int count) {
        TestNode.await(count + " " + request, () -> value(name, request, "Count") == count);
    }

    private double value(String name, String request, String attribute) {
        Object value =
                metrics.read(
                        "kafka.network:type=RequestMetrics,name=" + name + ",request=" + request,
                        attribute);
        return ((Number) value).doubleValue();
    }

    private Object errors(String request, ErrorCode error) {
        return metrics.read(
                "kafka.network:type=RequestMetrics,name=ErrorsPerSec,request="
                        + request
                        + ",error="
                        + error,
                "Count");
    }
}
