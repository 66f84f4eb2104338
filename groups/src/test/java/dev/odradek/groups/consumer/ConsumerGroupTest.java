package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue;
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
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    private static ConsumerGroupHeartbeatRequest joinRequest(String memberId) {
        return new ConsumerGroupHeartbeatRequest()
                .groupId("g")
                .memberId(memberId)
                .memberEpoch(0)
                .rebalanceTimeoutMs(30_000)
                .subscribedTopicNames(List.of("t"))
                .topicPartitions(List.of());
    }

    private CapturedResponse<ConsumerGroupHeartbeatResponse> send(
            ConsumerGroupHeartbeatRequest request) {
        return scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request);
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
    void revertsJoinWhenAppendFails() {
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(send(joinRequest("m")).failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.failAppends(null);

        assertThat(scenario.list(List.of(), List.of())).isEmpty();
        assertThat(partitions(send(joinRequest("m")).get())).isEqualTo(4);
    }

    @Test
    void retriesMemberRemovalAfterFailedAppend() {
        send(joinRequest("m")).get();
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.advance(GroupScenario.CONSUMER_TIMES.sessionTimeoutMs());
        assertThat(state()).isEqualTo("Stable");
        scenario.failAppends(null);

        scenario.advance(GroupScenario.CONSUMER_TIMES.sessionTimeoutMs());

        assertThat(state()).isEqualTo("Empty");
        assertThat(scenario.logMessages().getLast())
                .isEqualTo(
                        "Member m in group g has failed and was removed (host /127.0.0.1): no"
                                + " heartbeat within the session timeout");
    }

    @Test
    void acceptsCommitWithPreviousEpochForPartitionsOwnedThen() {
        int epoch = send(joinRequest("m")).get().memberEpoch();
        scenario.topics().put("t", 5);
        var heartbeat =
                new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(epoch);
        assertThat(send(heartbeat).get().memberEpoch()).isEqualTo(epoch + 1);

        assertThat(commit(epoch, 0).get().topics().getFirst().partitions().getFirst().errorCode())
                .isZero();
        assertThat(commit(epoch, 4).failure()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(commit(epoch - 1, 0).failure()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(commit(epoch + 2, 0).failure()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void reportsStaleEpochInTransactionalCommitFromVersion6() {
        int epoch = send(joinRequest("m")).get().memberEpoch();
        var request =
                new TxnOffsetCommitRequest()
                        .groupId("g")
                        .memberId("m")
                        .generationIdOrMemberEpoch(epoch + 1);

        assertThat(scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 5, 7, request).failure())
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(scenario.sendInTransaction(Apis.TXN_OFFSET_COMMIT, 6, 7, request).failure())
                .isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    private CapturedResponse<OffsetCommitResponse> commit(int epoch, int partition) {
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
    void regexSkipsTopicsWithoutDescribePermission() {
        scenario.topics().put("tea", 2);
        scenario.topics().put("secret-t", 2);
        scenario.topics().put("toast", 1);
        scenario.topics().denyDescribe("tea");

        var joined =
                send(joinRequest("m").subscribedTopicNames(null).subscribedTopicRegex("t.*")).get();
        assertThat(partitions(joined)).isZero();
        scenario.topics().completeLookups();

        var heartbeat =
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId("m")
                        .memberEpoch(joined.memberEpoch());
        assertThat(partitions(send(heartbeat).get())).isEqualTo(5);
    }

    @Test
    void retriesFailedRegexLookupAfterBackoff() {
        scenario.topics().lookupsSucceed(false);
        int epoch =
                send(joinRequest("m").subscribedTopicNames(null).subscribedTopicRegex("t.*"))
                        .get()
                        .memberEpoch();
        scenario.topics().completeLookups();
        scenario.topics().lookupsSucceed(true);
        var heartbeat =
                new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(epoch);

        send(heartbeat).get();
        scenario.topics().completeLookups();
        assertThat(send(heartbeat).get().memberEpoch()).isEqualTo(epoch);

        scenario.advance(10_000);
        send(heartbeat).get();
        scenario.topics().completeLookups();
        assertThat(partitions(send(heartbeat).get())).isEqualTo(4);
    }

    /// Apache Kafka cannot load a log in which a partition has two owners.
    @Test
    void doesNotUpgradeClassicGroupWithSharedPartitions() {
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

        var response = classic.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("c"));

        assertThat(ErrorCode.of(response.get().errorCode()))
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(response.get().errorMessage()).endsWith("gives a partition to several members.");
        assertThat(classic.list(List.of(), List.of("classic"))).hasSize(1);
    }

    @Test
    void emptyGroupBecomesClassicAndKeepsOffsets() {
        int epoch = send(joinRequest("m")).get().memberEpoch();
        commit(epoch, 0).get();
        send(new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(-1)).get();

        var joined = scenario.joinNew();
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);

        assertThat(joined.get().errorCode()).isZero();
        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);
        assertThat(scenario.committedOffset()).isEqualTo(7);
        assertThat(scenario.failover().list(List.of(), List.of("classic"))).hasSize(1);
    }

    @Test
    void newClassicMemberGetsMemberIdRequired() {
        send(joinRequest("m")).get();

        var first = scenario.join(classic("", null), 9).get();
        assertThat(ErrorCode.of(first.errorCode())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        var second = scenario.join(classic(first.memberId(), null), 9).get();

        assertThat(second.errorCode()).isZero();
        assertThat(scenario.list(List.of(), List.of("consumer"))).hasSize(1);
    }

    @Test
    void downgradesWhenClassicMemberReplacesLastConsumerMember() {
        send(joinRequest("m").instanceId("one")).get();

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
    void rebalanceAfterDowngradeSurvivesFailover() {
        send(joinRequest("m")).get();
        String memberId = scenario.join(classic("", null), 9).get().memberId();
        int generation = scenario.join(classic(memberId, null), 9).get().generationId();
        send(joinRequest("m").memberEpoch(-1)).get();
        assertThat(scenario.list(List.of(), List.of("classic"))).hasSize(1);

        ErrorCode response = scenario.failover().heartbeat(memberId, null, generation);

        assertThat(response).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void rejectsClassicMemberWhenMigrationIsDisabled() {
        var withoutMigration =
                new GroupScenario(100, MigrationPolicy.DISABLED, List.of(), new ScenarioTopics());
        withoutMigration.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("m")).get();

        assertThat(ErrorCode.of(withoutMigration.join(classic("", null), 9).get().errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reassignsPartitionsOfAMemberWhosePatternMatchesNothing(boolean lookupSucceeds) {
        send(joinRequest("a").subscribedTopicNames(null).subscribedTopicRegex("t")).get();
        send(joinRequest("b").subscribedTopicNames(null).subscribedTopicRegex("t")).get();
        scenario.topics().completeLookups();
        assertThat(partitions(send(joinRequest("a").subscribedTopicNames(List.of())).get()))
                .isEqualTo(2);
        scenario.advance(10_001);
        scenario.topics().lookupsSucceed(lookupSucceeds);

        send(joinRequest("b").subscribedTopicNames(null).subscribedTopicRegex("nothing")).get();
        scenario.topics().completeLookups();

        assertThat(partitions(send(joinRequest("a").subscribedTopicNames(List.of())).get()))
                .isEqualTo(4);
    }

    @Test
    void raisesEpochOnlyWhenThePreferredAssignorChanges() {
        int epoch = send(joinRequest("m")).get().memberEpoch();

        assertThat(send(joinRequest("m").serverAssignor("uniform")).get().memberEpoch())
                .isEqualTo(epoch);
        assertThat(send(joinRequest("m").serverAssignor("range")).get().memberEpoch())
                .isEqualTo(epoch + 1);
    }

    @Test
    void staticMemberReturnsToAFullGroupWithEitherProtocol() {
        send(joinRequest("m").instanceId("one")).get();
        GroupScenario full = scenario.failover(1, MigrationPolicy.UPGRADE);
        Function<ConsumerGroupHeartbeatRequest, ErrorCode> heartbeat =
                q -> ErrorCode.of(full.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, q).get().errorCode());

        assertThat(heartbeat.apply(joinRequest("n").instanceId("one")))
                .isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
        assertThat(heartbeat.apply(joinRequest("m").instanceId("one").memberEpoch(-2)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(heartbeat.apply(joinRequest("n").instanceId("two")))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(heartbeat.apply(joinRequest("n").instanceId("one"))).isEqualTo(ErrorCode.NONE);
        assertThat(ErrorCode.of(full.join(classic("", "two"), 9).get().errorCode()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(full.join(classic("", "one"), 9).get().errorCode()).isZero();
    }

    @Test
    void staticMemberUpgradesAFullClassicGroup() {
        var full = new GroupScenario(1, MigrationPolicy.UPGRADE, List.of(), scenario.topics());
        full.join(classic("", "one"), 9);
        full.advance(GroupScenario.INITIAL_DELAY_MS);

        var other = full.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("m").instanceId("two"));
        var same = full.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("m").instanceId("one"));

        assertThat(ErrorCode.of(other.get().errorCode()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(same.get().errorCode()).isZero();
    }

    @Test
    void upgradesAClassicGroupWhoseMembersLeftDuringItsFirstRebalance() {
        scenario.join(classic("", "one"), 9);
        scenario.leave("", "one");

        var joined = send(joinRequest("m"));
        scenario.advance(GroupScenario.INITIAL_DELAY_MS);

        assertThat(joined.get().errorCode()).isZero();
        assertThat(scenario.list(List.of(), List.of("consumer"))).hasSize(1);
    }

    @Test
    void readsClassicSubscriptionOnlyAfterTheMemberHasItsId() {
        send(joinRequest("m")).get();
        JoinGroupRequest unreadable = classic("", null);
        unreadable.protocols().getFirst().metadata(new byte[0]);

        var first = scenario.join(unreadable, 4).get();
        var second = scenario.join(unreadable.memberId(first.memberId()), 4).get();

        assertThat(ErrorCode.of(first.errorCode())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        assertThat(first.memberId()).isNotEmpty();
        assertThat(ErrorCode.of(second.errorCode()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @ParameterizedTest
    @CsvSource({"other, two", "range, one"})
    void keepsLoadedGroupWhoseMembersCannotFormAClassicGroup(String protocol, String instanceId) {
        send(joinRequest("m")).get();
        scenario.join(classic("", "one"), 9).get();
        scenario.join(classic("", "two"), 9).get();
        for (CoordinatorRecord record : scenario.log()) {
            if (record.value() instanceof ConsumerGroupMemberMetadataValue member
                    && "two".equals(member.instanceId())) {
                member.instanceId(instanceId);
                Objects.requireNonNull(member.classicMemberMetadata())
                        .supportedProtocols()
                        .getFirst()
                        .name(protocol);
            }
        }
        GroupScenario loaded = scenario.failover();

        var left = loaded.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("m").memberEpoch(-1));

        assertThat(left.get().errorCode()).isZero();
        assertThat(loaded.list(List.of(), List.of("consumer"))).hasSize(1);
    }

    @Test
    void downgradeRebalancesWhileAMemberWaitsForPartitions() {
        send(joinRequest("m").instanceId("one")).get();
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

    @Test
    void compactionDuringLoadGivesNoPartitionASecondOwner() {
        int a = send(joinRequest("a")).get().memberEpoch();
        int b = send(joinRequest("b").instanceId("static")).get().memberEpoch();
        // All partitions pass from a to b, which then restarts.
        var idle = joinRequest("a").subscribedTopicNames(List.of("other"));
        a = send(idle.memberEpoch(a)).get().memberEpoch();
        send(idle.memberEpoch(a));
        assertThat(partitions(send(joinRequest("b").instanceId("static").memberEpoch(b)).get()))
                .isEqualTo(4);
        send(joinRequest("b").instanceId("static").memberEpoch(-2));
        send(idle.memberEpoch(-1));

        for (int loaded = 0; loaded <= scenario.log().size(); loaded++) {
            var joined =
                    scenario.failoverDuringCompaction(loaded)
                            .send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest("c"));

            assertThat(partitions(joined.get())).as("compacted after %d records", loaded).isZero();
        }
    }
}
