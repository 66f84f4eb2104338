package dev.odradek.broker.request.produce;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.ScriptedCoordinator;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests when a Produce request completes, if its append or its commit happens on another thread.
class ProduceCompletionTest {
    private static final short VERSION = 12;
    private static final int FOLLOWER = 2;

    private final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    private final SimTasks tasks = new SimTasks(clock, random);
    private final ConnectionState connection =
            new TestConnection(tasks, ListenerRole.BROKER).state();
    @AutoClose private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Partition partition = logs.led(0);
    private final ProduceHandler produce = handler();

    /// The next request of the connection starts as soon as the handler allows it. The model is a
    /// log that has each batch by then, in the order of the requests.
    @Test
    void batchIsInTheLogBeforeTheNextRequestMayStart() {
        ByteBuf forWorker = incompressible(PartitionAppend.COSTLY_COMPRESSED_BYTES);
        for (long offset = 0; offset < 30; offset++) {
            int acks = random.nextInt(-1, 2);
            var reply = start(acks, random.nextBoolean() ? forWorker.copy() : batch("a"));

            assertThat(tasks.runUntil(reply::isFrameReleased, 0)).isTrue();

            assertThat(partition.log().logEndOffset()).isEqualTo(offset + 1);
            if (acks != 0) {
                assertThat(only(reply).baseOffset()).isEqualTo(offset);
            }
        }
    }

    @Test
    void fullEventLoopDoesNotLoseACommit() {
        List<Integer> replicas = List.of(BROKER, FOLLOWER);
        partition.apply(registration(BROKER, 1, replicas, replicas));
        var reply = start(-1, batch("a"));
        tasks.runDue();
        fillEventLoop();

        partition.onFollowerFetch(new FollowerFetch(FOLLOWER, -1, 1, 1, 0, 1));
        tasks.runDue();

        assertThat(only(reply).errorCode()).isEqualTo(ErrorCode.NONE.code());
    }

    private void fillEventLoop() {
        boolean hasRoom = true;
        while (hasRoom) {
            hasRoom = connection.loop().offer(() -> {});
        }
    }

    private CapturingResponder<ProduceResponse> start(int acks, ByteBuf batch) {
        var data = new ProduceRequest.PartitionProduceData().records(new BufferedRecords(batch));
        var topic = new ProduceRequest.TopicProduceData().name(TOPIC).partitionData(List.of(data));
        var request =
                new ProduceRequest().acks((short) acks).timeoutMs(1_000).topicData(List.of(topic));
        var reply = new CapturingResponder<ProduceResponse>();
        var context = new RequestContext(VERSION, 1, "client", 0, connection);
        connection.loop().execute(() -> produce.handle(context, request, reply));
        return reply;
    }

    private static PartitionProduceResponse only(CapturingResponder<ProduceResponse> reply) {
        return reply.get().responses().getFirst().partitionResponses().getFirst();
    }

    private ByteBuf incompressible(int valueBytes) {
        var value = new byte[valueBytes];
        random.nextBytes(value);
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.GZIP))) {
            builder.append(1_000, null, value);
            builder.finish();
        }
        return target;
    }

    private ProduceHandler handler() {
        TestCluster cluster =
                new TestCluster()
                        .broker(BROKER, "PLAINTEXT")
                        .topic(TOPIC, TOPIC_ID)
                        .partition(TOPIC_ID, 0, BROKER, List.of(BROKER));
        var partitions = new Partitions();
        partitions.add(partition);
        var lookup = new HostedPartitions(BROKER, cluster.view(), partitions);
        return new ProduceHandler(
                lookup,
                new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true),
                new CurrentLeaders(cluster.view(), lookup),
                new ScriptedCoordinator().verifier(cluster, tasks, clock, Map.of()),
                null);
    }
}
