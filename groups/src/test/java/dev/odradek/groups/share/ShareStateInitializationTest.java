package dev.odradek.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.Reply;
import dev.odradek.groups.ScenarioShareStates.Question;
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
        return scenario.ask(Apis.SHARE_GROUP_HEARTBEAT, 1, request).get();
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
    private Question request() {
        assertThat(scenario.shareStates().questions()).hasSize(1);
        return scenario.shareStates().questions().removeFirst();
    }

    private static Map<Integer, Long> offsets(Question request) {
        assertThat(request.deletes()).isFalse();
        assertThat(request.partitions()).hasSize(1);
        return request.partitions().values().iterator().next();
    }

    private void joinAndInitialize() {
        join();
        request().answer(ErrorCode.NONE);
        assertThat(join()).containsExactly(0, 1);
    }

    private Reply<AlterShareGroupOffsetsResponse> reset(long offset) {
        var topic = new AlterShareGroupOffsetsRequestTopic().topicName("t");
        topic.partitions()
                .add(
                        new AlterShareGroupOffsetsRequestPartition()
                                .partitionIndex(0)
                                .startOffset(offset));
        return scenario.ask(
                Apis.ALTER_SHARE_GROUP_OFFSETS,
                0,
                new AlterShareGroupOffsetsRequest().groupId("g").topics(List.of(topic)));
    }

    private static ErrorCode error(Reply<AlterShareGroupOffsetsResponse> reply) {
        return ErrorCode.of(reply.get().responses().getFirst().partitions().getFirst().errorCode());
    }

    private void deleteOffsets() {
        var topic = new DeleteShareGroupOffsetsRequestTopic().topicName("t");
        scenario.ask(
                Apis.DELETE_SHARE_GROUP_OFFSETS,
                0,
                new DeleteShareGroupOffsetsRequest().groupId("g").topics(List.of(topic)));
    }

    @Test
    void addedPartitionStartsAtZeroAlsoAfterFailureAndFailover() {
        joinAndInitialize();
        scenario.topics().put("t", 3);

        join();
        Question first = request();
        first.answer(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        join();
        Question retry = request();
        scenario = scenario.failover();
        join();

        assertThat(List.of(first, retry, request()))
                .allSatisfy(each -> assertThat(offsets(each)).isEqualTo(Map.of(2, 0L)));
    }

    @Test
    void newTopicFollowsAutoOffsetResetAlsoWhenRetried() {
        join();
        Question first = request();
        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        heartbeat("b", 0);
        Question retry = request();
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
        Question first = request();
        first.answer(ErrorCode.NONE);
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
        Question first = request();
        leave();
        reset(5);
        Question reset = request();

        first.answer(ErrorCode.NONE);
        assertThat(join()).containsExactly(1);
        reset.answer(ErrorCode.NONE);

        assertThat(join()).containsExactly(0, 1);
    }

    @Test
    void deletionWaitsForInitializationInFlight() {
        join();
        Question initialization = request();
        leave();

        var deletion =
                scenario.ask(
                        Apis.DELETE_GROUPS, 2, new DeleteGroupsRequest().groupsNames(List.of("g")));
        assertThat(scenario.shareStates().questions()).isEmpty();
        initialization.answer(ErrorCode.NONE);
        request().answer(ErrorCode.NONE);

        assertThat(deletion.get().results().getFirst().errorCode()).isZero();
    }

    @Test
    void initializationWaitsForDeletionInFlight() {
        joinAndInitialize();
        leave();
        deleteOffsets();
        Question deletion = request();

        assertThat(join()).isEmpty();
        assertThat(scenario.shareStates().questions()).isEmpty();
        deletion.answer(ErrorCode.NONE);
        Question initialization = request();
        initialization.answer(ErrorCode.NONE);

        assertThat(offsets(initialization)).isEqualTo(Map.of(0, -1L, 1, -1L));
        assertThat(join()).containsExactly(0, 1);
    }

    @Test
    void resetInFlightDoesNotOutliveDeletionOfOffsets() {
        joinAndInitialize();
        leave();
        reset(5);
        Question reset = request();
        deleteOffsets();

        reset.answer(ErrorCode.NONE);
        request().answer(ErrorCode.NONE);

        assertThat(join()).isEmpty();
        assertThat(offsets(request())).isEqualTo(Map.of(0, -1L, 1, -1L));
    }

    @Test
    void newGroupOvertakesEpochOfDeletedGroup() {
        join();

        request().answer(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(40, -1);
        Question retry = request();
        retry.answer(ErrorCode.NONE);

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
        request().answer(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(40, 9);
        Question retry = request();
        retry.answer(ErrorCode.NONE);
        assertThat(offsets(retry)).isEqualTo(Map.of(0, 5L));
        assertThat(error(succeeds)).isEqualTo(ErrorCode.NONE);

        var fails = reset(6);
        request().answer(ErrorCode.FENCED_STATE_EPOCH);
        scenario.shareStates().summarizeAll(50, 9);
        request().answer(ErrorCode.FENCED_STATE_EPOCH);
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
                scenario.ask(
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
        assertThat(scenario.shareStates().questions()).isEmpty();

        scenario.advance(GroupScenario.SHARE_RETRY_MS);
        join();
        scenario.shareStates().summarizeAll(0, -1);

        assertThat(offsets(request())).isEqualTo(Map.of(0, -1L, 1, -1L));
    }
}
