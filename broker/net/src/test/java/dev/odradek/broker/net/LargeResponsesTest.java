package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the node builds one large response at a time. A request specifies the number of
/// entries in its response, and its correlation ID may select a fault or another way to build.
class LargeResponsesTest {
    private static final int VERSION = 12;
    private static final int BLOCKS = 100;
    private static final int FAILS = 101;
    private static final int ON_LOOP = 102;
    private static final int COLLECTS = 103;
    private static final int SMALL = 1_000;
    private static final int LARGE = 1_001;

    /// Enough entries to exceed the socket buffers and the channel's outbound buffer.
    private static final int HUGE = 100_000;

    private final Semaphore released = new Semaphore(0);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<Integer> built = new CopyOnWriteArrayList<>();
    private final List<WeakReference<MetadataResponse>> responses = new CopyOnWriteArrayList<>();
    private final TestNode node = new TestNode(new StubHandler<>(Apis.METADATA, this::handle));

    @AfterEach
    void close() throws IOException {
        released.release();
        node.close();
    }

    @Test
    void buildsOnlyLargeResponsesOffEventLoopAndKeepsOrder() throws IOException {
        RawClient client = node.client();
        send(client, 1, LARGE);
        send(client, 2, SMALL);

        MetadataResponse large = receive(client, 1);
        assertThat(large.topics()).hasSize(LARGE);
        assertThat(large.clusterId()).startsWith("large-response-");
        assertThat(receive(client, 2).clusterId()).startsWith("network-");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, COLLECTS})
    void workerSendsTheSameResponseAsTheEventLoop(int correlationId) throws IOException {
        RawClient client = node.slowClient();
        send(client, ON_LOOP, LARGE);
        send(client, correlationId, LARGE);

        MetadataResponse plain = receive(client, ON_LOOP);
        MetadataResponse fromWorker = receive(client, correlationId);
        assertThat(plain.clusterId()).startsWith("network-");
        assertThat(fromWorker.clusterId()).startsWith("large-response-");
        assertThat(fromWorker.clusterId(null)).isEqualTo(plain.clusterId(null));
    }

    @Test
    void queuesLargeResponsesSmallestFirst() throws IOException {
        RawClient first = blockTheWorker();
        RawClient huge = queued(2, HUGE);
        RawClient large = queued(3, LARGE);
        RawClient small = node.client();
        send(small, 4, SMALL);
        receive(small, 4);
        assertThat(built).containsExactly(BLOCKS, 4);

        released.release();
        receive(first, BLOCKS);
        receive(large, 3);
        receive(huge, 2);
        assertThat(built).containsExactly(BLOCKS, 4, 3, 2);
    }

    @Test
    void longWaitingRequestIsNotOvertaken() throws IOException {
        blockTheWorker();
        queued(2, HUGE);
        node.clock.advance(Duration.ofSeconds(10));
        RawClient large = queued(3, LARGE);

        released.release();
        receive(large, 3);
        assertThat(built).containsExactly(BLOCKS, 2, 3);
    }

    @Test
    void buildsNothingForDisconnectedClient() throws IOException {
        blockTheWorker();
        queued(2, LARGE).close();
        TestNode.await("the connection is closed", () -> node.server.connectionCount() == 1);
        RawClient last = queued(3, LARGE);

        released.release();
        receive(last, 3);
        assertThat(built).containsExactly(BLOCKS, 3);
    }

    @Test
    void slowClientHoldsOneEncodedResponseAndNoWorker() throws IOException {
        RawClient slow = pipelineHugeRequests();
        RawClient other = queued(10, LARGE);
        receive(other, 10);
        assertThat(built).containsExactly(0, 10);
        TestNode.await(
                "the unsent response is no longer kept as objects",
                () -> {
                    System.gc();
                    return responses.getFirst().get() == null;
                });

        for (int i = 0; i < 3; i++) {
            assertThat(receive(slow, i).topics()).hasSize(HUGE);
        }
    }

    @Test
    void closesClientThatNeverReadsAsIdle() throws IOException {
        pipelineHugeRequests();

        TestNode.await(
                "the connection is closed",
                () -> {
                    node.clock.advance(Duration.ofMinutes(11));
                    node.server.sweep();
                    return node.server.connectionCount() == 0;
                });
        assertThat(built).containsExactly(0);
    }

    @Test
    void failedBuildClosesConnectionAndFreesWorker() throws IOException {
        assertThat(queued(FAILS, LARGE).isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.BUG)).isEqualTo(1);

        assertThat(receive(queued(1, LARGE), 1).topics()).hasSize(LARGE);
    }

    private void handle(
            RequestContext context, MetadataRequest request, Responder<MetadataResponse> reply) {
        var wanted = requireNonNull(request.topics()).getFirst();
        int entries = Integer.parseInt(String.valueOf(wanted.name()));
        int id = context.correlationId();
        switch (id) {
            case ON_LOOP -> reply.send(build(id, entries));
            case COLLECTS ->
                    reply.collect(
                            IntStream.range(0, entries).boxed().toList(),
                            keys -> reply.send(build(id, keys.size())));
            default -> reply.build(entries, () -> reply.send(build(id, entries)));
        }
        requests.incrementAndGet();
    }

    private MetadataResponse build(int correlationId, int entries) {
        var response = new MetadataResponse().clusterId(Thread.currentThread().getName());
        responses.add(new WeakReference<>(response));
        built.add(correlationId);
        if (correlationId == BLOCKS) {
            released.acquireUninterruptibly();
        } else if (correlationId == FAILS) {
            throw new IllegalStateException("injected by the test");
        }
        for (int i = 0; i < entries; i++) {
            response.topics().add(new MetadataResponseTopic().name("topic-" + i));
        }
        return response;
    }

    private RawClient blockTheWorker() throws IOException {
        RawClient client = queued(BLOCKS, LARGE);
        TestNode.await("the worker is blocked", () -> built.contains(BLOCKS));
        return client;
    }

    /// Pipelines three huge requests, and returns once the first response is being sent.
    private RawClient pipelineHugeRequests() throws IOException {
        RawClient slow = node.slowClient();
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < 3; i++) {
            frames.writeBytes(RawClient.frame(Apis.METADATA, VERSION, i, request(HUGE)));
        }
        slow.send(frames.toByteArray());
        TestNode.await("the first response arrives", () -> hasBytes(slow));
        return slow;
    }

    private static boolean hasBytes(RawClient client) {
        try {
            return client.available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns a new client once the handler has received its request.
    private RawClient queued(int correlationId, int entries) throws IOException {
        int before = requests.get();
        RawClient client = node.client();
        send(client, correlationId, entries);
        TestNode.await("the request is queued", () -> requests.get() > before);
        return client;
    }

    private static void send(RawClient client, int correlationId, int entries) throws IOException {
        client.send(Apis.METADATA, VERSION, correlationId, request(entries));
    }

    private static MetadataRequest request(int entries) {
        return new MetadataRequest()
                .topics(List.of(new MetadataRequestTopic().name(String.valueOf(entries))));
    }

    private static MetadataResponse receive(RawClient client, int correlationId)
            throws IOException {
        return client.receive(Apis.METADATA, VERSION, correlationId);
    }
}
