package dev.odradek.broker.simulation.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which requests an isolated leader serves, on three nodes that are brokers and controllers.
class IsolatedLeaderTest extends SettingsFixture {
    private static final String SINGLE = "single";
    private static final long DETECTION_MS = 6_600;

    private int leader;

    @ParameterizedTest
    @ValueSource(shorts = {0, 1, -1})
    void closesProduceBeforeTheAppend(short acks) {
        startCluster("");
        isolate();

        assertThat(closes(Apis.PRODUCE, 12, produceTo(TOPIC).acks(acks))).isTrue();
        assertThat(log(leader, TOPIC).logEndOffset()).isZero();
    }

    @Test
    void acceptsRecordsIfTurnedOff() {
        startCluster("odradek.isolated.leader.disconnects=false");
        isolate();

        assertThat(closes(Apis.PRODUCE, 12, produceTo(TOPIC).acks((short) 1))).isFalse();
        assertThat(log(leader, TOPIC).logEndOffset()).isOne();
    }

    /// A request behind the rejected one must not overtake its retry.
    @Test
    void appendsNothingElseFromTheConnection() {
        startCluster("");
        isolate();
        ProduceRequest mixed =
                produceTo(SINGLE)
                        .topicData(
                                List.of(
                                        produceTo(SINGLE).topicData().getFirst(),
                                        produceTo(TOPIC).topicData().getFirst()));
        RawConnection connection = connect(leader);

        connection.send(Apis.PRODUCE, (short) 12, mixed, _ -> {});
        connection.send(Apis.PRODUCE, (short) 12, produceTo(SINGLE), _ -> {});

        await(connection::isLost);
        assertThat(log(leader, SINGLE).logEndOffset()).isZero();
    }

    @Test
    void servesCommittedRecordsAndSingleReplicas() {
        startCluster("");
        write(1, 10);
        isolate();

        assertThat(closes(Apis.FETCH, 12, waitingFetch(TOPIC, 0))).isFalse();
        assertThat(closes(Apis.FETCH, 12, waitingFetch(TOPIC, 1))).isTrue();
        assertThat(closes(Apis.FETCH, 12, waitingFetch(TOPIC, 5))).as("out of range").isFalse();
        assertThat(closes(Apis.FETCH, 12, waitingFetch(SINGLE, 0))).isFalse();
        assertThat(closes(Apis.PRODUCE, 12, produceTo(SINGLE))).isFalse();
    }

