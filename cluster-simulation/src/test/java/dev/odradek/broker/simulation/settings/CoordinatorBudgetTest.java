package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Shows what `odradek.coordinator.state.max.bytes` does.
class CoordinatorBudgetTest extends SettingsFixture {
    private static final String LIMIT = "odradek.coordinator.state.max.bytes";
    private static final ErrorCode REJECTED = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

    private void startCoordinators(String settings) {
        start(LIMIT + "=20000 offsets.topic.num.partitions=3 " + settings);
        coordinator(CoordinatorType.GROUP);
        coordinator(CoordinatorType.TRANSACTION);
    }

    @Test
    void rejectsOnlyNewGroupsAndIds() {
        startCoordinators("");
        assertThat(commitAs("old")).isEqualTo(ErrorCode.NONE);
        assertThat(init("old")).isEqualTo(ErrorCode.NONE);

        assertThat(leak(this::commitAs)).isBetween(10, 20);

        assertOnlyOldOnesWork();
        restart(1);
        run(1_000);
        assertOnlyOldOnesWork();
    }

    private void assertOnlyOldOnesWork() {
        assertThat(commitAs("old")).isEqualTo(ErrorCode.NONE);
        assertThat(init("old")).isEqualTo(ErrorCode.NONE);
        assertThat(join("old")).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        assertThat(commitAs("new")).isEqualTo(REJECTED);
        assertThat(init("new")).isEqualTo(REJECTED);
        assertThat(join("new")).isEqualTo(REJECTED);
    }

    @ParameterizedTest
    @EnumSource
    void admitsMembersOnlyToExistingGroups(ScriptedMember.Protocol protocol) {
        startCoordinators("");
        leak(this::init);
        var first = new ScriptedMember(this, protocol, "first");
        assertError(first.beat().errorCode(), REJECTED);

        alter(ConfigResource.ALL_BROKERS, LIMIT, -1);
        assertError(first.beat().errorCode(), ErrorCode.NONE);
        alter(ConfigResource.ALL_BROKERS, LIMIT, 1);

        assertError(first.beat().errorCode(), ErrorCode.NONE);
        assertError(
                new ScriptedMember(this, protocol, "second").beat().errorCode(), ErrorCode.NONE);
    }

    @Test
    void rejectsOtherRequestsThatCreateAGroup() {
        startCoordinators("");
        InitProducerIdResponse producer = initProducer(60_000);
        leak(this::commitAs);

        var topic =
                new TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic()
                        .name(TOPIC)
                        .partitions(
                                List.of(
                                        new TxnOffsetCommitRequest
                                                .TxnOffsetCommitRequestPartition()));
        var commit =
                new TxnOffsetCommitRequest()
                        .transactionalId(GROUP)
                        .producerId(producer.producerId())
                        .producerEpoch(producer.producerEpoch())
                        .groupId("new")
                        .topics(List.of(topic));
        assertError(
                call(1, Apis.TXN_OFFSET_COMMIT, 5, commit)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode(),
                REJECTED);
        var alter = new AlterShareGroupOffsetsRequest().groupId("new");
        assertError(call(1, Apis.ALTER_SHARE_GROUP_OFFSETS, alter).errorCode(), REJECTED);
    }

    @Test
    void countsMembers() {
        startCoordinators("");
        for (int i = 0; i < 15; i++) {
            new ScriptedMember(this, ScriptedMember.Protocol.CONSUMER, "member" + i).beat();
        }
        assertThat(commitAs("new")).isEqualTo(REJECTED);

        run(46_000);

        assertThat(commitAs("new")).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void deletedGroupsAndExpiredIdsFreeAllTheirRoom() {
        startCoordinators(
                "transactional.id.expiration.ms=5000 transaction.remove.expired.transaction.cleanup.interval.ms=1000");
        int groups = leak(this::commitAs);
        List<String> names = IntStream.range(0, groups).mapToObj(i -> "leak" + i).toList();
        call(1, Apis.DELETE_GROUPS, new DeleteGroupsRequest().groupsNames(names));
        assertThat(leak(this::init)).isGreaterThan(groups);

        run(10_000);

        assertThat(leak(this::commitAs)).isEqualTo(groups);
    }

    @Test
    void loadsTheShardsOfAFailedBrokerBeyondTheLimit() {
        launch(
                setup(
                        3,
                        3,
                        LIMIT
                                + "=8000 offsets.topic.num.partitions=1 offsets.topic.replication.factor=3"));
        createTopic(TOPIC, 1, 1, 2, 3);
        int failed = coordinator(CoordinatorType.GROUP);
        assertError(commit("m".repeat(4_000)), ErrorCode.NONE);

        node(failed).machine.kill();
        await(() -> partition(InternalTopics.GROUP_OFFSETS).leader() != failed);
        run(1_000);

        assertThat(commitAs("new")).isEqualTo(REJECTED);
        assertError(commit(""), ErrorCode.NONE);
    }

    /// Returns the number of new names that are accepted.
    private int leak(Function<String, ErrorCode> create) {
        int count = 0;
        while (count < 1_000 && create.apply("leak" + count) == ErrorCode.NONE) {
            count++;
        }
        assertThat(create.apply("leak" + count)).isEqualTo(REJECTED);
        return count;
    }

    private ErrorCode commitAs(String groupId) {
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name(TOPIC)
                        .partitions(
                                List.of(new OffsetCommitRequest.OffsetCommitRequestPartition()));
        var request = new OffsetCommitRequest().groupId(groupId).topics(List.of(topic));
        var response =
                call(
                        partition(InternalTopics.GROUP_OFFSETS).leader(),
                        Apis.OFFSET_COMMIT,
                        9,
                        request);
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private ErrorCode init(String transactionalId) {
        var request =
                new InitProducerIdRequest()
                        .transactionalId(transactionalId)
                        .transactionTimeoutMs(1_000);
        return ErrorCode.of(call(1, Apis.INIT_PRODUCER_ID, request).errorCode());
    }

    private ErrorCode join(String groupId) {
        var request =
                new JoinGroupRequest()
                        .groupId(groupId)
                        .sessionTimeoutMs(6_000)
                        .protocolType("consumer")
                        .protocols(
                                List.of(
                                        new JoinGroupRequest.JoinGroupRequestProtocol()
                                                .name("range")));
        return ErrorCode.of(call(1, Apis.JOIN_GROUP, request).errorCode());
    }
}
