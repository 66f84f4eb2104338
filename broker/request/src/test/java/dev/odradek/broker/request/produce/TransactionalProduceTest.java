package dev.odradek.broker.request.produce;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.ScriptedCoordinator;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests transactional produce requests on a real log, with a scripted transaction coordinator.
@SuppressWarnings("NullAway.Init") // initialized in open()
class TransactionalProduceTest {
    private static final long PRODUCER = 7;
    private static final int V1 = 9;
    private static final int V2 = 12;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final TestCluster cluster =
            new TestCluster()
                    .broker(BROKER, "PLAINTEXT")
                    .topic(TOPIC, TOPIC_ID)
                    .partition(TOPIC_ID, 0, BROKER, List.of(BROKER))
                    .partition(TOPIC_ID, 1, BROKER, List.of(BROKER));
    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final Partitions partitions = new Partitions();
    private TestLogs logs;
    private Partition led;
    private ProduceHandler produce;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        logs.producers.change(86_400_000, true);
        led = logs.led(0);
        partitions.add(led);
        partitions.add(logs.led(1));
        produce = handler(Map.of());
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private ProduceHandler handler(Map<String, String> settings) {
        var lookup = new HostedPartitions(BROKER, cluster.view(), partitions);
        return new ProduceHandler(
                lookup,
                new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true),
                new CurrentLeaders(cluster.view(), lookup),
                coordinator.verifier(cluster, tasks, clock, settings),
                null);
    }

    private static ByteBuf batch(long producerId, int epoch, int sequence) {
        ByteBuf target = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(target, Codec.NONE)
                        .producer(producerId, (short) epoch, sequence)
                        .transactional(true)) {
            builder.append(1_000, null, new byte[] {1});
            builder.finish();
        }
        return target;
    }

    private static ProduceRequest request(ByteBuf... batches) {
        var topic = new ProduceRequest.TopicProduceData().name(TOPIC);
        for (int i = 0; i < batches.length; i++) {
            topic.partitionData()
                    .add(
                            new ProduceRequest.PartitionProduceData()
                                    .index(i)
                                    .records(new BufferedRecords(batches[i])));
        }
        var request =
                new ProduceRequest().acks((short) -1).timeoutMs(1_000).transactionalId("payments");
        request.topicData().add(topic);
        return request;
    }

    private CapturingResponder<ProduceResponse> send(int version, int epoch, int sequence) {
        return connection.start(produce, version, request(batch(PRODUCER, epoch, sequence)));
    }

    private void respond(ErrorCode error) {
        coordinator.respond(error);
        tasks.runDue();
    }

    private static PartitionProduceResponse only(CapturingResponder<ProduceResponse> reply) {
        return reply.get().responses().getFirst().partitionResponses().getFirst();
    }

    private static ErrorCode error(CapturingResponder<ProduceResponse> reply) {
        return ErrorCode.of(only(reply).errorCode());
    }

    @Test
    void verifiesOnlyFirstWriteOfTransaction() {
        var first = send(V1, 0, 0);
        assertThat(first.end()).isEqualTo("waits");
        assertThat(led.log().logEndOffset()).isZero();

        var verification = coordinator.respond(ErrorCode.NONE);
        tasks.runDue();

        assertThat(verification.verifyOnly()).isTrue();
        assertThat(verification.transactionalId()).isEqualTo("payments");
        assertThat(verification.topics().getFirst().partitions()).containsExactly(0);
        assertThat(error(first)).isEqualTo(ErrorCode.NONE);
        assertThat(error(send(V1, 0, 1))).isEqualTo(ErrorCode.NONE);
        assertThat(coordinator.count()).isEqualTo(1);
        assertThat(led.log().lastStableOffset()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "9, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
        "11, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
        "12, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
        "9, INVALID_TXN_STATE, INVALID_TXN_STATE",
        "9, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "9, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
        "9, COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS",
        "9, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS",
        "12, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS",
        "12, UNKNOWN_SERVER_ERROR, NOT_ENOUGH_REPLICAS",
        "9, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS"
    })
    void doesNotAppendWhenCoordinatorRejects(
            int version, ErrorCode coordinatorError, ErrorCode clientError) {
        var reply = send(version, 0, 0);

        respond(coordinatorError);

        assertThat(error(reply)).isEqualTo(clientError);
        assertThat(led.log().logEndOffset()).isZero();
    }

    @Test
    void transactionV2AddsPartition() {
        var reply = send(V2, 0, 0);

        assertThat(coordinator.respond(ErrorCode.NONE).verifyOnly()).isFalse();
        tasks.runDue();

        assertThat(error(reply)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void retriesConcurrentTransactionsUntilTimeout() {
        var retried = send(V2, 0, 0);
        respond(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(retried.end()).isEqualTo("waits");
        tasks.runForMs(1);
        respond(ErrorCode.CONCURRENT_TRANSACTIONS);
        tasks.runForMs(2);
        respond(ErrorCode.NONE);
        assertThat(error(retried)).isEqualTo(ErrorCode.NONE);

        var late = send(V2, 1, 0);
        for (int i = 0; i < 5; i++) {
            respond(ErrorCode.CONCURRENT_TRANSACTIONS);
            tasks.runForMs(20);
        }
        respond(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(error(late)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    }

    /// KAFKA-14920: otherwise the first batch would be out of sequence permanently.
    @Test
    void preservesRequestOrderDuringVerification() {
        var first = send(V1, 0, 0);
        assertThat(first.isFrameReleased()).as("the next request may start").isFalse();

        respond(ErrorCode.NONE);
        assertThat(first.isFrameReleased()).isTrue();
        var second = send(V1, 0, 1);
        var third = send(V1, 0, 2);

        assertThat(List.of(first, second, third))
                .extracting(reply -> only(reply).baseOffset())
                .containsExactly(0L, 1L, 2L);
    }

    /// KAFKA-14920
    @Test
    void rejectsBatchThatFollowsRejectedFirstBatch() {
        var first = send(V1, 0, 0);
        var second = send(V1, 0, 1);
        respond(ErrorCode.NOT_COORDINATOR);
        assertThat(error(first)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        respond(ErrorCode.NONE);
        assertThat(error(second)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        var again = send(V1, 0, 0);
        respond(ErrorCode.NONE);

        assertThat(error(again)).isEqualTo(ErrorCode.NONE);
        assertThat(error(send(V1, 0, 1))).isEqualTo(ErrorCode.NONE);
    }

    /// KAFKA-14402: the batch would start a hanging transaction.
    @Test
    void rejectsAppendIfTransactionEndsDuringVerification() {
        var late = send(V1, 0, 0);
        var abort = new EndTxnMarker(false, 1);
        led.append(
                ControlRecords.markerBatch(PRODUCER, (short) 0, 1_000, abort),
                AppendOrigin.COORDINATOR,
                true);

        respond(ErrorCode.NONE);

        assertThat(error(late)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(led.log().lastStableOffset()).isEqualTo(led.log().logEndOffset());
    }

    @Test
    void rejectsFencedProducerWithoutVerification() {
        send(V1, 3, 0);
        respond(ErrorCode.NONE);

        assertThat(error(send(V1, 2, 0))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(coordinator.count()).isEqualTo(1);
    }

    @Test
    void verifiesAllPartitionsInOneRequest() {
        var reply =
                connection.start(
                        produce, V2, request(batch(PRODUCER, 0, 0), batch(PRODUCER, 0, 0)));

        var verification = coordinator.respond(ErrorCode.NONE);
        tasks.runDue();

        assertThat(verification.topics().getFirst().partitions()).containsExactly(0, 1);
        assertThat(reply.get().responses().getFirst().partitionResponses())
                .allMatch(partition -> partition.errorCode() == 0);
    }

    /// Runs every sequence of five steps: the producer adds the partition (a), writes (w), ends its
    /// transaction (e), or is fenced (f). The plain way asks the coordinator about each write.
    @Test
    void everyWriteEndsAsIfTheCoordinatorWereAsked() {
        for (int number = 0; number < 4 * 4 * 4 * 4; number++) {
            var steps = new StringBuilder("w");
            for (int shift = 0; shift < 8; shift += 2) {
                steps.insert(0, "awef".charAt(number >> shift & 3));
            }
            compareWithCoordinator(100 + number, steps.toString());
        }
    }

    private void compareWithCoordinator(long producerId, String steps) {
        boolean isAdded = false;
        boolean isFenced = false;
        int sequence = 0;
        for (char step : steps.toCharArray()) {
            if (step == 'a') {
                isAdded = !isFenced;
            } else if (step == 'w') {
                ErrorCode rejection =
                        isFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.INVALID_TXN_STATE;
                ErrorCode expected = isAdded ? ErrorCode.NONE : rejection;
                int verifications = coordinator.count();
                var reply = connection.start(produce, V1, request(batch(producerId, 0, sequence)));
                if (coordinator.count() > verifications) {
                    respond(expected);
                }
                assertThat(error(reply)).as(steps).isEqualTo(expected);
                sequence += isAdded ? 1 : 0;
            } else {
                isFenced |= step == 'f';
                if (isAdded) {
                    short epoch = (short) (isFenced ? 1 : 0);
                    var end = new EndTxnMarker(!isFenced, 1);
                    led.append(
                            ControlRecords.markerBatch(producerId, epoch, 1_000, end),
                            AppendOrigin.COORDINATOR,
                            true);
                }
                isAdded = false;
            }
        }
    }

    @Test
    void verificationCanBeDisabledForTransactionV1() {
        logs.producers.change(86_400_000, false);
        produce = handler(Map.of("transaction.partition.verification.enable", "false"));

        assertThat(error(send(V1, 0, 0))).isEqualTo(ErrorCode.NONE);
        assertThat(coordinator.count()).isZero();

        var added = send(V2, 1, 0);
        respond(ErrorCode.NONE);
        assertThat(error(added)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void requiresTransactionalIdAndSingleProducer() {
        ProduceRequest nameless = request(batch(PRODUCER, 0, 0)).transactionalId(null);
        ProduceRequest mixed = request(batch(PRODUCER, 0, 0), batch(8, 0, 0));

        assertThat(error(connection.start(produce, V1, nameless)))
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(error(connection.start(produce, V1, mixed)))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(coordinator.count()).isZero();
    }
}
