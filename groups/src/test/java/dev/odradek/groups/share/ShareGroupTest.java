package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests a single share group `g`, with share coordinators that the test controls.
class ShareGroupTest {
    private static final int SESSION_MS = GroupScenario.CONSUMER_TIMES.sessionTimeoutMs();

    private final GroupScenario scenario = new GroupScenario();

    ShareGroupTest() {
        scenario.topics().put("t", 4);
    }

    private static ShareGroupHeartbeatRequest request(
            String memberId, int epoch, @Nullable String topic) {
        return new ShareGroupHeartbeatRequest()
                .groupId("g")
                .memberId(memberId)
                .memberEpoch(epoch)
                .subscribedTopicNames(topic == null ? null : List.of(topic));
    }

    private ShareGroupHeartbeatResponse beat(GroupScenario shard, ShareGroupHeartbeatRequest q) {
        return shard.ask(Apis.SHARE_GROUP_HEARTBEAT, 1, q).get();
    }

    private ShareGroupHeartbeatResponse join(String memberId) {
        return beat(scenario, request(memberId, 0, "t"));
    }

    /// Joins a single member, waits until it has all partitions, and returns its epoch.
    private int joinAlone(String memberId) {
        int epoch = join(memberId).memberEpoch();
        scenario.shareStates().answerAll(ErrorCode.NONE);
        ShareGroupHeartbeatResponse answer = beat(scenario, request(memberId, epoch, null));
        assertThat(partitions(answer)).containsExactly(0, 1, 2, 3);
        return answer.memberEpoch();
    }

    private void leave(String memberId) {
        assertThat(beat(scenario, request(memberId, -1, null)).errorCode()).isZero();
    }

    private static List<Integer> partitions(ShareGroupHeartbeatResponse answer) {
        var partitions = new ArrayList<Integer>();
        if (answer.assignment() != null) {
            answer.assignment()
                    .topicPartitions()
                    .forEach(topic -> partitions.addAll(topic.partitions()));
        }
        return partitions;
    }

    // Membership.

    @Test
    void membersGetPartitionsOnceShareCoordinatorsKeepState() {
        ShareGroupHeartbeatResponse first = join("a");

        assertThat(partitions(first)).isEmpty();
        assertThat(scenario.shareStates().questions()).hasSize(1);
        scenario.shareStates().answerAll(ErrorCode.NONE);
        assertThat(partitions(beat(scenario, request("a", first.memberEpoch(), null))))
                .containsExactly(0, 1, 2, 3);
        assertThat(scenario.counts()).containsEntry(GroupEvent.SHARE_REBALANCE, 2);
    }

    @Test
    void moreMembersThanPartitionsShareThem() {
        scenario.topics().put("one", 1);
        for (String member : List.of("a", "b")) {
            beat(scenario, request(member, 0, "one"));
        }
        scenario.shareStates().answerAll(ErrorCode.NONE);

        for (String member : List.of("a", "b")) {
            assertThat(partitions(beat(scenario, request(member, 0, "one")))).containsExactly(0);
        }
    }

    @Test
    void aRefusalIsAskedAgainWithTheNextHeartbeat() {
        int epoch = join("a").memberEpoch();
        scenario.shareStates().answerAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        beat(scenario, request("a", epoch, null));

        assertThat(scenario.shareStates().questions()).hasSize(1);
    }

    @Test
    void whatIsNotAnsweredIsAskedAgainAfterAWhile() {
        int epoch = join("a").memberEpoch();

        beat(scenario, request("a", epoch, null));
        assertThat(scenario.shareStates().questions()).hasSize(1);
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        beat(scenario, request("a", epoch, null));

        assertThat(scenario.shareStates().questions()).hasSize(2);
    }

    @Test
    void aNewCoordinatorAsksAtOnceWhatTheOldOneAsked() {
        int epoch = join("a").memberEpoch();

        GroupScenario next = scenario.failover();
        beat(next, request("a", epoch, null));

        assertThat(next.shareStates().questions()).hasSize(1);
    }

