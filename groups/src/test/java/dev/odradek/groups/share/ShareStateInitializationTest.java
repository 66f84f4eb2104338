package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioShareStates.PendingStateRequest;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the offsets and epochs with which a group initializes its partitions when requests to the
/// share coordinators fail, are late, or find the state of a deleted group.
class ShareStateInitializationTest {
    private GroupScenario scenario = new GroupScenario();

    ShareStateInitializationTest() {
        scenario.topics().put("t", 2);
    }

    private ShareGroupHeartbeatResponse heartbeat(String memberId, int epoch) {
        var request =
                new ShareGroupHeartbeatRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .memberEpoch(epoch)
                        .subscribedTopicNames(List.of("t"));
        return scenario.send(Apis.SHARE_GROUP_HEARTBEAT, 1, request).get();
    }

    /// Joins or rejoins, and returns the member's partitions.
    private List<Integer> join() {
        var assignment = heartbeat("a", 0).assignment();
        return assignment == null
                ? List.of()
                : assignment.topicPartitions().stream()
                        .flatMap(t -> t.partitions().stream())
                        .toList();
    }

    private void leave() {
        heartbeat("a", -1);
    }

    /// Removes and returns the only pending request.
    private PendingStateRequest request() {
        assertThat(scenario.shareStates().pendingRequests()).hasSize(1);
        return scenario.shareStates().pendingRequests().removeFirst();
    }

    private static Map<Integer, Long> offsets(PendingStateRequest request) {
        assertThat(request.isDelete()).isFalse();
        assertThat(request.partitions()).hasSize(1);
        return request.partitions().values().iterator().next();
    }

    private void joinAndInitialize() {
        join();
        request().respond(ErrorCode.NONE);
        assertThat(join()).containsExactly(0, 1);
    }

    private CapturedResponse<AlterShareGroupOffsetsResponse> reset(long offset) {
        var topic = new AlterShareGroupOffsetsRequestTopic().topicName("t");
        topic.partitions()
                .add(
                        new AlterShareGroupOffsetsRequestPartition()
                                .partitionIndex(0)
                                .startOffset(offset));
        return scenario.send(
                Apis.ALTER_SHARE_GROUP_OFFSETS,
                0,
                new AlterShareGroupOffsetsRequest().groupId("g").topics(List.of(topic)));
    }

    private static ErrorCode error(CapturedResponse<AlterShareGroupOffsetsResponse> pending) {
        return ErrorCode.of(
                pending.get().responses().getFirst().partitions().getFirst().errorCode());
    }

    private void deleteOffsets() {
        var topic = new DeleteShareGroupOffsetsRequestTopic().topicName("t");
        scenario.send(
                Apis.DELETE_SHARE_GROUP_OFFSETS,
                0,
                new DeleteShareGroupOffsetsRequest().groupId("g").topics(List.of(topic)));
    }

    @Test
    void addedPartitionStartsAtZeroAlsoAfterFailureAndFailover() {
        joinAndInitialize();
        scenario.topics().put("t", 3);

        join();
        PendingStateRequest first = request();
        first.respond(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        join();
        PendingStateRequest retry = request();
        scenario = scenario.failover();
        join();

        assertThat(List.of(first, retry, request()))
                .allSatisfy(each -> assertThat(offsets(each)).isEqualTo(Map.of(2, 0L)));
    }

    @Test
    void newTopicFollowsAutoOffsetResetAlsoWhenRetried() {
        join();
        PendingStateRequest first = request();
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        heartbeat("b", 0);
        PendingStateRequest retry = request();
        scenario = scenario.failover();
        join();

        assertThat(retry.stateEpoch()).isEqualTo(first.stateEpoch());
        assertThat(List.of(first, retry, request()))
                .allSatisfy(each -> assertThat(offsets(each)).isEqualTo(Map.of(0, -1L, 1, -1L)));
    }

    @Test
    void partitionAddedDuringFirstInitializationStartsAtZero() {
        join();
        request();
        scenario.topics().put("t", 3);

        join();

        assertThat(offsets(request())).isEqualTo(Map.of(2, 0L));
    }

    @Test
    void eachResetHasHigherEpoch() {
        reset(5);
        PendingStateRequest first = request();
        first.respond(ErrorCode.NONE);
        scenario = scenario.failover();

        reset(8);

        assertThat(request().stateEpoch()).isGreaterThan(first.stateEpoch());
    }

    @Test
    void retryDoesNotOverwriteResetInFlight() {
        reset(5);
        request();
        scenario.advance(GroupScenario.SHARE_RETRY_MS);

        join();

        assertThat(offsets(request())).containsEntry(0, 5L);
    }

    @Test
    void supersededInitializationDoesNotMakePartitionAssignable() {
        join();
        PendingStateRequest first = request();
        leave();
        reset(5);
        PendingStateRequest reset = request();

        first.respond(ErrorCode.NONE);
        assertThat(join()).containsExactly(1);
        reset.respond(ErrorCode.NONE);

        assertThat(join()).containsExactly(0, 1);
    }

    @Test
    void deletionWaitsForInitializationInFlight() {
        join();
        PendingStateRequest initialization = request();
        leave();

        var deletion =
                scenario.send(
                        Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));
        assertThat(scenario.shareStates().pendingRequests()).isEmpty();
        initialization.respond(ErrorCode.NONE);
        request().respond(ErrorCode.NONE);

        assertThat(deletion.get().results().getFirst().errorCode()).isZero();
    }

