package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.net.frame.DirectMemory;
import dev.odradek.broker.pipeline.RequestPipeline;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the ordering of requests and responses on a connection, and backpressure.
class PipelineTest {
    private final List<Responder<MetadataResponse>> waiting = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
    private final List<HeldProduce> produced = new CopyOnWriteArrayList<>();
    private final TestNode node =
            new TestNode(
                    new StubHandler<>(Apis.METADATA, (_, _, reply) -> waiting.add(reply)),
                    new StubProduceHandler(),
                    new StubHandler<>(
                            Apis.FETCH,
                            (_, _, _) -> {
                                throw new IllegalStateException("planted");
                            }),
                    new StubHandler<>(
                            Apis.LIST_OFFSETS,
                            (_, _, _) -> {
                                throw new OutOfMemoryError("planted");
                            }),
                    new StubHandler<>(
                            Apis.FETCH_SNAPSHOT,
                            (_, _, reply) -> reply.send(outOfMemoryResponse())));

    /// Returns a response whose serialization throws OutOfMemoryError.
    private static FetchSnapshotResponse outOfMemoryResponse() {
        var partition =
                new FetchSnapshotResponse.PartitionSnapshot()
                        .unalignedRecords(() -> {
                            throw new OutOfMemoryError("planted");
                        });
        var topic = new FetchSnapshotResponse.TopicSnapshot().name("t");
        topic.partitions().add(partition);
        var response = new FetchSnapshotResponse();
        response.topics().add(topic);
        return response;
    }

    /// A Produce handler that retains request frames and supplies its own response for unexpected
    /// failures.
    private final class StubProduceHandler
            implements RequestHandler<ProduceRequest, ProduceResponse> {
        @Override
        public Api<ProduceRequest, ProduceResponse> api() {
            return Apis.PRODUCE;
        }

        @Override
        public boolean readsFrame() {
            return true;
        }

        @Override
        public @Nullable ProduceResponse failure(ProduceRequest request, short version) {
            return request.acks() == 0
                    ? null
                    : api().errorReply(request, version, ErrorCode.REQUEST_TIMED_OUT);
        }

        @Override
        public void handle(
                RequestContext context, ProduceRequest request, Responder<ProduceResponse> reply) {
            produce(context, request, reply);
        }
    }

    private record HeldProduce(ByteBuf records, Responder<ProduceResponse> reply, TaskQueue loop) {
        void finishReading() {
            loop.execute(reply.frameProgress()::finished);
        }
    }

    @AfterEach
    void closeAndCheckForLeaks() throws IOException {
        node.close();
    }

    @Test
    void sendsResponsesInRequestOrder() throws IOException {
        RawClient client = node.client();
        for (int id = 0; id < 20; id++) {
            client.send(Apis.METADATA, 9, id, new MetadataRequest());
        }
        TestNode.await("all requests have started", () -> waiting.size() == 20);

        for (int id = 19; id >= 0; id--) {
            waiting.get(id).send(new MetadataResponse().clusterId("n" + id));
        }

        for (int id = 0; id < 20; id++) {
            assertThat(client.receive(Apis.METADATA, 9, id).clusterId()).isEqualTo("n" + id);
        }
    }

    @Test
    void skipsRequestWithoutResponse() throws IOException {
        RawClient client = node.client();
        for (int id = 0; id < 3; id++) {
            client.send(Apis.METADATA, 9, id, new MetadataRequest());
        }
        TestNode.await("all requests have started", () -> waiting.size() == 3);

        waiting.get(2).send(new MetadataResponse());
        waiting.get(0).sendNothing();
        waiting.get(1).send(new MetadataResponse());

        client.receive(Apis.METADATA, 9, 1);
        client.receive(Apis.METADATA, 9, 2);
    }

    @Test
    void handlerCanCloseConnection() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        client.send(Apis.METADATA, 9, 2, new MetadataRequest());
        TestNode.await("both requests have started", () -> waiting.size() == 2);