    @Test
    void aSilentMemberIsLost() {
        joinAlone("a");

        scenario.advance(SESSION_MS);

        assertThat(scenario.news()).singleElement().asString().contains("Member a in group g has failed and was removed");
        assertThat(beat(scenario, request("a", 2, null)).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    void aMemberStaysAwaitedWhenItsEndDoesNotReachTheLog() {
        joinAlone("a");

        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.advance(SESSION_MS);
        assertThat(scenario.list(List.of("Stable"), List.of("share"))).hasSize(1);
        scenario.failAppends(null);
        scenario.advance(SESSION_MS);

        assertThat(scenario.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void afterAFailoverMembersHaveTheirSessionTimeoutAgain() {
        int epoch = joinAlone("a");

        GroupScenario next = scenario.failover();
        assertThat(beat(next, request("a", epoch, null)).errorCode()).isZero();
        next.advance(SESSION_MS);

        assertThat(next.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void aTopicMadeAnewWhileThereWasNoCoordinatorIsAssignedOnce() {
        int epoch = joinAlone("a");
        scenario.topics().delete("t");
        scenario.topics().put("t", 1);

        GroupScenario next = scenario.failover();
        epoch = beat(next, request("a", epoch, null)).memberEpoch();
        next.shareStates().answerAll(ErrorCode.NONE);
        ShareGroupHeartbeatResponse assigned = beat(next, request("a", epoch, null));

        assertThat(partitions(assigned)).containsExactly(0);
        assertThat(beat(next, request("a", assigned.memberEpoch(), null)).memberEpoch())
                .isEqualTo(assigned.memberEpoch());
    }

    @Test
    void whatIsWrongWithAnyRequest() {
        assertThat(fault(request("", 0, "t"))).isEqualTo("Invalid member id in the request.");
        assertThat(fault(request("x".repeat(37), 0, "t")))
                .isEqualTo("Invalid member id in the request.");
        assertThat(fault(request(" ", 0, "t"))).isEqualTo("MemberId can't be empty.");
        assertThat(fault(request("a", 0, "t").groupId(""))).isEqualTo("GroupId can't be empty.");
        assertThat(fault(request("a", 0, "t").rackId(""))).isEqualTo("RackId can't be empty.");
        assertThat(fault(request("a", 0, null)))
                .isEqualTo("SubscribedTopicNames must be set in first request.");
        assertThat(fault(request("a", -2, null))).isEqualTo("MemberEpoch is invalid.");
        assertThat(ShareGroupHeartbeat.checkRequest(request("a", 0, "t"))).isNull();
    }

    private static @Nullable String fault(ShareGroupHeartbeatRequest request) {
        ShareGroupHeartbeatResponse refusal = ShareGroupHeartbeat.checkRequest(request);
        return refusal == null ? null : refusal.errorMessage();
    }

    // Admin operations.

    private GroupScenario.Reply<DeleteGroupsResponse> deleteGroup() {
        return scenario.ask(
                Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));
    }

    private static short error(GroupScenario.Reply<DeleteGroupsResponse> reply) {
        return reply.get().results().getFirst().errorCode();
    }

    @Test
    void aGroupIsDeletedAfterItsState() {
        joinAlone("a");
        assertThat(error(deleteGroup())).isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
        leave("a");

        var reply = deleteGroup();

        assertThat(reply.isGiven()).isFalse();
        assertThat(scenario.shareStates().questions())
                .singleElement()
                .matches(question -> question.deletes());
        scenario.shareStates().answerAll(ErrorCode.NONE);
        assertThat(error(reply)).isZero();
        assertThat(scenario.list(List.of(), List.of())).isEmpty();
        assertThat(scenario.failover().list(List.of(), List.of())).isEmpty();
    }

    @Test
    void aGroupStaysWhoseStateIsNotDeleted() {
        joinAlone("a");
        leave("a");

        var refused = deleteGroup();
        scenario.shareStates().answerAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(error(refused)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        var again = deleteGroup();
        assertThat(scenario.shareStates().questions()).hasSize(1);
        scenario.shareStates().answerAll(ErrorCode.NONE);
        assertThat(error(again)).isZero();
    }

    @Test
    void whoWaitsForShareCoordinatorsIsToldOfANewCoordinator() {
        joinAlone("a");
        leave("a");
        var reply = deleteGroup();

        scenario.shard().unload(scenario.nowMs());

        assertThat(reply.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void aDeletionThatIsNotWrittenIsNotAskedFor() {
        joinAlone("a");
        leave("a");
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        var reply = deleteGroup();

        assertThat(reply.isRefused()).isTrue();
        assertThat(scenario.shareStates().questions()).isEmpty();
    }

    private GroupScenario.Reply<AlterShareGroupOffsetsResponse> alter(int... partitions) {
        var topic = new AlterShareGroupOffsetsRequestTopic().topicName("t");
        for (int partition : partitions) {
            topic.partitions()
                    .add(
                            new AlterShareGroupOffsetsRequestPartition()
                                    .partitionIndex(partition)
                                    .startOffset(7));
        }
        var request = new AlterShareGroupOffsetsRequest().groupId("g");
        request.topics().add(topic);
        return scenario.ask(Apis.ALTER_SHARE_GROUP_OFFSETS, 0, request);
    }

    private List<Integer> initialized() {
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups().add(new DescribeShareGroupOffsetsRequestGroup().groupId("g").topics(null));
        var partitions = new ArrayList<Integer>();
        scenario.ask(Apis.DESCRIBE_SHARE_GROUP_OFFSETS, 1, request)
                .get()
                .groups()
                .getFirst()
                .topics()
                .forEach(t -> t.partitions().forEach(p -> partitions.add(p.partitionIndex())));
        return partitions;
    }

    @Test
    void offsetsMakeAGroup() {
        var reply = alter(1, 4, -1);
        assertThat(scenario.shareStates().questions().getFirst().partitions().values())
                .singleElement()
                .hasToString("{1=7}");
        assertThat(reply.isGiven()).isFalse();
        scenario.shareStates().answerAll(ErrorCode.NONE);

        var answered = reply.get().responses().getFirst();
        assertThat(answered.topicId()).isEqualTo(ScenarioTopics.id("t"));
        assertThat(answered.partitions())
                .extracting(p -> ErrorCode.of(p.errorCode()))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(initialized()).containsExactly(1);
        assertThat(scenario.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void offsetsThatShareCoordinatorsRefuseAreErrors() {
        var reply = alter(0);
        scenario.shareStates().answerAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(reply.get().responses().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(initialized()).isEmpty();
    }

    @Test
    void offsetsOfAGroupWithMembersStay() {
        joinAlone("a");

        assertThat(alter(0).get().errorCode()).isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
        assertThat(deleteOffsets("t").get().errorCode())
                .isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
    }

    private GroupScenario.Reply<DeleteShareGroupOffsetsResponse> deleteOffsets(String... topics) {
        var request = new DeleteShareGroupOffsetsRequest().groupId("g");
        for (String topic : topics) {
            request.topics().add(new DeleteShareGroupOffsetsRequestTopic().topicName(topic));
        }
        return scenario.ask(Apis.DELETE_SHARE_GROUP_OFFSETS, 0, request);
    }

    @Test
    void offsetsAreDeletedByTopic() {
        assertThat(deleteOffsets("t").get().errorMessage()).isEqualTo("Group g not found.");
        joinAlone("a");
        leave("a");
        scenario.topics().put("unread", 1);

        var reply = deleteOffsets("t", "unread", "nowhere");
        assertThat(initialized()).isEmpty();
        scenario.shareStates().answerAll(ErrorCode.NONE);

        assertThat(reply.get().responses())
                .extracting(t -> t.topicName() + " " + t.errorMessage())
                .containsExactly(
                        "t null",
                        "unread There is no offset information to delete.",
                        "nowhere " + ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.message());
    }

    @Test
    void aDeletionOfOffsetsThatFailsCanBeRepeated() {
        joinAlone("a");
        leave("a");

        var refused = deleteOffsets("t");
        scenario.shareStates().answerAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(refused.get().responses().getFirst().errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        var again = deleteOffsets("t");
        scenario.shareStates().answerAll(ErrorCode.NONE);

        assertThat(again.get().responses().getFirst().errorCode()).isZero();
    }
}
