package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.CloseReason;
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
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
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
            hold(context, request, reply);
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
    void startsRequestWhenAllEarlierOnesHaveCompleted() throws IOException {
        RawClient client = node.client();
        sendTogether(client, metadata(1), produce(2, -1, idempotentBatch()), metadata(3));
        assertThat(waiting).hasSize(1);
        assertThat(produced).isEmpty();

        waiting.getFirst().send(new MetadataResponse());
        client.receive(Apis.METADATA, 9, 1);
        awaitProduced(1).finishReading();
        node.server.sweep();
        assertThat(waiting).hasSize(1);

        produced.getFirst().reply().send(new ProduceResponse());
        client.receive(Apis.PRODUCE, 9, 2);
        TestNode.await("the last request has started", () -> waiting.size() == 2);
    }

    @Test
    void sendsResponsesInRequestOrder() throws IOException {
        RawClient client = node.client();
        startOverlapping(client, 20);

        produced.reversed().forEach(held -> held.reply().send(new ProduceResponse()));

        for (int id = 0; id < 20; id++) {
            client.receive(Apis.PRODUCE, 9, id);
        }
    }

    @Test
    void atMostFiveRequestsWithoutProducerIdOverlap() throws IOException {
        RawClient client = node.client();
        sendTogether(
                client,
                IntStream.range(0, 7)
                        .mapToObj(id -> produce(id, -1, bytes(100, id)))
                        .toArray(byte[][]::new));
        for (int count = 1; count <= 5; count++) {
            awaitProduced(count).finishReading();
        }
        // The producer would retry this request too, if it gave up on the first.
        produced.get(1).reply().send(new ProduceResponse());
        node.server.sweep();
        assertThat(produced).hasSize(5);

        produced.getFirst().reply().send(new ProduceResponse());

        awaitProduced(6).finishReading();
        awaitProduced(7).finishReading();
        produced.subList(2, 7).forEach(held -> held.reply().sendNothing());
    }

    @Test
    void largeRequestBehindAWaitingOneStaysInTheSocket() throws IOException {
        RawClient client = node.client();
        byte[] records = bytes(20_000, 1);
        sendTogether(client, metadata(1), produce(2, 1, records));
        node.server.sweep();
        assertThat(node.server.requestMemoryUsedBytes()).isZero();

        waiting.getFirst().send(new MetadataResponse());

        assertThat(ByteBufUtil.getBytes(awaitProduced(1).records())).isEqualTo(records);
        produced.getFirst().reply().sendNothing();
    }

    @Test
    void noticesDisconnectBehindAWaitingRequestAndStillStartsTheNext() throws IOException {
        try (RawClient client = node.client()) {
            sendTogether(client, metadata(1), produce(2, 0, bytes(10, 2)));
        }
        TestNode.await("the connection is closed", () -> node.server.connectionCount() == 0);
        assertThat(produced).isEmpty();

        waiting.getFirst().send(new MetadataResponse());

        awaitProduced(1).reply().sendNothing();
    }

    @Test
    void skipsRequestWithoutResponse() throws IOException {
        RawClient client = node.client();
        startOverlapping(client, 3);

        produced.get(2).reply().send(new ProduceResponse());
        produced.get(0).reply().sendNothing();
        produced.get(1).reply().send(new ProduceResponse());

        client.receive(Apis.PRODUCE, 9, 1);
        client.receive(Apis.PRODUCE, 9, 2);
    }

    @Test
    void handlerCanCloseConnectionAndNoLaterRequestStarts() throws IOException {
        RawClient client = node.client();
        startOverlapping(client, 1);
        sendTogether(client, produce(1, 0, idempotentBatch()), produce(2, 0, idempotentBatch()));

        awaitProduced(2).reply().closeConnection("enough");
        produced.getFirst().reply().send(new ProduceResponse());

        client.receive(Apis.PRODUCE, 9, 0);
        assertThat(client.isClosedByNode()).isTrue();
        assertThat(node.closed(CloseReason.HANDLER)).isEqualTo(1);
        assertThat(produced).hasSize(2);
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
    void requestThatWasReadAheadWaitsForTheThrottle() throws IOException {
        RawClient client = node.client();
        sendTogether(client, metadata(1), RawClient.frame(Apis.FETCH, 12, 2, new FetchRequest()));

        long throttledNanos = System.nanoTime();
        waiting.getFirst().send(new MetadataResponse().throttleTimeMs(300));

        client.receive(Apis.METADATA, 9, 1);
        client.receive(Apis.FETCH, 12, 2);
        assertThat(System.nanoTime() - throttledNanos).isGreaterThanOrEqualTo(300_000_000);
    }

    @Test
    void longestOverlappingThrottleApplies() throws IOException {
        RawClient client = node.client();
        startOverlapping(client, 2);
        long throttledNanos = System.nanoTime();
        produced.get(0).reply().send(new ProduceResponse().throttleTimeMs(300));
        produced.get(1).reply().send(new ProduceResponse().throttleTimeMs(1));
        client.receive(Apis.PRODUCE, 9, 0);
        client.receive(Apis.PRODUCE, 9, 1);

        client.send(Apis.FETCH, 12, 3, new FetchRequest());
        client.receive(Apis.FETCH, 12, 3);
        assertThat(System.nanoTime() - throttledNanos).isGreaterThanOrEqualTo(300_000_000);
    }

    @Test
    void limitsOutstandingRequests() throws IOException {
        RawClient client = node.client();
        int limit = RequestPipeline.MAX_OUTSTANDING;
        startOverlapping(client, limit);
        for (int id = limit; id < 3 * limit; id++) {
            client.send(Apis.PRODUCE, 9, id, produceRequest(-1, idempotentBatch()));
        }
        node.server.sweep();
        node.server.sweep();
        assertThat(produced).hasSize(limit);

        for (int id = 0; id < 3 * limit; id++) {
            awaitProduced(id + 1).reply().send(new ProduceResponse());
            client.receive(Apis.PRODUCE, 9, id);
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
        sendTogether(client, produce(1, 0, bytes(10, 1)), produce(2, 0, bytes(10, 2)));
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

    /// Starts idempotent Produce requests, whose IDs count from 0, and leaves them incomplete.
    private void startOverlapping(RawClient client, int count) throws IOException {
        for (int id = 0; id < count; id++) {
            client.send(Apis.PRODUCE, 9, id, produceRequest(-1, idempotentBatch()));
            awaitProduced(id + 1).finishReading();
        }
    }

    /// Returns the Produce request with this number, counted from 1, once it has started.
    private HeldProduce awaitProduced(int number) {
        TestNode.await("request " + number + " has started", () -> produced.size() >= number);
        return produced.get(number - 1);
    }

    /// Sends frames that arrive in one read, and returns once the node has handled that read.
    private void sendTogether(RawClient client, byte[]... frames) throws IOException {
        int started = waiting.size() + produced.size();
        client.send(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(frames)));
        TestNode.await("a request has started", () -> waiting.size() + produced.size() > started);
        node.server.sweep();
    }

    private static byte[] metadata(int id) {
        return RawClient.frame(Apis.METADATA, 9, id, new MetadataRequest());
    }

    private static byte[] produce(int id, int acks, byte[] records) {
        return RawClient.frame(Apis.PRODUCE, 9, id, produceRequest(acks, records));
    }

    private static byte[] idempotentBatch() {
        byte[] header = new byte[BatchLayout.HEADER_BYTES];
        header[BatchLayout.MAGIC_AT] = BatchLayout.MAGIC;
        return header;
    }

    private void hold(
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
