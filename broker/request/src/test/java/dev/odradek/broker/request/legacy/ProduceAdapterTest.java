package dev.odradek.broker.request.legacy;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.FrameProgress;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.ScriptedCoordinator;
import dev.odradek.broker.request.produce.ProduceHandler;
import dev.odradek.broker.security.acl.Action;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.Authorizer;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every test also checks that all buffers are released.
class ProduceAdapterTest {
    private static final int LED = 0;
    private static final int LEADERLESS = 1;
    private static final int OFFLINE = 2;
    private static final long HEAP_BYTES = 1 << 20;
    private static final long TICK_NANOS = 70_000_000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Partition led = logs.led(LED);
    private final Partition leaderless = logs.partition(LEADERLESS);
    private final Conversions conversions = new Conversions(tasks, "conversion", HEAP_BYTES);
    private final ByteBuf set = messages(1);
    private final List<PartitionProduceData> sent = new ArrayList<>();
    private final RequestHandler<ProduceRequest, ProduceResponse> adapter = adapt(newHandler());

    @AfterEach
    void checkReleased() {
        logs.close();
        assertThat(set.refCnt()).isOne();
        assertThat(conversions.heldBytes()).isZero();
        set.release();
        for (PartitionProduceData data : sent) {
            if (data.records() instanceof BufferedRecords(ByteBuf batch)) {
                assertThat(batch.refCnt()).isZero();
            }
        }
    }

    @Test
    void appendsAndCountsConvertedMessages() {
        assertThat(errors(start(1, LED))).containsExactly(ErrorCode.NONE);

        assertThat(led.log().logEndOffset()).isEqualTo(2);
        assertThat(count(Traffic.PRODUCE_CONVERSIONS)).isEqualTo(2);
        assertThat(count(Traffic.PRODUCE_REQUESTS)).isOne();
    }

    @Test
    void needsNoWorkerForPartitionsThatAreNotLed() {
        conversions.close();

        assertThat(errors(start(1, LEADERLESS, OFFLINE)))
                .containsExactly(
                        ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void errorStaysRetriableIfBrokerBecomesLeaderDuringConversion() {
        var response =
                startAndMeanwhile(
                        () ->
                                leaderless.apply(
                                        registration(BROKER, 1, List.of(BROKER), List.of(BROKER))),
                        1,
                        LEADERLESS,
                        LED);

        assertThat(errors(response))
                .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE);
    }

    @Test
    void leavesPartitionsBeyondMemoryLimitToRetry() {
        leaderless.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        while (set.readableBytes() < HEAP_BYTES / 8) {
            set.writeBytes(set.copy());
        }

        assertThat(errors(start(1, LED, LEADERLESS)))
                .containsExactly(ErrorCode.NONE, ErrorCode.REQUEST_TIMED_OUT);
        assertThat(errors(start(1, LEADERLESS))).containsExactly(ErrorCode.NONE);
    }

    @Test
    @SuppressWarnings("unchecked") // A guarded handler serves the same API.
    void needsNoWorkerForUnauthorizedClient() {
        var authorization =
                Authorization.custom(
                        _ -> new DenyAll(),
                        Map.of(),
                        new TestCluster().view()::image,
                        () -> false,
                        ForeignRegistry.NONE);
        var guarded =
                (RequestHandler<ProduceRequest, ProduceResponse>)
                        authorization.guard(List.of(newHandler())).getFirst();
        conversions.close();

        assertThat(errors(connection.start(adapt(guarded), 2, request(1, LED))))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void slowRequestLetsOthersConvertBetweenItsPartitions() {
        leaderless.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        List<Long> convertedBefore = new ArrayList<>();

        var response =
                startAndMeanwhile(
                        () ->
                                conversions.submit(() ->
                                        convertedBefore.add(count(Traffic.PRODUCE_CONVERSIONS))),
                        1,
                        LED,
                        LEADERLESS);

        assertThat(convertedBefore).containsExactly(2L);
        assertThat(errors(response)).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    }

    @Test
    void rejectsRepeatedPartition() {
        assertThat(errors(start(1, LED, LED)))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST);
    }

    @Test
    void countsRejections() {
        set.writeBytes(messages(0));
        assertThat(errors(start(1, LED))).containsExactly(ErrorCode.INVALID_RECORD);
        set.setByte(set.writerIndex() - 1, 1);
        assertThat(errors(start(1, LED))).containsExactly(ErrorCode.CORRUPT_MESSAGE);

        assertThat(count(Traffic.WRONG_MAGIC)).isOne();
        assertThat(count(Traffic.WRONG_CRC)).isOne();
        assertThat(count(Traffic.FAILED_PRODUCE_REQUESTS)).isOne();
        assertThat(count(Traffic.PRODUCE_REQUESTS)).isEqualTo(2);
    }

    @Test
    void releasesMemoryBeforeReplication() {
        led.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));