    @Test
    void initializationWaitsForDeletionInFlight() {
        joinAndInitialize();
        leave();
        deleteOffsets();
        PendingStateRequest deletion = request();

        assertThat(join()).isEmpty();
        assertThat(scenario.shareStates().pendingRequests()).isEmpty();
        deletion.respond(ErrorCode.NONE);
        PendingStateRequest initialization = request();
        initialization.respond(ErrorCode.NONE);

        assertThat(offsets(initialization)).isEqualTo(Map.of(0, -1L, 1, -1L));
        assertThat(join()).containsExactly(0, 1);
    }

    @Test
    void resetInFlightDoesNotOutliveDeletionOfOffsets() {
        joinAndInitialize();
        leave();
        reset(5);
        PendingStateRequest reset = request();
        deleteOffsets();

        reset.respond(ErrorCode.NONE);
        request().respond(ErrorCode.NONE);

        assertThat(join()).isEmpty();
        assertThat(offsets(request())).isEqualTo(Map.of(0, -1L, 1, -1L));
    }

    @Test
    void newGroupOvertakesEpochOfDeletedGroup() {
        join();

        request().respond(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(40, -1);
        PendingStateRequest retry = request();
        retry.respond(ErrorCode.NONE);

        assertThat(retry.stateEpoch()).isEqualTo(41);
        assertThat(join()).containsExactly(0, 1);
        leave();
        scenario = scenario.failover();
        reset(5);
        assertThat(request().stateEpoch()).isGreaterThan(41);
    }

    @Test
    void resetOvertakesEpochOfDeletedGroupOnce() {
        var succeeds = reset(5);
        request().respond(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(40, 9);
        PendingStateRequest retry = request();
        retry.respond(ErrorCode.NONE);
        assertThat(offsets(retry)).isEqualTo(Map.of(0, 5L));
        assertThat(error(succeeds)).isEqualTo(ErrorCode.NONE);

        var fails = reset(6);
        request().respond(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(50, 9);
        request().respond(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(error(fails)).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void sendsNoRequestForTopicDeletedWhileGroupHadNoCoordinator() {
        joinAndInitialize();
        scenario.topics().delete("t");
        scenario = scenario.failover();
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        join();
        leave();

        var deletion =
                scenario.send(
                        Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));

        assertThat(deletion.get().results().getFirst().errorCode()).isZero();
        assertThat(scenario.shareStates().summarizeAll(0, -1)).isZero();
    }

    @Test
    void restoresStateThatLateDeletionRemoved() {
        joinAndInitialize();
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        join();
        join();
        assertThat(scenario.shareStates().summarizeAll(2, -1)).isEqualTo(1);
        assertThat(scenario.shareStates().pendingRequests()).isEmpty();

        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        join();
        scenario.shareStates().summarizeAll(0, -1);

        assertThat(offsets(request())).isEqualTo(Map.of(0, -1L, 1, -1L));
    }
}