    @Test
    void closesIncrementalFetchThatNamesNoPartition() {
        startCluster("");
        int session =
                call(leader, Apis.FETCH, 12, waitingFetch(TOPIC, 0).sessionEpoch(0)).sessionId();
        isolate();
        FetchRequest incremental =
                waitingFetch(TOPIC, 0).topics(List.of()).sessionId(session).sessionEpoch(1);

        assertThat(closes(Apis.FETCH, 12, incremental)).isTrue();
        assertError(
                call(leader, Apis.FETCH, 12, incremental.sessionEpoch(2)).errorCode(),
                ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void closesEmptyShareFetch() {
        startCluster("");
        coordinator(CoordinatorType.SHARE);
        isolate();
        var topic =
                new ShareFetchRequest.FetchTopic()
                        .topicId(topicId())
                        .partitions(List.of(new ShareFetchRequest.FetchPartition()));
        var request =
                new ShareFetchRequest()
                        .groupId(GROUP)
                        .memberId("member")
                        .maxWaitMs(100)
                        .minBytes(1)
                        .maxBytes(1_000)
                        .maxRecords(10)
                        .batchSize(10)
                        .topics(List.of(topic));

        assertThat(closes(Apis.SHARE_FETCH, 2, request)).isTrue();
    }

    @Test
    void closesHeartbeatOfSettledMember() {
        startCluster("group.consumer.session.timeout.ms=60000");
        var heartbeat = new ConsumerGroupHeartbeatRequest().groupId(GROUP).memberId("member");
        var join =
                new ConsumerGroupHeartbeatRequest()
                        .groupId(GROUP)
                        .memberId("member")
                        .rebalanceTimeoutMs(60_000)
                        .subscribedTopicNames(List.of("absent"))
                        .topicPartitions(List.of());
        heartbeat.memberEpoch(call(leader, Apis.CONSUMER_GROUP_HEARTBEAT, join).memberEpoch());
        for (int i = 0; i < 3; i++) {
            run(1_000);
            var response = call(leader, Apis.CONSUMER_GROUP_HEARTBEAT, heartbeat);
            assertError(response.errorCode(), ErrorCode.NONE);
            heartbeat.memberEpoch(response.memberEpoch());
        }
        isolate();

        assertThat(closes(Apis.CONSUMER_GROUP_HEARTBEAT, 1, heartbeat)).isTrue();
    }

    @Test
    void closesJoinThatWaitsForTheRebalance() {
        startCluster("group.initial.rebalance.delay.ms=60000");
        var protocol = new JoinGroupRequest.JoinGroupRequestProtocol().name("range");
        var join =
                new JoinGroupRequest()
                        .groupId(GROUP)
                        .protocolType("test")
                        .sessionTimeoutMs(60_000)
                        .rebalanceTimeoutMs(60_000)
                        .protocols(List.of(protocol));

        assertClosedWhileWaiting(Apis.JOIN_GROUP, 3, join);
    }

    @Test
    void closesProduceThatWaitsForTheTransactionCoordinator() {
        startCluster("");
        InitProducerIdResponse producer = initProducer(60_000);
        leader = coordinator(CoordinatorType.TRANSACTION) % 3 + 1;
        createReplicated("other");
        ProduceRequest request = transactional(producer.producerId(), producer.producerEpoch());
        request.topicData().getFirst().name("other");

        assertClosedWhileWaiting(Apis.PRODUCE, 12, request);
    }

    @Test
    void withholdsMetadataAtFirstAndBrieflyEachMinute() {
        startCluster("");
        cutLinks();
        await(() -> node(leader).partitions().stream().anyMatch(Partition::isInDoubt));
        BooleanSupplier isWithheld = () -> closes(Apis.METADATA, 12, new MetadataRequest());

        assertAbout(msUntil(() -> !isWithheld.getAsBoolean()), 15_000);
        assertAbout(msUntil(isWithheld), 45_000);
        assertAbout(msUntil(() -> !isWithheld.getAsBoolean()), 5_000);
    }

    @Test
    void reportsProblemToTheConsole() {
        startCluster("");
        isolate();

        var response = call(leader, Apis.DESCRIBE_LOG_DIRS, NodeReportTag.probe());

        assertThat(requireNonNull(NodeReportTag.read(response.unknownTaggedFields())).problems())
                .containsExactly(
                        NodeProblem.of(
                                NodeProblem.Kind.LEADER_ISOLATED, "2 of 2 replicated partitions"));
    }

    @Test
    void servesClientsAgainOnceItReachesAController() {
        startCluster("");
        isolate();
        run(10_000);
        cluster.network.unblockAll();

        assertThat(msUntil(() -> !closes(Apis.METADATA, 12, new MetadataRequest())))
                .isLessThan(4_000);
    }

    /// The node still fetches from the brokers that no longer follow it.
    @Test
    void closesProduceIfOnlyTheControllerIsUnreachable() {
        launch(setup(1, 3, ""));
        leader = 2;
        createTopic(TOPIC, 1, 2, 3);
        createTopic("followed", 1, 3, 2);
        cluster.cut(1, 2);
        run(DETECTION_MS);
        assertThat(closes(Apis.PRODUCE, 12, produceTo(TOPIC)))
                .as("while it has a follower")
                .isFalse();

        await(() -> partition(TOPIC).leader() == 3);
        run(4_000);

        assertThat(closes(Apis.PRODUCE, 12, produceTo(TOPIC))).isTrue();
    }

    /// The leader of both topics is also the group coordinator.
    private void startCluster(String settings) {
        launch(setup(3, 3, "offsets.topic.replication.factor=3 " + settings));
        leader = coordinator(CoordinatorType.GROUP);
        createReplicated(TOPIC);
        createTopic(SINGLE, 1, leader);
    }

    private void createReplicated(String topic) {
        createTopic(topic, 1, leader, leader % 3 + 1, (leader + 1) % 3 + 1);
    }

    private void cutLinks() {
        cluster.cut(leader, leader % 3 + 1);
        cluster.cut(leader, (leader + 1) % 3 + 1);
    }

    private void isolate() {
        cutLinks();
        run(DETECTION_MS);
    }

    private ProduceRequest produceTo(String topic) {
        ProduceRequest request = produceRequest(0, batch("key", new byte[1]));
        request.topicData().getFirst().name(topic);
        return request;
    }

    private static FetchRequest waitingFetch(String topic, long offset) {
        return fetchRequest(topic, offset).minBytes(1).maxWaitMs(100);
    }

    /// Whether the leader closes the connection instead of responding.
    private <Q extends Message> boolean closes(Api<Q, ?> api, int version, Q request) {
        RawConnection connection = connect(leader);
        var hasResponded = new AtomicBoolean();
        connection.send(api, (short) version, request, _ -> hasResponded.set(true));
        await(() -> hasResponded.get() || connection.isLost());
        connection.close();
        return !hasResponded.get();
    }

    private <Q extends Message> void assertClosedWhileWaiting(
            Api<Q, ?> api, int version, Q request) {
        cutLinks();
        assertThat(msOf(() -> assertThat(closes(api, version, request)).isTrue()))
                .isBetween(3_000L, DETECTION_MS);
    }
}