        var response = start(-1, LED);

        assertThat(response.end()).isEqualTo("waits");
        assertThat(response.isFrameReleased()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, -1})
    void appendsWhatArrivedBeforeADisconnect(int acks) {
        startAndMeanwhile(
                () -> connection.state().loop().execute(connection.state()::closed), acks, LED);

        assertThat(led.log().logEndOffset()).isEqualTo(2);
    }

    @Test
    void dropsRequestIfEventLoopHasStopped() {
        startAndMeanwhile(connection.state().loop()::close, 1, LED);

        assertThat(led.log().logEndOffset()).isZero();
    }

    @Test
    void closesConnectionIfWorkersHaveStopped() {
        conversions.close();

        assertThat(start(1, LED).end()).isEqualTo("closed");
    }

    @Test
    void chargesConversionToQuota() {
        var charge = new Charge();
        var context = new RequestContext((short) 2, 1, "old", 0, connection.state());

        context.loop().execute(() -> adapter.handle(context, request(1, LED), charge));
        tasks.runDue();

        assertThat(charge.workNanos).isEqualTo(TICK_NANOS);
    }

    /// Runs `event` while the request waits for a worker.
    private CapturingResponder<ProduceResponse> startAndMeanwhile(
            Runnable event, int acks, int... partitions) {
        conversions.hold(HEAP_BYTES);
        var response = start(acks, partitions);
        assertThat(response.isFrameReleased()).as("the next request may start").isFalse();
        event.run();
        tasks.runDue();
        conversions.release(HEAP_BYTES);
        tasks.runDue();
        return response;
    }

    private CapturingResponder<ProduceResponse> start(int acks, int... partitions) {
        return connection.start(adapter, 2, request(acks, partitions));
    }

    private ProduceRequest request(int acks, int... partitions) {
        var topic = new TopicProduceData().name(TOPIC);
        for (int index : partitions) {
            topic.partitionData()
                    .add(new PartitionProduceData().index(index).records(new BufferedRecords(set)));
        }
        sent.addAll(topic.partitionData());
        return new ProduceRequest()
                .acks((short) acks)
                .timeoutMs(1_000)
                .topicData(new ArrayList<>(List.of(topic)));
    }

    private static List<ErrorCode> errors(CapturingResponder<ProduceResponse> response) {
        return response.get().responses().getFirst().partitionResponses().stream()
                .map(partition -> ErrorCode.of(partition.errorCode()))
                .toList();
    }

    private long count(Traffic kind) {
        return logs.meters().traffic(kind).count();
    }

    private static ByteBuf messages(int magic) {
        var record = new SimpleRecord(new byte[3]);
        return Unpooled.buffer()
                .writeBytes(
                        MemoryRecords.withRecords((byte) magic, Compression.NONE, record, record)
                                .buffer());
    }

    private RequestHandler<ProduceRequest, ProduceResponse> adapt(
            RequestHandler<ProduceRequest, ProduceResponse> current) {
        return ProduceAdapter.around(current, lookup(), conversions, new TickingClock());
    }

    private PartitionLookup lookup() {
        return (_, _, index, _) ->
                index == OFFLINE
                        ? new PartitionLookup.NotHosted(ErrorCode.KAFKA_STORAGE_ERROR)
                        : new PartitionLookup.Found(index == LED ? led : leaderless);
    }

    private ProduceHandler newHandler() {
        PartitionLookup lookup = lookup();
        var cluster = new TestCluster();
        return new ProduceHandler(
                lookup,
                new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true),
                new CurrentLeaders(cluster.view(), lookup),
                new ScriptedCoordinator().verifier(cluster, tasks, new SimClock(), Map.of()),
                null);
    }

    private static final class TickingClock implements Clock {
        private long ticks;

        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return TICK_NANOS * ticks++;
        }
    }

    private static final class Charge implements Responder<ProduceResponse>, FrameProgress {
        long workNanos;

        @Override
        public FrameProgress frameProgress() {
            return this;
        }

        @Override
        public void recordWork(long nanos) {
            workNanos += nanos;
        }

        @Override
        public void send(ProduceResponse response) {}

        @Override
        public void sendNothing() {}

        @Override
        public void closeConnection(String reason) {}
    }

    private static final class DenyAll implements Authorizer {
        @Override
        public boolean allows(Client client, Action action) {
            return false;
        }

        @Override
        public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
            return false;
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }
}
