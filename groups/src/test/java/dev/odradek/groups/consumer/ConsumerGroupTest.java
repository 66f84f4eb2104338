package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.Reply;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroupMember;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the comparisons with Kafka's coordinator do not cover: log failures, offsets, and
/// classic members joining.
class ConsumerGroupTest {
    private final GroupScenario scenario = new GroupScenario();

    ConsumerGroupTest() {
        scenario.topics().put("t", 4);
    }

    private static ConsumerGroupHeartbeatRequest joining(String memberId) {
        return new ConsumerGroupHeartbeatRequest()
                .groupId("g")
                .memberId(memberId)
                .memberEpoch(0)
                .rebalanceTimeoutMs(30_000)
                .subscribedTopicNames(List.of("t"))
                .topicPartitions(List.of());
    }

    private Reply<ConsumerGroupHeartbeatResponse> ask(ConsumerGroupHeartbeatRequest request) {
        return scenario.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request);
    }

    private static int partitions(ConsumerGroupHeartbeatResponse response) {
        var assignment = response.assignment();
        return assignment == null
                ? -1
                : assignment.topicPartitions().stream().mapToInt(t -> t.partitions().size()).sum();
    }

    private String state() {
        return scenario.list(List.of(), List.of("consumer")).getFirst().groupState();
    }

    @Test
    void aJoinThatTheLogRefusedIsNoMember() {
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(ask(joining("m")).refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.failAppends(null);

        assertThat(scenario.list(List.of(), List.of())).isEmpty();
        assertThat(partitions(ask(joining("m")).get())).isEqualTo(4);
    }

    @Test
    void aMemberWhoseRemovalTheLogRefusedIsMissedOnceMore() {
        ask(joining("m")).get();
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.advance(GroupScenario.CONSUMER_TIMES.sessionTimeoutMs());
        assertThat(state()).isEqualTo("Stable");
        scenario.failAppends(null);

        scenario.advance(GroupScenario.CONSUMER_TIMES.sessionTimeoutMs());

        assertThat(state()).isEqualTo("Empty");
        assertThat(scenario.news().getLast())
                .isEqualTo(
                        "Member m in group g has failed and was removed (host /127.0.0.1): no" + " heartbeat within the session timeout");
    }

    @Test
    void whoHasNotHeardOfItsNewestEpochMayCommitForWhatItHad() {
        int epoch = ask(joining("m")).get().memberEpoch();
        scenario.topics().put("t", 5);
        var heartbeat =
                new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(epoch);
        assertThat(ask(heartbeat).get().memberEpoch()).isEqualTo(epoch + 1);

        assertThat(commit(epoch, 0).get().topics().getFirst().partitions().getFirst().errorCode())
                .isZero();
        assertThat(commit(epoch, 4).refusal()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(commit(epoch - 1, 0).refusal()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(commit(epoch + 2, 0).refusal()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    private Reply<OffsetCommitResponse> commit(int epoch, int partition) {
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name("t")
                        .topicId(ScenarioTopics.id("t"));
        topic.partitions()
                .add(
                        new OffsetCommitRequest.OffsetCommitRequestPartition()
                                .partitionIndex(partition)
                                .committedOffset(7));
        var request =
                new OffsetCommitRequest()
                        .groupId("g")
                        .memberId("m")
                        .generationIdOrMemberEpoch(epoch);
        request.topics().add(topic);
        return scenario.commit(request, 9);
    }

    @Test
    void topicsThatTheMemberMayNotDescribeAreNotMatched() {
        scenario.topics().put("tea", 2);
        scenario.topics().put("secret-t", 2);
        scenario.topics().put("toast", 1);
        scenario.topics().hide("tea");

        var joined = ask(joining("m").subscribedTopicNames(null).subscribedTopicRegex("t.*")).get();
        assertThat(partitions(joined)).isZero();
        scenario.topics().answerLookups();

        var heartbeat =
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId("m")
                        .memberEpoch(joined.memberEpoch());
        assertThat(partitions(ask(heartbeat).get())).isEqualTo(5);
    }

    @Test
    void aSearchThatCameToNothingIsNotRepeatedAtOnce() {
        scenario.topics().answers(false);
        int epoch =
                ask(joining("m").subscribedTopicNames(null).subscribedTopicRegex("t.*"))
                        .get()
                        .memberEpoch();
        scenario.topics().answerLookups();
        scenario.topics().answers(true);
        var heartbeat =
                new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(epoch);

        ask(heartbeat).get();
        scenario.topics().answerLookups();
        assertThat(ask(heartbeat).get().memberEpoch()).isEqualTo(epoch);

        scenario.advance(10_000);
        ask(heartbeat).get();
        scenario.topics().answerLookups();
        assertThat(partitions(ask(heartbeat).get())).isEqualTo(4);
    }

    /// Apache Kafka cannot load a log in which a partition has two owners.
    @Test
    void aClassicGroupWhoseMembersSharePartitionsStaysOne() {
        var value =
                new GroupMetadataValue()
                        .protocolType("consumer")
                        .generation(7)
                        .protocol("broadcast")
                        .leader("a");
        for (String memberId : List.of("a", "b")) {
            var assignment = new ConsumerProtocolAssignment();
            assignment
                    .assignedPartitions()
                    .add(
                            new ConsumerProtocolAssignment.TopicPartition()
                                    .topic("t")
                                    .partitions(new ArrayList<>(List.of(0, 1))));
            value.members()
                    .add(
                            new GroupMetadataValue.MemberMetadata()
                                    .memberId(memberId)
                                    .clientId("client")
                                    .clientHost("/127.0.0.1")
                                    .rebalanceTimeout(30_000)
                                    .sessionTimeout(30_000)
                                    .subscription(
                                            bytes(
                                                    new ConsumerProtocolSubscription()
                                                            .topics(new ArrayList<>(List.of("t")))))
                                    .assignment(bytes(assignment)));
        }
        var record = CoordinatorRecord.of(new GroupMetadataKey().group("g"), value, 3);
        var classic =
                new GroupScenario(
                        100, MigrationPolicy.BIDIRECTIONAL, List.of(record), new ScenarioTopics());

        var answer = classic.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joining("c"));

        assertThat(ErrorCode.of(answer.get().errorCode())).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(answer.get().errorMessage()).endsWith("gives a partition to several members.");
        assertThat(classic.list(List.of(), List.of("classic"))).hasSize(1);
    }

    @Test
    void anEmptyGroupBecomesAClassicOneAndKeepsItsOffsets() {
        int epoch = ask(joining("m")).get().memberEpoch();
        commit(epoch, 0).get();
        ask(new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(-1)).get();

        var joined = scenario.joinNew();
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);

        assertThat(joined.get().errorCode()).isZero();
        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);
        assertThat(scenario.committedOffset()).isEqualTo(7);
        assertThat(scenario.failover().list(List.of(), List.of("classic"))).hasSize(1);
    }

    @Test
    void aNewClassicMemberIsGivenAnIdFirst() {
        ask(joining("m")).get();

        var first = scenario.join(classic("", null), 9).get();
        assertThat(ErrorCode.of(first.errorCode())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        var second = scenario.join(classic(first.memberId(), null), 9).get();

        assertThat(second.errorCode()).isZero();
        assertThat(scenario.list(List.of(), List.of("consumer"))).hasSize(1);
    }

    @Test
    void theLastMemberOfTheNewProtocolIsReplacedByAClassicOne() {
        ask(joining("m").instanceId("one")).get();

        var joined = scenario.join(classic("", "one"), 9).get();

        assertThat(joined.errorCode()).isZero();
        var described = scenario.describe();
        assertThat(described.groupState()).isEqualTo("Stable");
        assertThat(described.members()).hasSize(1);
        assertThat(described.members().getFirst().memberId()).isEqualTo(joined.memberId());
        assertThat(scenario.failover().describe().members())
                .extracting(DescribedGroupMember::memberId)
                .containsExactly(joined.memberId());
    }

    /// The remaining member must get the partitions of the member that left, even if the
    /// coordinator changes.
    @Test
    void whoStaysInAClassicGroupJoinsAgainUnderTheNextCoordinatorToo() {
        ask(joining("m")).get();
        String memberId = scenario.join(classic("", null), 9).get().memberId();
        int generation = scenario.join(classic(memberId, null), 9).get().generationId();
        ask(joining("m").memberEpoch(-1)).get();
        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);

        ErrorCode answer = scenario.failover().heartbeat(memberId, null, generation);

        assertThat(answer).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void withoutMigrationsEachProtocolKeepsToItself() {
        var apart =
                new GroupScenario(100, MigrationPolicy.DISABLED, List.of(), new ScenarioTopics());
        apart.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joining("m")).get();

        assertThat(ErrorCode.of(apart.join(classic("", null), 9).get().errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reassignsPartitionsOfAMemberWhosePatternMatchesNothing(boolean searchSucceeds) {
        ask(joining("a").subscribedTopicNames(null).subscribedTopicRegex("t")).get();
        ask(joining("b").subscribedTopicNames(null).subscribedTopicRegex("t")).get();
        scenario.topics().answerLookups();
        assertThat(partitions(ask(joining("a").subscribedTopicNames(List.of())).get()))
                .isEqualTo(2);
        scenario.advance(10_001);
        scenario.topics().answers(searchSucceeds);

        ask(joining("b").subscribedTopicNames(null).subscribedTopicRegex("nothing")).get();
        scenario.topics().answerLookups();

        assertThat(partitions(ask(joining("a").subscribedTopicNames(List.of())).get()))
                .isEqualTo(4);
    }

    @Test
    void raisesEpochOnlyWhenThePreferredAssignorChanges() {
        int epoch = ask(joining("m")).get().memberEpoch();

        assertThat(ask(joining("m").serverAssignor("uniform")).get().memberEpoch())
                .isEqualTo(epoch);
        assertThat(ask(joining("m").serverAssignor("range")).get().memberEpoch())
                .isEqualTo(epoch + 1);
    }

    @Test
    void staticMemberReturnsToAFullGroupWithEitherProtocol() {
        ask(joining("m").instanceId("one")).get();
        GroupScenario full = scenario.failover(1, MigrationPolicy.UPGRADE);
        Function<ConsumerGroupHeartbeatRequest, ErrorCode> heartbeat =
                q -> ErrorCode.of(full.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, q).get().errorCode());

        assertThat(heartbeat.apply(joining("n").instanceId("one")))
                .isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
        assertThat(heartbeat.apply(joining("m").instanceId("one").memberEpoch(-2)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(heartbeat.apply(joining("n").instanceId("two")))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(heartbeat.apply(joining("n").instanceId("one"))).isEqualTo(ErrorCode.NONE);
        assertThat(ErrorCode.of(full.join(classic("", "two"), 9).get().errorCode()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(full.join(classic("", "one"), 9).get().errorCode()).isZero();
    }

    @Test
    void staticMemberUpgradesAFullClassicGroup() {
        var full = new GroupScenario(1, MigrationPolicy.UPGRADE, List.of(), scenario.topics());
        full.join(classic("", "one"), 9);
        full.advance(GroupScenario.INITIAL_DELAY_MS);

        var other = full.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joining("m").instanceId("two"));
        var same = full.ask(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joining("m").instanceId("one"));

        assertThat(ErrorCode.of(other.get().errorCode()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(same.get().errorCode()).isZero();
    }

    @Test
    void readsClassicSubscriptionOnlyAfterTheMemberHasItsId() {
        ask(joining("m")).get();
        JoinGroupRequest unreadable = classic("", null);
        unreadable.protocols().getFirst().metadata(new byte[0]);

        var first = scenario.join(unreadable, 4).get();
        var second = scenario.join(unreadable.memberId(first.memberId()), 4).get();

        assertThat(ErrorCode.of(first.errorCode())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        assertThat(first.memberId()).isNotEmpty();
        assertThat(ErrorCode.of(second.errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void downgradeRebalancesWhileAMemberWaitsForPartitions() {
        ask(joining("m").instanceId("one")).get();
        var waiting = scenario.join(classic("", "two"), 9).get();

        scenario.join(classic("", "one"), 9).get();

        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);
        assertThat(scenario.heartbeat(waiting.memberId(), "two", waiting.generationId()))
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @ParameterizedTest
    @CsvSource({"t, Stable", "u, CompletingRebalance"})
    void staticClassicMemberRebalancesOnlyIfItReturnsWithOtherTopics(String topic, String state) {
        var joined = scenario.join(classic("", "one"), 9);
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);
        scenario.sync(joined.get().memberId(), 1).get();
        var subscription = new ConsumerProtocolSubscription().topics(List.of(topic));
        JoinGroupRequest again = classic("", "one");
        again.protocols().getFirst().metadata(bytes(subscription));

        scenario.join(again, 9).get();

        assertThat(scenario.describe().groupState()).isEqualTo(state);
    }

    private static JoinGroupRequest classic(String memberId, @Nullable String instanceId) {
        var request = GroupScenario.joinRequest(memberId, instanceId, "range");
        request.protocols()
                .getFirst()
                .metadata(
                        bytes(
                                new ConsumerProtocolSubscription()
                                        .topics(new ArrayList<>(List.of("t")))));
        return request;
    }

    private static byte[] bytes(Message message) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeShort((short) 1);
        message.write(writer, (short) 1);
        return ByteBufUtil.getBytes(writer.buffer());
    }
}