        waiting.get(1).closeConnection("enough");
        waiting.get(0).send(new MetadataResponse());

        client.receive(Apis.METADATA, 9, 1);
        assertThat(client.isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.HANDLER)).isEqualTo(1);
    }

    @Test
    void completingRequestTwiceViolatesInvariant() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request has started", () -> waiting.size() == 1);
        waiting.getFirst().send(new MetadataResponse());

        assertThatThrownBy(() -> waiting.getFirst().sendNothing())
                .isInstanceOf(BrokenInvariantException.class)
                .hasMessageContaining("METADATA");
    }

    @Test
    void throttledClientGetsResponseImmediatelyAndIsMuted() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request has started", () -> waiting.size() == 1);
        long throttledNanos = System.nanoTime();
        waiting.getFirst().send(new MetadataResponse().throttleTimeMs(300));
        assertThat(client.receive(Apis.METADATA, 9, 1).throttleTimeMs()).isEqualTo(300);

        client.send(Apis.FETCH, 12, 2, new FetchRequest());
        client.receive(Apis.FETCH, 12, 2);
        assertThat(System.nanoTime() - throttledNanos).isGreaterThanOrEqualTo(300_000_000);
    }

    @Test
    void deferredWorkWaitsForTheThrottleAlsoThroughDelegatingResponder() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        client.send(Apis.METADATA, 9, 2, new MetadataRequest());
        TestNode.await("both requests have started", () -> waiting.size() == 2);
        var second =
                new DelegatingResponder<>(waiting.get(1)) {
                    @Override
                    public void send(MetadataResponse response) {
                        waiting.get(1).send(response);
                    }
                };
        var startedNanos = new CompletableFuture<Long>();
        second.whenNext(() -> startedNanos.complete(System.nanoTime()));

        long throttledNanos = System.nanoTime();
        waiting.getFirst().send(new MetadataResponse().throttleTimeMs(300));

        TestNode.await("the deferred work has started", startedNanos::isDone);
        second.send(new MetadataResponse());
        assertThat(startedNanos.join() - throttledNanos).isGreaterThanOrEqualTo(300_000_000);
    }

    @Test
    void longestOverlappingThrottleApplies() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        client.send(Apis.METADATA, 9, 2, new MetadataRequest());
        TestNode.await("both requests have started", () -> waiting.size() == 2);
        long throttledNanos = System.nanoTime();
        waiting.get(0).send(new MetadataResponse().throttleTimeMs(300));
        waiting.get(1).send(new MetadataResponse().throttleTimeMs(1));
        client.receive(Apis.METADATA, 9, 1);
        client.receive(Apis.METADATA, 9, 2);

        client.send(Apis.FETCH, 12, 3, new FetchRequest());
        client.receive(Apis.FETCH, 12, 3);
        assertThat(System.nanoTime() - throttledNanos).isGreaterThanOrEqualTo(300_000_000);
    }

    @Test
    void limitsOutstandingRequests() throws IOException {
        RawClient client = node.client();
        int sent = 3 * RequestPipeline.MAX_OUTSTANDING;
        for (int id = 0; id < sent; id++) {
            client.send(Apis.METADATA, 9, id, new MetadataRequest());
        }
        TestNode.await(
                "the maximum number of requests is outstanding",
                () -> waiting.size() == RequestPipeline.MAX_OUTSTANDING);
        node.server.sweep();
        node.server.sweep();
        assertThat(waiting).hasSize(RequestPipeline.MAX_OUTSTANDING);

        for (int id = 0; id < sent; id++) {
            int next = id;
            TestNode.await("the next request has started", () -> waiting.size() > next);
            waiting.get(id).send(new MetadataResponse());
            client.receive(Apis.METADATA, 9, id);
        }
    }

    @Test
    void dropsResponseAfterDisconnect() throws IOException {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request has started", () -> waiting.size() == 1);
        client.close();
        TestNode.await("the connection is closed", () -> node.server.connectionCount() == 0);

        waiting.getFirst().send(new MetadataResponse());
    }

    @Test
    void produceReleasesMemoryAndStartsNextRequestBeforeResponding() throws IOException {
        RawClient client = node.client();
        byte[] first = bytes(100_000, 1);
        byte[] second = bytes(30_000, 2);
        client.send(Apis.PRODUCE, 9, 1, produceRequest(1, first));
        client.send(Apis.PRODUCE, 9, 2, produceRequest(1, second));
        TestNode.await("the first request has started", () -> !produced.isEmpty());
        long bothBytes = DirectMemory.footprint(100_000) + DirectMemory.footprint(30_000);
        TestNode.await(
                "memory is reserved for both requests",
                () -> node.server.requestMemoryUsedBytes() == bothBytes);
        assertThat(produced).hasSize(1);
        assertThat(ByteBufUtil.getBytes(produced.getFirst().records())).isEqualTo(first);

        produced.getFirst().finishReading();
        TestNode.await("the second request has started", () -> produced.size() == 2);
        assertThat(ByteBufUtil.getBytes(produced.getLast().records())).isEqualTo(second);
        produced.getLast().finishReading();
        TestNode.await("memory is released", () -> node.server.requestMemoryUsedBytes() == 0);

        produced.forEach(held -> held.reply().send(new ProduceResponse()));
        client.receive(Apis.PRODUCE, 9, 1);
        client.receive(Apis.PRODUCE, 9, 2);
    }

    /// The client sends more requests than may be outstanding, so the connection is not being read
    /// when it closes.
    @Test
    void requestsOfDisconnectedClientStillStartInOrder() throws IOException {
        int count = 2 * RequestPipeline.MAX_OUTSTANDING;
        var frames = new ByteArrayOutputStream();
        for (int id = 0; id < count; id++) {
            frames.write(RawClient.frame(Apis.PRODUCE, 9, id, produceRequest(0, bytes(10, id))));
        }
        try (RawClient client = node.client()) {
            client.send(frames.toByteArray());
            TestNode.await("the first request has started", () -> produced.size() == 1);
        }

        for (int id = 0; id < count; id++) {
            int started = id + 1;
            TestNode.await("the next request has started", () -> produced.size() == started);
            assertThat(ByteBufUtil.getBytes(produced.get(id).records())).isEqualTo(bytes(10, id));
            produced.get(id).reply().sendNothing();
        }
    }

    /// A producer with acks=0 never learns that it is throttled.
    @Test
    void requestsOfThrottledClientStillStartAfterItDisconnects() throws IOException {
        try (RawClient client = node.client()) {
            client.send(Apis.METADATA, 9, 1, new MetadataRequest());
            TestNode.await("the request has started", () -> waiting.size() == 1);
            waiting.getFirst().send(new MetadataResponse().throttleTimeMs(300));
            client.receive(Apis.METADATA, 9, 1);
            client.send(Apis.PRODUCE, 9, 2, produceRequest(0, bytes(10, 2)));
        }

        TestNode.await("the last request has started", () -> produced.size() == 1);
        produced.getFirst().reply().sendNothing();
    }

    @Test
    void requestsReceivedBeforeResetStillStart() throws IOException {
        RawClient client = node.client();
        var frames = new ByteArrayOutputStream();
        frames.write(RawClient.frame(Apis.PRODUCE, 9, 1, produceRequest(0, bytes(10, 1))));
        frames.write(RawClient.frame(Apis.PRODUCE, 9, 2, produceRequest(0, bytes(10, 2))));
        client.send(frames.toByteArray());
        TestNode.await("the first request has started", () -> produced.size() == 1);
        client.reset();
        TestNode.await("the connection is closed", () -> node.server.connectionCount() == 0);

        produced.getFirst().reply().sendNothing();

        TestNode.await("the second request has started", () -> produced.size() == 2);
        assertThat(ByteBufUtil.getBytes(produced.getLast().records())).isEqualTo(bytes(10, 2));
        produced.getLast().reply().sendNothing();
    }

    @Test
    void resumesReadingAfterDelayedRequestFailsInHandler() throws IOException {
        RawClient client = node.client();
        for (int id = 0; id < 2; id++) {
            client.send(Apis.PRODUCE, 9, id, produceRequest(1, bytes(0, 0)));
            client.receive(Apis.PRODUCE, 9, id);
        }
    }

    @Test
    void handlerExceptionProducesErrorResponse() throws IOException {
        RawClient client = node.client();
        client.send(Apis.FETCH, 12, 1, new FetchRequest());

        assertThat(client.receive(Apis.FETCH, 12, 1).errorCode()).isEqualTo((short) -1);
    }

    @Test
    void handlerChoosesResponseForUnexpectedException() throws IOException {
        RawClient client = node.client();
        client.send(Apis.PRODUCE, 9, 1, produceRequest(-1, bytes(0, 0)));

        var response = client.receive(Apis.PRODUCE, 9, 1);
        assertThat(response.responses().getFirst().partitionResponses().getFirst().errorCode())
                .isEqualTo((short) 7);
    }

    @Test
    void handlerCanCloseConnectionAfterUnexpectedException() throws IOException {
        RawClient client = node.client();
        client.send(Apis.PRODUCE, 9, 1, produceRequest(0, bytes(0, 0)));

        assertThat(client.isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.BUG)).isEqualTo(1);
    }

    @Test
    void outOfMemoryInHandlerClosesOnlyItsConnection() throws IOException {
        RawClient client = node.client();
        client.send(Apis.LIST_OFFSETS, 7, 1, new ListOffsetsRequest());
        assertThat(client.isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.MEMORY)).isEqualTo(1);

        RawClient other = node.client();
        other.send(Apis.FETCH, 12, 1, new FetchRequest());
        other.receive(Apis.FETCH, 12, 1);
    }

    @Test
    void outOfMemoryWhileWritingResponseClosesConnection() throws IOException {
        RawClient client = node.client();
        client.send(Apis.FETCH_SNAPSHOT, 1, 1, new FetchSnapshotRequest());
        client.send(Apis.FETCH, 12, 2, new FetchRequest());

        assertThat(client.isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.MEMORY)).isEqualTo(1);
    }

    @Test
    void shutdownWaitsForPendingResponses() throws Exception {
        RawClient client = node.client();
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        TestNode.await("the request has started", () -> waiting.size() == 1);
        var closer =
                Thread.ofPlatform()
                        .uncaughtExceptionHandler((_, failure) -> thrown.set(failure))
                        .start(() -> node.server.close(Long.MAX_VALUE / 2_000_000));

        waiting.getFirst().send(new MetadataResponse());

        client.receive(Apis.METADATA, 9, 1);
        assertThat(client.isClosedByNode()).isTrue();
        closer.join();
        assertThat(thrown.get()).isNull();
    }

    private void produce(
            RequestContext context, ProduceRequest request, Responder<ProduceResponse> reply) {
        var records =
                (BufferedRecords)
                        request.topicData().getFirst().partitionData().getFirst().records();
        if (records == null || records.sizeBytes() == 0) {
            reply.frameProgress().delayed();
            throw new IllegalStateException("planted");
        }
        produced.add(new HeldProduce(records.buffer(), reply, context.loop()));
    }

    private static ProduceRequest produceRequest(int acks, byte[] records) {
        var partition =
                new ProduceRequest.PartitionProduceData()
                        .index(3)
                        .records(new BufferedRecords(Unpooled.wrappedBuffer(records)));
        var topic =
                new ProduceRequest.TopicProduceData().name("t").partitionData(List.of(partition));
        return new ProduceRequest().acks((short) acks).timeoutMs(1000).topicData(List.of(topic));
    }

    private static byte[] bytes(int size, int seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
