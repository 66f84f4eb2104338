package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.request.group.ConsumerGroupHeartbeatHandler;
import dev.odradek.broker.request.group.DeleteGroupsHandler;
import dev.odradek.broker.request.group.DescribeGroupsHandler;
import dev.odradek.broker.request.group.ListGroupsHandler;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.SyncGroupRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCoordinatorTest {
    private static final int PARTITIONS = 50;

    /// The delay before a shard is reloaded after its first failure.
    private static final long RELOAD_MS = 10;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final CoordinatorRuntime<?> groups =
            TestGroups.open(
                    config(),
                    clock,
                    tasks,
                    7,
                    new TestCluster()
                            .topic("t", new Uuid(1, 2))
                            .partition(new Uuid(1, 2), 0, 1, List.of(1))
                            .view()
                            .image());
    private final Map<Integer, MemoryLog> logs = new HashMap<>();

    private static BrokerConfig config() {
        return BrokerConfig.of(
                Map.of(
                        "process.roles",
                        "broker,controller",
                        "node.id",
                        "1",
                        "controller.quorum.voters",
                        "1@localhost:9093",
                        "offsets.load.buffer.size",
                        "700",
                        "listeners",
                        "PLAINTEXT://:9092,CONTROLLER://:9093",
                        "controller.listener.names",
                        "CONTROLLER"));
    }

    private void leadAll() {
        for (int i = 0; i < PARTITIONS; i++) {
            logs.put(i, new MemoryLog(i, 0));
            groups.onElection(log(i));
        }
        tasks.runDue();
    }

    private MemoryLog log(int partition) {
        MemoryLog log = logs.get(partition);
        if (log == null) {
            throw new AssertionError("no log " + partition);
        }
        return log;
    }

    private MemoryLog logOf(String groupId) {
        return log(groups.partitionFor(groupId));
    }

    /// Simulates losing and regaining leadership, so that the group is reloaded from its log.
    private void failover(String groupId, int batchBytesMax) {
        MemoryLog next = logOf(groupId).next().maxBatchBytes(batchBytesMax);
        logs.put(next.partition(), next);
        groups.onElection(next);
    }

    /// Submits a request at `version` and returns the list that receives its responses.
    private <Q extends Message, R extends Message> List<R> submit(
            Api<Q, R> api, int version, Q request) {
        var responses = new ArrayList<R>();
        var context = new RequestContext((short) version, 1, "c", 0, connection.state());
        groups.submit(api, context, request, responses::add);
        return responses;
    }

    private static OffsetCommitRequest commitRequest(String groupId, int partitions, long offset) {
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name("t")
                        .topicId(new Uuid(1, 2));
        for (int i = 0; i < partitions; i++) {
            topic.partitions()
                    .add(
                            new OffsetCommitRequest.OffsetCommitRequestPartition()
                                    .partitionIndex(i)
                                    .committedOffset(offset));
        }
        var request = new OffsetCommitRequest().groupId(groupId).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        return request;
    }

    private List<OffsetCommitResponse> commit(OffsetCommitRequest request) {
        return submit(Apis.OFFSET_COMMIT, 9, request);
    }

    private static ErrorCode error(OffsetCommitResponse response) {
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private OffsetFetchResponseGroup fetch(String groupId) {
        var group = new OffsetFetchRequestGroup().groupId(groupId).topics(null);
        var request = new OffsetFetchRequest().requireStable(true).groups(List.of(group));
        var responses = submit(Apis.OFFSET_FETCH, 9, request);
        tasks.runDue();
        return responses.getFirst().groups().getFirst();
    }

    private static JoinGroupRequest joinRequest(String groupId, String memberId) {
        var request =
                new JoinGroupRequest()
                        .groupId(groupId)
                        .memberId(memberId)
                        .sessionTimeoutMs(10_000)
                        .rebalanceTimeoutMs(60_000)
                        .protocolType("consumer");
        request.protocols()
                .add(
                        new JoinGroupRequest.JoinGroupRequestProtocol()
                                .name("range")
                                .metadata(new byte[] {1}));
        return request;
    }

    private List<JoinGroupResponse> join(String groupId, String memberId) {
        var responses = submit(Apis.JOIN_GROUP, 9, joinRequest(groupId, memberId));
        tasks.runDue();
        return responses;
    }

    private ErrorCode heartbeat(String groupId, String memberId) {
        var request = new HeartbeatRequest().groupId(groupId).memberId(memberId).generationId(1);
        var responses = submit(Apis.HEARTBEAT, 4, request);
        tasks.runDue();
        return ErrorCode.of(responses.getFirst().errorCode());
    }

    @Test
    void mapsGroupsToSamePartitionsAsKafka() {
        for (String groupId : List.of("", "g", "my-group", "polygenelubricants")) {
            int kafkas = org.apache.kafka.common.utils.Utils.abs(groupId.hashCode()) % PARTITIONS;

            assertThat(groups.partitionFor(groupId)).isEqualTo(kafkas);
        }
    }

    @Test
    void returnsNotCoordinatorForPartitionLedElsewhere() {
        var responses = commit(commitRequest("g", 1, 5));

        assertThat(error(responses.getFirst())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void returnsNoMisleadingErrorWhileLoading() {
        leadAll();
        commit(commitRequest("g", 1, 5));
        tasks.runDue();
        failover("g", 1_000_000);

        var commits = commit(commitRequest("g", 1, 6));
        var heartbeats =
                submit(Apis.HEARTBEAT, 4, new HeartbeatRequest().groupId("g").memberId("m"));
        tasks.runUntil(() -> !commits.isEmpty() && !heartbeats.isEmpty(), 10);

        assertThat(error(commits.getFirst()))
                .isIn(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NONE);
        assertThat(ErrorCode.of(heartbeats.getFirst().errorCode()))
                .isIn(ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void offsetsSurviveFailover() {
        leadAll();
        commit(commitRequest("g", 3, 5));
        tasks.runDue();
        failover("g", 1_000_000);
        tasks.runDue();

        assertThat(fetch("g").topics().getFirst().partitions())
                .hasSize(3)
                .allMatch(p -> p.committedOffset() == 5);
    }

    @Test
    void doesNotLoadDamagedLog() {
        leadAll();
        commit(commitRequest("g", 1, 5));
        tasks.runDue();
        logOf("g").damage();

        failover("g", 1_000_000);
        tasks.runDue();

        assertThat(ErrorCode.of(fetch("g").errorCode()))
                .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }

    @Test
    void loadsLogInChunksThatSplitBatches() {
        leadAll();
        for (int i = 0; i < 50; i++) {
            commit(commitRequest("g", 1 + i % 5, i));
            tasks.runDue();
        }
        failover("g", 1_000_000);
        tasks.runDue();

        assertThat(fetch("g").topics().getFirst().partitions())
                .extracting(p -> p.committedOffset())
                .containsExactlyInAnyOrder(49L, 49L, 49L, 49L, 49L);
    }

    @Test
    void batchesConcurrentCommits() {
        leadAll();
        var waiting = new ArrayList<List<OffsetCommitResponse>>();
        for (int i = 0; i < 10; i++) {
            waiting.add(commit(commitRequest("g", 2, i)));
        }
        tasks.runDue();

        assertThat(waiting)
                .allSatisfy(responses ->
                        assertThat(responses)
                                .singleElement()
                                .matches(a -> error(a) == ErrorCode.NONE));
        assertThat(logOf("g").recordCounts()).hasSizeLessThan(3);
        assertThat(fetch("g").topics().getFirst().partitions().getFirst().committedOffset())
                .isEqualTo(9);
    }

    @Test
    void responseWaitsForHighWatermark() {
        leadAll();
        logOf("g").commits(false);
        var responses = commit(commitRequest("g", 1, 5));
        tasks.runForMs(1000);
        assertThat(responses).isEmpty();

        logOf("g").commits(true);
        tasks.runDue();

        assertThat(error(responses.getFirst())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void timesOutWaitingForHighWatermark() {
        leadAll();
        logOf("g").commits(false);
        var responses = commit(commitRequest("g", 1, 5));

        tasks.runForMs(5_001);

        assertThat(error(responses.getFirst())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void rollsBackFailedWrite() {
        leadAll();
        logOf("g").reject(0, ErrorCode.NOT_ENOUGH_REPLICAS);
        var responses = commit(commitRequest("g", 1, 5));
        tasks.runDue();
        assertThat(error(responses.getFirst())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        logOf("g").reject(0, null);

        assertThat(fetch("g").topics()).isEmpty();
    }

    private ErrorCode commitNow(OffsetCommitRequest request) {
        var responses = commit(request);
        tasks.runDue();
        return error(responses.getFirst());
    }

    @Test
    void neverSplitsOperationAcrossBatches() {
        leadAll();
        MemoryLog log = logOf("g").maxBatchBytes(2_000);

        for (int i = 0; i < 20; i++) {
            commit(commitRequest("g", 7, i));
        }
        tasks.runDue();

        assertThat(log.logEndOffset()).isEqualTo(140);
        assertThat(log.recordCounts()).contains(14).allMatch(count -> count % 7 == 0);
    }

    @Test
    void oversizedOperationFailsAloneAndIsLoggedOnce() {
        leadAll();
        MemoryLog log = logOf("g").maxBatchBytes(2_000);

        try (var caught = new CapturedLog(RecordBatches.class.getName(), Level.SEVERE)) {
            var small = commit(commitRequest("g", 2, 1));
            assertThat(commitNow(commitRequest("g", 100, 2)))
                    .isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
            assertThat(commitNow(commitRequest("g", 100, 3)))
                    .isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);

            assertThat(error(small.getFirst())).isEqualTo(ErrorCode.NONE);
            assertThat(caught.lines())
                    .singleElement()
                    .asString()
                    .contains("OffsetCommitKey", "2000 bytes")
                    .contains("Increase max.message.bytes of topic __consumer_offsets");
        }
        assertThat(log.recordCounts()).containsExactly(2);
        assertThat(fetch("g").topics().getFirst().partitions())
                .extracting(p -> p.committedOffset())
                .containsExactly(1L, 1L);
    }

    @Test
    void changedBatchLimitAppliesAtOnce() {
        leadAll();
        OffsetCommitRequest large = commitRequest("g", 20_000, 1);
        assertThat(commitNow(large)).isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);

        logOf("g").maxBatchBytes(8_000_000);

        assertThat(commitNow(large)).isEqualTo(ErrorCode.NONE);
        assertThat(logOf("g").recordCounts()).containsExactly(20_000);
    }

    @Test
    void batchLimitAppliesToTheCompressedSize() {
        leadAll();
        logOf("g").maxBatchBytes(2_000).codec(Codec.of(Compression.GZIP));

        assertThat(commitNow(commitRequest("g", 100, 1))).isEqualTo(ErrorCode.NONE);
        assertThat(commitNow(commitRequest("g", 5_000, 2)))
                .isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);

        assertThat(logOf("g").recordCounts()).containsExactly(100);
        failover("g", 2_000);
        tasks.runDue();
        assertThat(fetch("g").topics().getFirst().partitions()).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group deleted", "topic deleted", "expired"})
    void deletionOfManyOffsetsSpansSeveralBatches(String cause) {
        leadAll();
        commitNow(commitRequest("g", 500, 1).retentionTimeMs(1));
        MemoryLog log = logOf("g").maxBatchBytes(2_000);

        switch (cause) {
            case "group deleted" ->
                    submit(
                            Apis.DELETE_GROUPS,
                            2,
                            new DeleteGroupsRequest().groupsNames(List.of("g")));
            case "topic deleted" -> groups.onTopicsDeleted(Map.of("t", new Uuid(1, 2)));
            default -> tasks.runForMs(600_001);
        }
        tasks.runDue();

        assertThat(log.recordCounts()).hasSizeGreaterThan(3);
        failover("g", 2_000);
        tasks.runDue();
        assertThat(fetch("g").topics()).isEmpty();
    }

    @Test
    void reloadsShardWhenOnlySomeBatchesOfAWriteAreInTheLog() {
        leadAll();
        commit(commitRequest("g", 100, 5));
        tasks.runDue();
        failover("g", 1000);
        tasks.runDue();
        logOf("g").reject(1, ErrorCode.NOT_ENOUGH_REPLICAS);

        var responses =
                submit(Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));
        tasks.runDue();
        assertThat(ErrorCode.of(responses.getFirst().results().getFirst().errorCode()))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        logOf("g").reject(0, null);
        tasks.runForMs(RELOAD_MS);

        // The in-memory state matches the log.
        int written = logOf("g").recordCounts().getFirst();
        assertThat(fetch("g").topics().getFirst().partitions()).hasSize(100 - written);
    }

    @Test
    void respondsAndRecoversAfterWriteThrowsError() {
        leadAll();
        logOf("g").failNextAppend(new StackOverflowError("planted"));
        var responses = commit(commitRequest("g", 1, 5));
        tasks.runDue();
        assertThat(error(responses.getFirst())).isNotEqualTo(ErrorCode.NONE);
        tasks.runForMs(RELOAD_MS);

        responses = commit(commitRequest("g", 1, 6));
        tasks.runDue();

        assertThat(error(responses.getFirst())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void handlesJoinSyncAndSessionExpiry() {
        leadAll();
        String memberId = join("g", "").getFirst().memberId();
        var joined = join("g", memberId);
        assertThat(joined).isEmpty();
        tasks.runForMs(3_001);
        assertThat(joined.getFirst().generationId()).isEqualTo(1);

        var sync = new SyncGroupRequest().groupId("g").memberId(memberId).generationId(1);
        sync.assignments()
                .add(
                        new SyncGroupRequest.SyncGroupRequestAssignment()
                                .memberId(memberId)
                                .assignment(new byte[] {42}));
        var synced = submit(Apis.SYNC_GROUP, 4, sync);
        tasks.runDue();
        assertThat(synced.getFirst().assignment()).containsExactly(42);

        for (int i = 0; i < 5; i++) {
            tasks.runForMs(9_000);
            assertThat(heartbeat("g", memberId)).isEqualTo(ErrorCode.NONE);
        }
        tasks.runForMs(10_001);
        assertThat(heartbeat("g", memberId)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void failsPendingJoinOnResignation() {
        leadAll();
        String memberId = join("g", "").getFirst().memberId();
        var joined = join("g", memberId);

        groups.onResignation(groups.partitionFor("g"));
        tasks.runDue();

        assertThat(ErrorCode.of(joined.getFirst().errorCode()))
                .isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void rejectsInvalidSessionTimeoutAndGroupId() {
        leadAll();
        var responses = new ArrayList<JoinGroupResponse>();
        for (var request :
                List.of(
                        joinRequest("g", "m").sessionTimeoutMs(1),
                        joinRequest("g", "m").sessionTimeoutMs(Integer.MAX_VALUE),
                        joinRequest("", "m"))) {
            responses.addAll(submit(Apis.JOIN_GROUP, 9, request));
        }

        assertThat(responses)
                .extracting(response -> ErrorCode.of(response.errorCode()))
                .containsExactly(
                        ErrorCode.INVALID_SESSION_TIMEOUT,
                        ErrorCode.INVALID_SESSION_TIMEOUT,
                        ErrorCode.INVALID_GROUP_ID);
        assertThat(responses).allMatch(response -> response.memberId().equals("m"));
    }

    @Test
    void groupsOfAllPartitionsAreListed() {
        leadAll();
        for (int i = 0; i < 20; i++) {
            commit(commitRequest("g" + i, 1, 1));
        }
        tasks.runDue();

        ListGroupsResponse listed =
                connection.call(new ListGroupsHandler(groups), 5, new ListGroupsRequest());

        assertThat(listed.groups()).hasSize(20);
    }

    @Test
    void listingIsQueuedByItsNumberOfShards() {
        leadAll();

        var reply = connection.start(new ListGroupsHandler(groups), 5, new ListGroupsRequest());

        assertThat(reply.collectedKeys()).isNotEmpty().isEqualTo(groups.partitions());
    }

    @Test
    void groupsOfSeveralPartitionsAreDescribedAndDeletedAtOnce() {
        leadAll();
        List<String> ids = List.of("a", "b", "c", "d");
        ids.forEach(id -> commit(commitRequest(id, 1, 1)));
        tasks.runDue();

        DescribeGroupsResponse described =
                connection.call(
                        new DescribeGroupsHandler(groups),
                        6,
                        new DescribeGroupsRequest().groups(ids));
        DeleteGroupsResponse deleted =
                connection.call(
                        new DeleteGroupsHandler(groups),
                        2,
                        new DeleteGroupsRequest().groupsNames(List.of("a", "b", "a", "c", "d")));

        assertThat(described.groups())
                .extracting(group -> group.groupId())
                .containsExactlyInAnyOrderElementsOf(ids);
        assertThat(deleted.results())
                .extracting(result -> result.groupId())
                .containsExactlyInAnyOrderElementsOf(ids);
        assertThat(deleted.results()).allMatch(result -> result.errorCode() == 0);
    }

    @Test
    void listsNoGroupsWithoutLeadership() {
        ListGroupsResponse listed =
                connection.call(new ListGroupsHandler(groups), 5, new ListGroupsRequest());

        assertThat(listed.errorCode()).isZero();
        assertThat(listed.groups()).isEmpty();
    }

    @Test
    void stableMemberGetsImmediateResponseAndStillExpires() {
        leadAll();
        var joining =
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId("m")
                        .rebalanceTimeoutMs(60_000)
                        .subscribedTopicNames(List.of("t"))
                        .topicPartitions(List.of());
        List<ConsumerGroupHeartbeatResponse> joined =
                submit(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joining);
        tasks.runDue();
        int epoch = joined.getFirst().memberEpoch();
        var unchanged =
                new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(epoch);
        List<ConsumerGroupHeartbeatResponse> first =
                submit(Apis.CONSUMER_GROUP_HEARTBEAT, 1, unchanged);
        assertThat(first).as("the first heartbeat goes to the shard").isEmpty();
        tasks.runForMs(40_000);
        assertThat(first).hasSize(1);

        assertThat(submit(Apis.CONSUMER_GROUP_HEARTBEAT, 1, unchanged)).isEqualTo(first);

        tasks.runForMs(44_999);
        assertThat(submit(Apis.CONSUMER_GROUP_HEARTBEAT, 1, unchanged)).isEqualTo(first);
        tasks.runForMs(45_000);
        List<ConsumerGroupHeartbeatResponse> late =
                submit(Apis.CONSUMER_GROUP_HEARTBEAT, 1, unchanged);
        tasks.runDue();
        assertThat(late)
                .extracting(ConsumerGroupHeartbeatResponse::errorCode)
                .containsExactly(ErrorCode.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    void shardThatWasLoadingAtResignationNeverBecomesActive() {
        leadAll();
        failover("g", 1_000_000);

        groups.onResignation(groups.partitionFor("g"));
        tasks.runDue();

        assertThat(commitNow(commitRequest("g", 1, 5))).isEqualTo(ErrorCode.NOT_COORDINATOR);
        assertThat(logOf("g").logEndOffset()).isZero();
    }

    /// Its state differs from the log until it is loaded again.
    @Test
    void shardServesNoQueuedRequestAfterAPartialWrite() {
        leadAll();
        commitNow(commitRequest("g", 100, 5));
        failover("g", 1000);
        tasks.runDue();
        logOf("g").reject(1, ErrorCode.NOT_ENOUGH_REPLICAS);
        var queued = new ArrayList<List<OffsetFetchResponse>>();
        var request =
                new OffsetFetchRequest()
                        .groups(List.of(new OffsetFetchRequestGroup().groupId("g").topics(null)));

        groups.submitLocal(
                Apis.DELETE_GROUPS,
                2,
                new DeleteGroupsRequest().groupsNames(List.of("g")),
                _ -> queued.add(submit(Apis.OFFSET_FETCH, 9, request)));
        tasks.runDue();

        assertThat(ErrorCode.of(queued.getFirst().getFirst().groups().getFirst().errorCode()))
                .isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void heartbeatJoinsWithValidRegularExpression() {
        leadAll();

        assertThat(joinWith("(?i)[t\\x{80}-\\x{FFFF}]").errorCode()).isZero();
        assertThat(logOf("g").logEndOffset()).isPositive();
    }

    @Test
    void heartbeatWithInvalidOrExpensiveExpressionNeverReachesItsShard() {
        leadAll();

        ConsumerGroupHeartbeatResponse invalid = joinWith("(");
        ConsumerGroupHeartbeatResponse expensive = joinWith("\\pL|".repeat(8_191));

        assertThat(List.of(invalid, expensive))
                .extracting(response -> ErrorCode.of(response.errorCode()))
                .containsOnly(ErrorCode.INVALID_REGULAR_EXPRESSION);
        assertThat(invalid.errorMessage())
                .isEqualTo(
                        "SubscribedTopicRegex `(` is not a valid regular expression: missing"
                                + " closing ).");
        ByteBuf encoded = Unpooled.buffer();
        expensive.write(new MessageWriter(encoded), (short) 1);
        assertThat(
                        Apis.CONSUMER_GROUP_HEARTBEAT
                                .readResponse(new MessageReader(encoded), (short) 1)
                                .errorMessage())
                .contains("too expensive")
                .hasSizeLessThan(Short.MAX_VALUE);
        assertThat(logOf("g").logEndOffset()).isZero();
    }

    private ConsumerGroupHeartbeatResponse joinWith(String regex) {
        var patterns = new PatternSearches(tasks.pool("validation", 1), tasks, clock);
        return connection.call(
                new ConsumerGroupHeartbeatHandler(groups, patterns, List.of(), () -> true),
                1,
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId("m")
                        .rebalanceTimeoutMs(60_000)
                        .subscribedTopicRegex(regex)
                        .topicPartitions(List.of()));
    }
}
