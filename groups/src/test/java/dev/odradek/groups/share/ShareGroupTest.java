package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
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
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private ShareGroupHeartbeatResponse heartbeat(
            GroupScenario shard, ShareGroupHeartbeatRequest q) {
        return shard.send(Apis.SHARE_GROUP_HEARTBEAT, 1, q).get();
    }

    private ShareGroupHeartbeatResponse join(String memberId) {
        return heartbeat(scenario, request(memberId, 0, "t"));
    }

    /// Joins a single member, waits until it has all partitions, and returns its epoch.
    private int joinAlone(String memberId) {
        int epoch = join(memberId).memberEpoch();
        scenario.shareStates().respondToAll(ErrorCode.NONE);
        ShareGroupHeartbeatResponse response = heartbeat(scenario, request(memberId, epoch, null));
        assertThat(partitions(response)).containsExactly(0, 1, 2, 3);
        return response.memberEpoch();
    }

    private void leave(String memberId) {
        assertThat(heartbeat(scenario, request(memberId, -1, null)).errorCode()).isZero();
    }

    private static List<Integer> partitions(ShareGroupHeartbeatResponse response) {
        var partitions = new ArrayList<Integer>();
        if (response.assignment() != null) {
            response.assignment()
                    .topicPartitions()
                    .forEach(topic -> partitions.addAll(topic.partitions()));
        }
        return partitions;
    }

    // Membership.

    @Test
    void assignsPartitionsAfterShareStateIsInitialized() {
        ShareGroupHeartbeatResponse first = join("a");

        assertThat(partitions(first)).isEmpty();
        assertThat(scenario.shareStates().pendingRequests()).hasSize(1);
        scenario.shareStates().respondToAll(ErrorCode.NONE);
        assertThat(partitions(heartbeat(scenario, request("a", first.memberEpoch(), null))))
                .containsExactly(0, 1, 2, 3);
        assertThat(scenario.counts()).containsEntry(GroupEvent.SHARE_REBALANCE, 2);
    }

    @Test
    void usesConfiguredAssignor() {
        var shard = new GroupScenario(new RackAssignor());
        shard.topics().put("t", 2);
        heartbeat(shard, request("a", 0, "t").rackId("near"));
        shard.shareStates().respondToAll(ErrorCode.NONE);

        assertThat(partitions(heartbeat(shard, request("b", 0, "t").rackId("far")))).isEmpty();
        assertThat(partitions(heartbeat(shard, request("a", 0, "t")))).containsExactly(0, 1);
        var describe = new ShareGroupDescribeRequest().groupIds(List.of("g"));
        assertThat(shard.send(Apis.SHARE_GROUP_DESCRIBE, 1, describe).get().groups())
                .extracting(group -> group.assignorName())
                .containsExactly("rack");
    }

    /// Gives every assignable partition to the members in the rack "near".
    private static final class RackAssignor implements ShareAssignor {
        @Override
        public String name() {
            return "rack";
        }

        @Override
        public Map<String, Map<Uuid, Set<Integer>>> assign(
                GroupSpec group, Map<Uuid, Set<Integer>> assignable) {
            var assignments = new HashMap<String, Map<Uuid, Set<Integer>>>();
            group.members().keySet().stream()
                    .filter(id -> "near".equals(group.racks().ofMember(id)))
                    .forEach(id -> assignments.put(id, assignable));
            return assignments;
        }
    }

    @Test
    void membersShareSinglePartition() {
        scenario.topics().put("one", 1);
        for (String member : List.of("a", "b")) {
            heartbeat(scenario, request(member, 0, "one"));
        }
        scenario.shareStates().respondToAll(ErrorCode.NONE);

        for (String member : List.of("a", "b")) {
            assertThat(partitions(heartbeat(scenario, request(member, 0, "one"))))
                    .containsExactly(0);
        }
    }

    @Test
    void retriesFailedInitializationOnNextHeartbeat() {
        int epoch = join("a").memberEpoch();
        scenario.shareStates().respondToAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        heartbeat(scenario, request("a", epoch, null));

        assertThat(scenario.shareStates().pendingRequests()).hasSize(1);
    }

    @Test
    void retriesPendingInitializationAfterRetryInterval() {
        int epoch = join("a").memberEpoch();

        heartbeat(scenario, request("a", epoch, null));
        assertThat(scenario.shareStates().pendingRequests()).hasSize(1);
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        heartbeat(scenario, request("a", epoch, null));

        assertThat(scenario.shareStates().pendingRequests()).hasSize(2);
    }

    @Test
    void retriesPendingInitializationAfterTheClockWasSetBack() {
        int epoch = join("a").memberEpoch();
        scenario.setClockBack(600_000);

        heartbeat(scenario, request("a", epoch, null));
        heartbeat(scenario, request("a", epoch, null));

        assertThat(scenario.shareStates().pendingRequests()).hasSize(2);
    }

    @Test
    void newCoordinatorRetriesInitializationImmediately() {
        int epoch = join("a").memberEpoch();

        GroupScenario next = scenario.failover();
        heartbeat(next, request("a", epoch, null));

        assertThat(next.shareStates().pendingRequests()).hasSize(1);
    }

    @Test
    void removesMemberAfterSessionTimeout() {
        joinAlone("a");

        scenario.advance(SESSION_MS);

        assertThat(scenario.logMessages())
                .singleElement()
                .asString()
                .contains("Member a in group g has failed and was removed");
        assertThat(heartbeat(scenario, request("a", 2, null)).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    void retriesMemberRemovalAfterFailedAppend() {
        joinAlone("a");

        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.advance(SESSION_MS);
        assertThat(scenario.list(List.of("Stable"), List.of("share"))).hasSize(1);
        scenario.failAppends(null);
        scenario.advance(SESSION_MS);

        assertThat(scenario.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void failoverRestartsSessionTimers() {
        int epoch = joinAlone("a");

        GroupScenario next = scenario.failover();
        assertThat(heartbeat(next, request("a", epoch, null)).errorCode()).isZero();
        next.advance(SESSION_MS);

        assertThat(next.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void assignsTopicRecreatedDuringFailoverOnce() {
        int epoch = joinAlone("a");
        scenario.topics().delete("t");
        scenario.topics().put("t", 1);

        GroupScenario next = scenario.failover();
        epoch = heartbeat(next, request("a", epoch, null)).memberEpoch();
        next.shareStates().respondToAll(ErrorCode.NONE);
        ShareGroupHeartbeatResponse assigned = heartbeat(next, request("a", epoch, null));

        assertThat(partitions(assigned)).containsExactly(0);
        assertThat(heartbeat(next, request("a", assigned.memberEpoch(), null)).memberEpoch())
                .isEqualTo(assigned.memberEpoch());
    }

    @Test
    void rejectsInvalidHeartbeatRequests() {
        assertThat(validationError(request("", 0, "t")))
                .isEqualTo("Invalid member id in the request.");
        assertThat(validationError(request("x".repeat(37), 0, "t")))
                .isEqualTo("Invalid member id in the request.");
        assertThat(validationError(request(" ", 0, "t"))).isEqualTo("MemberId can't be empty.");
        assertThat(validationError(request("a", 0, "t").groupId("")))
                .isEqualTo("GroupId can't be empty.");
        assertThat(validationError(request("a", 0, "t").rackId("")))
                .isEqualTo("RackId can't be empty.");
        assertThat(validationError(request("a", 0, null)))
                .isEqualTo("SubscribedTopicNames must be set in first request.");
        assertThat(validationError(request("a", -2, null))).isEqualTo("MemberEpoch is invalid.");
        assertThat(ShareGroupHeartbeat.checkRequest(request("a", 0, "t"))).isNull();
    }

    private static @Nullable String validationError(ShareGroupHeartbeatRequest request) {
        ShareGroupHeartbeatResponse rejection = ShareGroupHeartbeat.checkRequest(request);
        return rejection == null ? null : rejection.errorMessage();
    }

    // Admin operations.

    private GroupScenario.CapturedResponse<DeleteGroupsResponse> deleteGroup() {
        return scenario.send(
                Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));
    }

    private static short error(GroupScenario.CapturedResponse<DeleteGroupsResponse> pending) {
        return pending.get().results().getFirst().errorCode();
    }

    @Test
    void deletesShareStateBeforeGroup() {
        joinAlone("a");
        assertThat(error(deleteGroup())).isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
        leave("a");

        var pending = deleteGroup();

        assertThat(pending.isDone()).isFalse();
        assertThat(scenario.shareStates().pendingRequests())
                .singleElement()
                .matches(stateRequest -> stateRequest.isDelete());
        scenario.shareStates().respondToAll(ErrorCode.NONE);
        assertThat(error(pending)).isZero();
        assertThat(scenario.list(List.of(), List.of())).isEmpty();
        assertThat(scenario.failover().list(List.of(), List.of())).isEmpty();
    }

    @Test
    void keepsGroupIfStateDeletionFails() {
        joinAlone("a");
        leave("a");

        var failed = deleteGroup();
        scenario.shareStates().respondToAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(error(failed)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        var again = deleteGroup();
        assertThat(scenario.shareStates().pendingRequests()).hasSize(1);
        scenario.shareStates().respondToAll(ErrorCode.NONE);
        assertThat(error(again)).isZero();
    }

    @Test
    void unloadFailsPendingDeletionWithNotCoordinator() {
        joinAlone("a");
        leave("a");
        var pending = deleteGroup();

        scenario.shard().unload(scenario.nowMs());

        assertThat(pending.failure()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void doesNotDeleteStateWhenAppendFails() {
        joinAlone("a");
        leave("a");
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        var pending = deleteGroup();

        assertThat(pending.isFailed()).isTrue();
        assertThat(scenario.shareStates().pendingRequests()).isEmpty();
    }

    private GroupScenario.CapturedResponse<AlterShareGroupOffsetsResponse> alter(
            int... partitions) {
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
        return scenario.send(Apis.ALTER_SHARE_GROUP_OFFSETS, 0, request);
    }

    private List<Integer> initialized() {
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups().add(new DescribeShareGroupOffsetsRequestGroup().groupId("g").topics(null));
        var partitions = new ArrayList<Integer>();
        scenario.send(Apis.DESCRIBE_SHARE_GROUP_OFFSETS, 1, request)
                .get()
                .groups()
                .getFirst()
                .topics()
                .forEach(t -> t.partitions().forEach(p -> partitions.add(p.partitionIndex())));
        return partitions;
    }

    @Test
    void alterOffsetsCreatesGroup() {
        var pending = alter(1, 4, -1);
        assertThat(scenario.shareStates().pendingRequests().getFirst().partitions().values())
                .singleElement()
                .hasToString("{1=7}");
        assertThat(pending.isDone()).isFalse();
        scenario.shareStates().respondToAll(ErrorCode.NONE);

        var result = pending.get().responses().getFirst();
        assertThat(result.topicId()).isEqualTo(ScenarioTopics.id("t"));
        assertThat(result.partitions())
                .extracting(p -> ErrorCode.of(p.errorCode()))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(initialized()).containsExactly(1);
        assertThat(scenario.list(List.of("Empty"), List.of("share"))).hasSize(1);
    }

    @Test
    void alterOffsetsReturnsShareCoordinatorError() {
        var pending = alter(0);
        scenario.shareStates().respondToAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(pending.get().responses().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(initialized()).isEmpty();
    }

    @Test
    void rejectsOffsetChangesForNonEmptyGroup() {
        joinAlone("a");

        assertThat(alter(0).get().errorCode()).isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
        assertThat(deleteOffsets("t").get().errorCode())
                .isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
    }

    private GroupScenario.CapturedResponse<DeleteShareGroupOffsetsResponse> deleteOffsets(
            String... topics) {
        var request = new DeleteShareGroupOffsetsRequest().groupId("g");
        for (String topic : topics) {
            request.topics().add(new DeleteShareGroupOffsetsRequestTopic().topicName(topic));
        }
        return scenario.send(Apis.DELETE_SHARE_GROUP_OFFSETS, 0, request);
    }

    @Test
    void deletesOffsetsByTopic() {
        assertThat(deleteOffsets("t").get().errorMessage()).isEqualTo("Group g not found.");
        joinAlone("a");
        leave("a");
        scenario.topics().put("unread", 1);

        var pending = deleteOffsets("t", "unread", "nowhere");
        assertThat(initialized()).isEmpty();
        scenario.shareStates().respondToAll(ErrorCode.NONE);

        assertThat(pending.get().responses())
                .extracting(t -> t.topicName() + " " + t.errorMessage())
                .containsExactly(
                        "t null",
                        "unread There is no offset information to delete.",
                        "nowhere " + ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.message());
    }

    @Test
    void failedOffsetDeletionCanBeRetried() {
        joinAlone("a");
        leave("a");

        var failed = deleteOffsets("t");
        scenario.shareStates().respondToAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(failed.get().responses().getFirst().errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        var again = deleteOffsets("t");
        scenario.shareStates().respondToAll(ErrorCode.NONE);

        assertThat(again.get().responses().getFirst().errorCode()).isZero();
    }
}
