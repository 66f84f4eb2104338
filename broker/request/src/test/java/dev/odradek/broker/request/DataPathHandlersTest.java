package dev.odradek.broker.request;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.coordinator.cluster.TopicAutoCreation;
import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.cluster.DescribeTopicPartitionsHandler;
import dev.odradek.broker.request.cluster.MetadataHandler;
import dev.odradek.broker.request.log.ListOffsetsHandler;
import dev.odradek.broker.request.produce.ProduceHandler;
import dev.odradek.broker.request.produce.TransactionVerifier;
import dev.odradek.log.LogConfig;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeTopicPartitionsRequest;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the data path handlers on real logs. This broker leads partition 0 and follows partition
/// 1. Partition 2 is hosted only by broker 2.
@SuppressWarnings("NullAway.Init") // initialized in open()
class DataPathHandlersTest {
    private static final short ALL = -1;
    private static final Uuid OTHER_ID = new Uuid(3, 4);

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final TestCluster cluster =
            new TestCluster()
                    .broker(1, "PLAINTEXT")
                    .broker(2, "PLAINTEXT")
                    .topic(TOPIC, TOPIC_ID)
                    .partition(TOPIC_ID, 0, 1, List.of(1))
                    .partition(TOPIC_ID, 1, 2, List.of(1, 2))
                    .partition(TOPIC_ID, 2, 2, List.of(2))
                    .topic("stock", OTHER_ID)
                    .partition(OTHER_ID, 0, 7, List.of(7));
    private final TransactionVerifier verifier =
            new ScriptedCoordinator().verifier(new TestCluster(), tasks, new SimClock(), Map.of());
    private final List<String> created = new ArrayList<>();
    private final TopicAutoCreation creation =
            new TopicAutoCreation() {
                @Override
                public ErrorCode errorFor(String topic) {
                    return topic.contains("/")
                            ? ErrorCode.INVALID_TOPIC_EXCEPTION
                            : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
                }

                @Override
                public void create(RequestContext cause, Set<String> topics) {
                    created.addAll(topics);
                }
            };
    private final Partitions partitions = new Partitions();
    private TestLogs logs;
    private Partition led;
    private Partition followed;
    private HostedPartitions directory;
    private ProduceHandler produce;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, new RealDisk(), tasks);
        led = logs.led(0);
        partitions.add(led);
        followed = logs.partition(1);
        followed.apply(registration(2, 3, List.of(1, 2), List.of(2)));
        partitions.add(followed);
        directory = new HostedPartitions(BROKER, cluster.view(), partitions);
        produce =
                new ProduceHandler(
                        directory,
                        new BatchAppender(
                                logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true),
                        new CurrentLeaders(cluster.view(), directory),
                        verifier,
                        null);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private <Q extends Message, R extends Message> CapturingResponder<R> start(
            RequestHandler<Q, R> handler, int version, Q request) {
        return connection.start(handler, version, request);
    }

    private <Q extends Message, R extends Message> R call(
            RequestHandler<Q, R> handler, int version, Q request) {
        return connection.call(handler, version, request);
    }

    private static ProduceRequest request(
            int acks, String topic, int index, @Nullable ByteBuf batch) {
        var data = new ProduceRequest.PartitionProduceData().index(index);
        data.records(batch == null ? null : new BufferedRecords(batch));
        var topicData = new ProduceRequest.TopicProduceData().name(topic);
        topicData.partitionData().add(data);
        var request = new ProduceRequest().acks((short) acks).timeoutMs(1_000);
        request.topicData().add(topicData);
        return request;
    }

    private static PartitionProduceResponse only(ProduceResponse response) {
        return response.responses().getFirst().partitionResponses().getFirst();
    }

    private ErrorCode produced(int acks, String topic, int index, @Nullable ByteBuf batch) {
        return ErrorCode.of(only(call(produce, 9, request(acks, topic, index, batch))).errorCode());
    }

    @Test
    void acknowledgesProduceWithBaseOffset() {
        call(produce, 9, request(1, TOPIC, 0, batch("a", "b")));
        var second = only(call(produce, 9, request(ALL, TOPIC, 0, batch("c"))));

        assertThat(second.errorCode()).isZero();
        assertThat(second.baseOffset()).isEqualTo(2);
        assertThat(second.logAppendTimeMs()).isEqualTo(-1);
        assertThat(second.logStartOffset()).isZero();
    }

    @Test
    void rejectedSequenceHasLogStartOffset() {
        call(produce, 9, request(ALL, TOPIC, 0, batch(5, 0, "a")));

        var gap = only(call(produce, 9, request(ALL, TOPIC, 0, batch(5, 2, "c"))));

        assertThat(gap.errorCode()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
        assertThat(gap.logStartOffset()).isZero();
    }

    @Test
    void retryReturnsOriginalOffset() {
        call(produce, 9, request(ALL, TOPIC, 0, batch(5, 0, "a")));
        call(produce, 9, request(ALL, TOPIC, 0, batch(5, 1, "b")));

        var again = only(call(produce, 9, request(ALL, TOPIC, 0, batch(5, 0, "a"))));

        assertThat(again.errorCode()).isZero();
        assertThat(again.baseOffset()).isZero();
        assertThat(led.log().logEndOffset()).isEqualTo(2);
    }

    /// The log would accept sequence 1 from an unknown producer, and then reject sequence 0
    /// permanently.
    @Test
    void rejectsLaterBatchesUntilRejectedBatchIsRetried() {
        assertThat(produced(ALL, TOPIC, 1, batch(5, 0, "a")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        followed.apply(registration(BROKER, 4, List.of(BROKER), List.of(BROKER)));

        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(produced(ALL, TOPIC, 1, batch(6, 3, "of another producer")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(produced(ALL, TOPIC, 1, batch(5, 0, "a"))).isEqualTo(ErrorCode.NONE);
        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejectsLaterBatchesUntilTruncatedBatchIsRetried() {
        List<Integer> both = List.of(BROKER, 2);
        followed.apply(registration(BROKER, 4, both, both));
        start(produce, 9, request(ALL, TOPIC, 1, batch(5, 0, "a")));
        tasks.runDue();
        assertThat(followed.log().logEndOffset()).isEqualTo(1);
        followed.apply(registration(2, 5, both, List.of(2)));
        tasks.runDue();
        followed.log().truncateTo(0);
        followed.apply(registration(BROKER, 6, both, List.of(BROKER)));

        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(produced(ALL, TOPIC, 1, batch(5, 0, "a"))).isEqualTo(ErrorCode.NONE);
        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b"))).isEqualTo(ErrorCode.NONE);
    }

    /// Requests that were received before the client disconnected are still processed.
    @Test
    void rejectsLaterBatchAfterConnectionCloses() {
        assertThat(produced(ALL, TOPIC, 1, batch(5, 0, "a")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        connection.state().loop().execute(connection.state()::closed);
        tasks.runDue();
        followed.apply(registration(BROKER, 4, List.of(BROKER), List.of(BROKER)));

        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(followed.log().logEndOffset()).isZero();
    }

    @Test
    void tracksBatchThatIsRejectedAfterConnectionCloses() {
        connection.state().loop().execute(connection.state()::closed);
        tasks.runDue();
        assertThat(produced(ALL, TOPIC, 1, batch(5, 0, "a")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        followed.apply(registration(BROKER, 4, List.of(BROKER), List.of(BROKER)));

        assertThat(produced(ALL, TOPIC, 1, batch(5, 1, "b")))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(followed.log().logEndOffset()).isZero();
    }

    @Test
    void mapsInvalidInputToKafkaErrorCodes() {
        assertThat(produced(2, TOPIC, 0, batch("a"))).isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
        assertThat(produced(ALL, TOPIC, 0, null)).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(produced(ALL, TOPIC, 0, Unpooled.EMPTY_BUFFER))
                .isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(produced(ALL, TOPIC, 0, batch("a").setByte(30, 77)))
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(produced(ALL, "none", 0, batch("a")))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produced(ALL, TOPIC, 9, batch("a")))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produced(ALL, TOPIC, 0, batch(5, 0, "a"))).isEqualTo(ErrorCode.NONE);
        assertThat(produced(ALL, TOPIC, 0, batch(5, 9, "a")))
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void rejectsBothEntriesOfDuplicatePartition() {
        var request = request(ALL, TOPIC, 0, batch("a"));
        request.topicData().add(request(ALL, TOPIC, 0, batch("b")).topicData().getFirst());

        ProduceResponse response = call(produce, 9, request);

        assertThat(response.responses())
                .extracting(t -> t.partitionResponses().getFirst().errorCode())
                .containsOnly(ErrorCode.INVALID_REQUEST.code());
        assertThat(led.log().logEndOffset()).isZero();
    }

    @Test
    void acksZeroSendsNoResponseAndClosesConnectionOnError() {
        assertThat(start(produce, 9, request(0, TOPIC, 0, batch("a"))).end()).isEqualTo("none");
        assertThat(start(produce, 9, request(0, TOPIC, 2, batch("a"))).end()).isEqualTo("closed");
    }

    @Test
    void returnsLeaderHintOnlyToNewClients() {
        var old = call(produce, 9, request(ALL, TOPIC, 1, batch("a")));
        var hosted = call(produce, 10, request(ALL, TOPIC, 1, batch("a")));
        var elsewhere = call(produce, 12, request(ALL, TOPIC, 2, batch("a")));

        assertThat(only(old).errorCode()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(only(old).currentLeader().leaderId()).isEqualTo(-1);
        assertThat(old.nodeEndpoints()).isEmpty();
        for (ProduceResponse hinted : List.of(hosted, elsewhere)) {
            assertThat(only(hinted).currentLeader().leaderId()).isEqualTo(2);
            assertThat(only(hinted).currentLeader().leaderEpoch()).isEqualTo(3);
            assertThat(hinted.nodeEndpoints().getFirst().host()).isEqualTo("host2");
        }
    }

    @Test
    void acksAllWaitsForIsrUntilTimeout() {
        led.apply(registration(BROKER, 1, List.of(1, 2), List.of(1, 2)));
        var first = start(produce, 9, request(ALL, TOPIC, 0, batch("a")));
        assertThat(first.end()).isEqualTo("waits");

        tasks.runForMs(1_000);
        assertThat(only(first.get()).errorCode()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());

        var second = start(produce, 9, request(ALL, TOPIC, 0, batch("b")));
        led.apply(registration(BROKER, 1, List.of(1, 2), List.of(1)));
        tasks.runDue();
        assertThat(only(second.get()).errorCode()).isZero();
        assertThat(only(second.get()).baseOffset()).isEqualTo(1);

        tasks.runForMs(5_000);
        led.apply(registration(BROKER, 2, List.of(1, 2), List.of(1, 2)));
        var third = start(produce, 9, request(ALL, TOPIC, 0, batch("c")));
        connection.state().loop().execute(connection.state()::closed);
        tasks.runDue();
        assertThat(third.end()).as("after the connection closed").isEqualTo("answered");
    }

    private ListOffsetsPartitionResponse listed(int version, int index, long timestamp, int epoch) {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(TOPIC);
        topic.partitions()
                .add(
                        new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(index)
                                .timestamp(timestamp)
                                .currentLeaderEpoch(epoch));
        var request = new ListOffsetsRequest().replicaId(-1);
        request.topics().add(topic);
        return call(new ListOffsetsHandler(directory), version, request)
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    @Test
    void offsetsAreListed() {
        call(produce, 9, request(ALL, TOPIC, 0, batch("a", "b")));

        assertThat(listed(9, 0, -1, -1).offset()).isEqualTo(2);
        assertThat(listed(9, 0, -2, -1).offset()).isZero();
        assertThat(listed(9, 0, -3, -1).timestamp()).isEqualTo(1_000);
        assertThat(listed(9, 0, 1_000, -1).offset()).isZero();
        assertThat(listed(9, 0, 1_001, -1).offset()).isEqualTo(-1);
        assertThat(listed(6, 0, -3, -1).errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(listed(9, 0, -99, -1).errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(listed(9, 0, -1, 999).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH.code());
        assertThat(listed(9, 1, -1, -1).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void newLeaderReturnsOffsetNotAvailableUntilHighWatermarkCatchesUp() {
        led.apply(registration(BROKER, 1, List.of(1, 2), List.of(1, 2)));
        start(produce, 9, request(1, TOPIC, 0, batch("a")));
        led.apply(registration(BROKER, 2, List.of(1, 2), List.of(1, 2)));

        assertThat(listed(9, 0, -1, -1).errorCode())
                .isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE.code());
        assertThat(listed(4, 0, -1, -1).errorCode())
                .isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
        assertThat(listed(9, 0, -2, -1).errorCode()).isZero();
    }

    private MetadataResponse metadata(int version, @Nullable List<MetadataRequestTopic> topics) {
        return call(
                new MetadataHandler(cluster.view(), "cluster", creation, () -> false),
                version,
                new MetadataRequest().topics(topics).allowAutoTopicCreation(true));
    }

    @Test
    void metadataResolvesTopicsByNameOrIdWithoutDuplicates() {
        var byName = new MetadataRequestTopic().name(TOPIC);
        var all = metadata(9, null);
        assertThat(all.topics()).hasSize(2);
        assertThat(metadata(0, List.of()).topics()).hasSize(2);
        assertThat(metadata(1, List.of()).topics()).isEmpty();
        assertThat(metadata(9, List.of(byName, byName)).topics()).hasSize(1);
        assertThat(
                        metadata(
                                        12,
                                        List.of(
                                                new MetadataRequestTopic()
                                                        .name(null)
                                                        .topicId(TOPIC_ID)))
                                .topics()
                                .getFirst()
                                .name())
                .isEqualTo(TOPIC);
        var tooEarly = metadata(10, List.of(new MetadataRequestTopic().name("").topicId(TOPIC_ID)));
        assertThat(tooEarly.topics().getFirst().errorCode())
                .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    @Test
    void metadataReportsItsSizeBeforeItIsBuilt() {
        var id = new Uuid(7, 7);
        cluster.topic("wide", id);
        for (int partition = 0; partition < 1_500; partition++) {
            cluster.partition(id, partition, 1, List.of(1));
        }

        assertThat(entries(List.of(new MetadataRequestTopic().name(TOPIC)))).isLessThan(10);
        assertThat(entries(List.of(new MetadataRequestTopic().name("wide")))).isEqualTo(1_500);
        assertThat(entries(List.of(new MetadataRequestTopic().topicId(id)))).isEqualTo(1_500);
        assertThat(entries(null)).isBetween(1_500L, 1_510L);
    }

    private long entries(@Nullable List<MetadataRequestTopic> topics) {
        var reported = new AtomicLong(-1);
        Responder<MetadataResponse> reply =
                new Responder<>() {
                    @Override
                    public void build(long entries, Runnable work) {
                        reported.set(entries);
                    }

                    @Override
                    public void send(MetadataResponse response) {}

                    @Override
                    public void sendNothing() {}

                    @Override
                    public void closeConnection(String reason) {}
                };
        new MetadataHandler(cluster.view(), "cluster", creation, () -> false)
                .handle(
                        new RequestContext((short) 12, 1, "", 0, connection.state()),
                        new MetadataRequest().topics(topics),
                        reply);
        return reported.get();
    }

    @Test
    void metadataReportsNoLeaderIfBrokerIsUnknown() {
        var partition =
                metadata(9, List.of(new MetadataRequestTopic().name("stock")))
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst();

        assertThat(partition.errorCode()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
        assertThat(partition.leaderId()).isEqualTo(-1);
        assertThat(partition.leaderEpoch()).isEqualTo(3);
    }

    @Test
    void metadata0OmitsReplicasOnBrokersThatItDoesNotList() {
        var id = new Uuid(7, 7);
        cluster.broker(3, "PLAINTEXT").fence(3).broker(4, "OTHER").topic("spread", id);
        cluster.partition(id, 0, 1, List.of(3, 1, 4, 5, 2));
        cluster.partition(id, 1, 4, List.of(4, 2));
        cluster.partition(id, 2, 1, List.of(1, 2));
        var topics = List.of(new MetadataRequestTopic().name("spread"));

        assertThat(metadata(0, topics).topics().getFirst().partitions())
                .extracting(each ->
                        "%s %d %s %s"
                                .formatted(
                                        ErrorCode.of(each.errorCode()),
                                        each.leaderId(),
                                        each.replicaNodes(),
                                        each.isrNodes()))
                .containsExactly(
                        "REPLICA_NOT_AVAILABLE 1 [1, 2] [1, 2]",
                        "LEADER_NOT_AVAILABLE -1 [2] [2]",
                        "NONE 1 [1, 2] [1, 2]");
        for (int version : List.of(1, 5)) {
            var later = metadata(version, topics).topics().getFirst().partitions().getFirst();
            assertThat(later.errorCode()).isZero();
            assertThat(later.replicaNodes()).containsExactly(3, 1, 4, 5, 2);
        }
        assertThat(
                        metadata(5, topics)
                                .topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .offlineReplicas())
                .containsExactly(3, 4, 5);
    }

    @Test
    void autoCreatesUnknownTopicsWithValidNames() {
        var response =
                metadata(
                        9,
                        List.of(
                                new MetadataRequestTopic().name("new"),
                                new MetadataRequestTopic().name("../etc")));

        assertThat(response.topics())
                .extracting(topic -> ErrorCode.of(topic.errorCode()))
                .containsExactly(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(created).containsExactly("new");
    }

    private DescribeTopicPartitionsResponse page(
            int limit, @Nullable String cursorTopic, int cursorPartition, String... topics) {
        var request = new DescribeTopicPartitionsRequest().responsePartitionLimit(limit);
        if (cursorTopic != null) {
            request.cursor(
                    new DescribeTopicPartitionsRequest.Cursor()
                            .topicName(cursorTopic)
                            .partitionIndex(cursorPartition));
        }
        for (String topic : topics) {
            request.topics().add(new DescribeTopicPartitionsRequest.TopicRequest().name(topic));
        }
        return call(new DescribeTopicPartitionsHandler(cluster.view(), creation, 100), 0, request);
    }

    @Test
    void paginatesPartitions() {
        var first = page(2, null, 0);
        assertThat(first.topics().getFirst().partitions()).hasSize(2);
        assertThat(first.nextCursor()).isNotNull();

        var second = page(1, TOPIC, 2);
        assertThat(second.topics()).hasSize(1);
        assertThat(second.topics().getFirst().partitions().getFirst().partitionIndex())
                .isEqualTo(2);
        var cursor = second.nextCursor();
        assertThat(cursor == null ? "" : cursor.topicName()).isEqualTo("stock");
        assertThat(page(9, "stock", 0).nextCursor()).isNull();
    }

    @Test
    void describesPartitionWithoutLeaderWithoutError() {
        var id = new Uuid(7, 7);
        cluster.broker(3, "PLAINTEXT")
                .fence(3)
                .topic("offline", id)
                .partition(id, 0, 3, List.of(3));

        var partition = page(9, null, 0, "offline").topics().getFirst().partitions().getFirst();

        assertThat(partition.errorCode()).isZero();
        assertThat(partition.leaderId()).isEqualTo(-1);
    }

    @Test
    void rejectsInvalidCursor() {
        assertThat(page(9, "stock", 0, TOPIC).topics().getFirst().errorCode())
                .isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(page(9, TOPIC, -1, TOPIC).topics().getFirst().errorCode())
                .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    @Test
    void rejectsProduceToInternalTopic() {
        var id = new Uuid(8, 8);
        cluster.topic("__consumer_offsets", id).partition(id, 0, 1, List.of(1));
        var partitions = new Partitions();
        Partition internal =
                new Partition(
                        StandaloneBroker.context(BROKER, logs.clock()),
                        logs.logs.create(
                                new dev.odradek.wire.TopicPartition("__consumer_offsets", 0),
                                id,
                                LogConfig.defaults()));
        internal.apply(registration(BROKER, 0, List.of(1), List.of(1)));
        partitions.add(internal);
        var here = new HostedPartitions(BROKER, cluster.view(), partitions);
        var handler =
                new ProduceHandler(
                        here,
                        new BatchAppender(
                                logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true),
                        new CurrentLeaders(cluster.view(), here),
                        verifier,
                        null);

        var response = only(call(handler, 9, request(ALL, "__consumer_offsets", 0, batch("a"))));

        assertThat(response.errorCode()).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION.code());
        assertThat(internal.log().logEndOffset()).isZero();
    }

    /// The Java producer would lose or duplicate records on UNKNOWN_SERVER_ERROR.
    @Test
    void failedProduceReturnsRequestTimedOut() {
        var failure = produce.failure(request(ALL, TOPIC, 0, batch("a")), (short) 9);

        assertThat(only(Objects.requireNonNull(failure)).errorCode())
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
        assertThat(produce.failure(request(0, TOPIC, 0, batch("a")), (short) 9)).isNull();
    }

    @Test
    void secondBatchDoesNotOvertakeFirstThatArrivedBeforeThePartitionWasCreated() {
        assertThat(produced(ALL, TOPIC, 3, batch(5, 0, "a")))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        cluster.partition(TOPIC_ID, 3, 1, List.of(1));
        partitions.add(logs.led(3));

        assertThat(produced(ALL, TOPIC, 3, batch(5, 1, "b")))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(produced(ALL, TOPIC, 3, batch(5, 0, "a"))).isEqualTo(ErrorCode.NONE);
        assertThat(produced(ALL, TOPIC, 3, batch(5, 1, "b"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void respondsToCopyWriteAndProbeOnlyWhenCommitted() {
        var mirror = TopicMirror.copying("old", Uuid.ZERO, -1, 7, 4);
        followed.applyMirror(mirror, 4);
        followed.apply(registration(BROKER, 4, List.of(BROKER, 2), List.of(BROKER, 2)));
        followed.onFollowerFetch(new FollowerFetch(2, -1, 4, 0, 0, 0));
        ProduceRequest copy = request(CopyWrite.ACKS, TOPIC, 1, batch("a")).timeoutMs(0);
        copy.topicData()
                .getFirst()
                .partitionData()
                .getFirst()
                .unknownTaggedFields(new CopyWrite(4, 0).fields());
        ProduceRequest probe = request(CopyWrite.ACKS, TOPIC, 1, null).timeoutMs(0);

        assertThat(only(call(produce, 9, copy)).errorCode())
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
        followed.applyMirror(mirror.closing(), 4);
        assertThat(only(call(produce, 9, probe)).errorCode())
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());

        followed.onFollowerFetch(new FollowerFetch(2, -1, 4, 1, 0, 1));
        var closed = only(call(produce, 9, probe));
        assertThat(closed.errorCode()).isEqualTo(CopyWrite.CLOSED.code());
        assertThat(CopyWrite.find(closed.unknownTaggedFields())).isEqualTo(new CopyWrite(4, 1));
    }

    @Test
    void rejectsAcksOfCopyWriteFromProducer() {
        assertThat(produced(CopyWrite.ACKS, TOPIC, 0, batch("a")))
                .isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
    }
}
