package dev.odradek.broker.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks in virtual time when requests start. Each request is pending until the test completes it.
class RequestOrderTest {
    private static final short VERSION = 7;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConnectionState connection =
            new TestConnection(tasks, ListenerRole.BROKER).state();
    private final List<Started> started = new ArrayList<>();
    private final ReadGate gate =
            new ReadGate(clock, _ -> {}) {
                @Override
                protected void setReading(boolean isReading) {}

                @Override
                protected void execute(Runnable task) {
                    connection.loop().execute(task);
                }
            };
    private final RequestPipeline<PendingResponse> pipeline =
            new RequestPipeline<>(
                    new RequestPipeline.Parts<>(
                            connection,
                            dispatcher(),
                            clock,
                            unused(RequestBudget.class),
                            gate,
                            unused(Transport.class),
                            unused(ResponseQueue.class),
                            new Slots()));

    private record Started(RequestContext context, Responder<?> reply) {}

    @Test
    void requestsOfAConsumerDoNotOverlap() {
        send(Apis.FETCH, new FetchRequest().replicaId(2));
        send(Apis.FETCH, new FetchRequest().replicaId(2));
        send(Apis.LIST_OFFSETS, new ListOffsetsRequest());

        for (int count = 1; count <= 3; count++) {
            assertThat(started).hasSize(count);
            complete(count - 1);
        }
    }

    @Test
    void fetchesAndLookupsOfAFollowerOverlapOnlyWithEachOther() {
        connection.markAsFollower();
        send(Apis.FETCH, new FetchRequest());
        send(Apis.LIST_OFFSETS, new ListOffsetsRequest());
        send(Apis.FETCH, new FetchRequest());
        send(Apis.PRODUCE, produce(-1));
        assertThat(started).hasSize(3);

        complete(2);
        complete(0);
        assertThat(started).hasSize(3);
        complete(1);
        assertThat(started).hasSize(4);
    }

    @Test
    void copyWritesOverlapMoreThanFiveDeep() {
        for (int i = 0; i < 10; i++) {
            send(Apis.PRODUCE, produce(CopyWrite.ACKS));
        }

        assertThat(started).hasSize(10);
    }

    @Test
    void waitForAnEarlierResponseDoesNotCountTowardsTimeouts() {
        send(Apis.FETCH, new FetchRequest());
        send(Apis.LIST_OFFSETS, new ListOffsetsRequest());
        send(Apis.PRODUCE, produce(-1));
        tasks.runForMs(500);

        complete(0);
        complete(1);

        assertThat(started.subList(1, 3))
                .allMatch(request -> request.context().receivedNanos() == clock.nanoTime());
    }

    @Test
    void readsOnlySmallRequestsAheadOfOneThatMayWaitForLong() {
        int large = RequestBudget.FREE_BYTES + 1;
        for (int i = 0; i < Overlap.DUPLICABLE_MAX; i++) {
            assertThat(pipeline.admits(large)).isTrue();
            send(Apis.PRODUCE, produce(-1));
        }

        assertThat(pipeline.admits(100)).isTrue();
        assertThat(pipeline.admits(large)).isFalse();
        assertThat(gate.isOpen()).isFalse();

        complete(0);
        assertThat(gate.isOpen()).isTrue();
        assertThat(pipeline.admits(large)).isTrue();
        send(Apis.JOIN_GROUP, new JoinGroupRequest());
        assertThat(pipeline.admits(large)).isFalse();
    }

    /// A producer that gives up on a stalled connection retries all its requests on the next one.
    @ParameterizedTest
    @CsvSource({"-1, 5", "1, 5", "0, 20"})
    void closedConnectionAppendsAtMostFiveRequestsThatMayBeRetried(int acks, int appended) {
        for (int i = 0; i < 20; i++) {
            if (i == 10) {
                onLoop(pipeline::onClosed);
                IntStream.range(0, started.size()).forEach(this::complete);
            }
            send(Apis.PRODUCE, produce(acks));
        }

        assertThat(started).hasSize(appended);
        assertThat(pipeline.isWaiting()).isEqualTo(acks == 0);
    }

    @Test
    void closedConnectionDropsTheRequestsBehindALongWait() {
        send(Apis.JOIN_GROUP, new JoinGroupRequest());
        ByteBuf queued = send(Apis.LIST_OFFSETS, new ListOffsetsRequest());
        onLoop(pipeline::onClosed);

        tasks.runForMs(HeapCharge.SCARCE_MS_MAX - 1);
        assertThat(queued.refCnt()).isOne();
        tasks.runForMs(2);
        assertThat(queued.refCnt()).isZero();

        complete(0);
        assertThat(started).hasSize(1);
    }

    @Test
    void closedConnectionKeepsTheRequestsBehindAnAppend() {
        send(Apis.PRODUCE, produce(0));
        send(Apis.JOIN_GROUP, new JoinGroupRequest());
        send(Apis.PRODUCE, produce(0));
        onLoop(pipeline::onClosed);

        tasks.runForMs(3 * HeapCharge.SCARCE_MS_MAX - 1);
        complete(0);
        tasks.runForMs(2);
        complete(1);

        assertThat(started).hasSize(3);
    }

    /// Returns a request without a producer ID.
    private static ProduceRequest produce(int acks) {
        var topic = new TopicProduceData().partitionData(List.of(new PartitionProduceData()));
        return new ProduceRequest().acks((short) acks).topicData(List.of(topic));
    }

    private <Q extends Message> ByteBuf send(Api<Q, ?> api, Q request) {
        ByteBuf frame = Unpooled.buffer();
        var writer = new MessageWriter(frame);
        new RequestHeader()
                .requestApiKey(api.key().id())
                .requestApiVersion(VERSION)
                .write(writer, api.requestHeaderVersion(VERSION));
        request.write(writer, VERSION);
        onLoop(() -> pipeline.onFrame(frame, clock.nanoTime()));
        return frame;
    }

    private void complete(int index) {
        onLoop(started.get(index).reply()::sendNothing);
    }

    private void onLoop(Runnable task) {
        connection.loop().execute(task);
        tasks.runDue();
    }

    private RequestDispatcher dispatcher() {
        return new RequestDispatcher(
                Stream.<Api<?, ?>>of(Apis.PRODUCE, Apis.FETCH, Apis.LIST_OFFSETS, Apis.JOIN_GROUP)
                        .map(api -> new HoldingHandler<>(api, started))
                        .toList());
    }

    private record HoldingHandler<Q extends Message, R extends Message>(
            Api<Q, R> api, List<Started> started) implements RequestHandler<Q, R> {
        @Override
        public void handle(RequestContext context, Q request, Responder<R> reply) {
            started.add(new Started(context, reply));
        }
    }

    /// Returns an instance that does nothing, because the requests are small and have no responses.
    private static <T> T unused(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> null));
    }

    private static final class Slots implements PipelineObserver<PendingResponse> {
        @Override
        public PendingResponse newRequest(
                RequestPipeline<PendingResponse> pipeline,
                ByteBuf frame,
                long receivedNanos,
                long startedNanos) {
            return new PendingResponse(pipeline, frame, receivedNanos, startedNanos) {};
        }

        @Override
        public void onReceived(PendingResponse request) {}

        @Override
        public void onResponse(PendingResponse request, OutgoingResponse response) {}

        @Override
        public void onNoResponse(PendingResponse request) {}

        @Override
        public void onFlushed() {}

        @Override
        public void onClosing(CloseReason reason, String detail) {
            throw new AssertionError(detail);
        }

        @Override
        public void onWriteBug(Throwable bug) {
            throw new AssertionError(bug);
        }
    }
}
