package dev.odradek.groups.streams;

import static dev.odradek.groups.streams.StreamsRequests.counting;
import static dev.odradek.groups.streams.StreamsRequests.describeRequest;
import static dev.odradek.groups.streams.StreamsRequests.descriptionUpdate;
import static dev.odradek.groups.streams.StreamsRequests.heartbeat;
import static dev.odradek.groups.streams.StreamsRequests.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionGlobalStore;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionNode;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how the coordinator requests, stores, returns and deletes topology descriptions.
class TopologyDescriptionsTest {
    private static final int EXPIRY_CHECK_MS = 600_000;

    private final ScenarioDescriptions plugin = new ScenarioDescriptions();
    private GroupScenario scenario = new GroupScenario(plugin);
    private int epoch;

    /// Sends the next heartbeat of member `a`, and returns whether it is asked for the description.
    private boolean isAsked(int version) {
        var request = epoch == 0 ? joinRequest("a", counting()) : heartbeat("a", epoch);
        var response = scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, version, request).get();
        assertThat(response.errorCode()).isZero();
        epoch = response.memberEpoch();
        return response.topologyDescriptionRequired();
    }

    private int secondsUntilAsked() {
        for (int seconds = 1; seconds < 1_000; seconds++) {
            scenario.advance(1_000);
            if (isAsked(1)) {
                return seconds;
            }
        }
        return -1;
    }

    private CapturedResponse<StreamsGroupTopologyDescriptionUpdateResponse> send(
            StreamsGroupTopologyDescriptionUpdateRequest request) {
        return scenario.send(Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, request);
    }

    private ErrorCode errorOf(StreamsGroupTopologyDescriptionUpdateRequest request) {
        return ErrorCode.of(send(request).get().errorCode());
    }

    private CapturedResponse<StreamsGroupDescribeResponse> describe() {
        return scenario.send(Apis.STREAMS_GROUP_DESCRIBE, 1, describeRequest());
    }

    private static int status(CapturedResponse<StreamsGroupDescribeResponse> described) {
        return described.get().groups().getFirst().topologyDescriptionStatus();
    }

    private CapturedResponse<DeleteGroupsResponse> delete(int version) {
        return scenario.send(
                Apis.DELETE_GROUPS, version, new DeleteGroupsRequest().groupsNames(List.of("g")));
    }

    private void store() {
        assertThat(isAsked(1)).isTrue();
        var update = send(descriptionUpdate("a"));
        plugin.succeed();
        assertThat(update.get().errorCode()).isZero();
    }

    private void storeAndLeave() {
        store();
        scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, 1, heartbeat("a", -1)).get();
    }

    @Test
    void describesTheCommittedGroupWhileAJoinIsNotReplicated() {
        store();
        scenario.setAutoCommit(false);
        scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, 1, joinRequest("b", counting()));

        var described = describe();
        plugin.succeed();

        assertThat(described.get().groups().getFirst().members()).hasSize(1);
        assertThat(described.get().groups().getFirst().topologyDescription()).isNotNull();
    }

    private List<String> groupTypes() {
        return scenario.list(List.of(), List.of()).stream()
                .map(group -> group.groupType())
                .toList();
    }

    @Test
    void neitherRequestsNorAcceptsDescriptionWithoutPlugin() {
        scenario = new GroupScenario();
        var settings = new StreamsSettings(1, _ -> GroupScenario.STREAMS, null);

        assertThat(isAsked(1)).isFalse();
        assertThat(status(describe())).isEqualTo(1);
        assertThat(DescriptionUpdates.checkRequest(descriptionUpdate("a"), settings))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void requestsDescriptionWithGrowingBackoff() {
        assertThat(isAsked(0)).isFalse();
        assertThat(isAsked(1)).isTrue();
        assertThat(secondsUntilAsked()).isEqualTo(30);
        assertThat(secondsUntilAsked()).isEqualTo(60);
    }

    @Test
    void storedDescriptionSurvivesRebalanceAndFailover() {
        store();
        scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, 1, joinRequest("b", counting())).get();
        scenario = scenario.failover();

        assertThat(secondsUntilAsked()).isEqualTo(-1);
        var described = describe();
        plugin.succeed();
        assertThat(status(described)).isEqualTo(3);
        assertThat(described.get().groups().getFirst().topologyDescription()).isNotNull();
    }

    @Test
    void coordinatorWithoutPluginKeepsDescriptionEpochs() {
        store();
        var without = new GroupScenario(Integer.MAX_VALUE, scenario.log());

        without.send(Apis.STREAMS_GROUP_HEARTBEAT, 1, heartbeat("a", -1)).get();

        assertThat(DescriptionSchedule.storedEpoch(without.log())).isZero();
        assertThat(without.delete("g")).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void describesGroupWhenPluginFails() {
        store();
        var described = describe();
        plugin.fail(ScenarioDescriptions.TRANSIENT);

        assertThat(status(described)).isEqualTo(2);
        assertThat(described.get().groups().getFirst().members()).hasSize(1);
    }

    @Test
    void requestsDescriptionAgainAfterTransientFailure() {
        isAsked(1);
        var update = send(descriptionUpdate("a"));
        plugin.fail(ScenarioDescriptions.TRANSIENT);

        assertThat(ErrorCode.of(update.get().errorCode()))
                .isEqualTo(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED);
        assertThat(update.get().errorMessage()).isEqualTo("try later");
        assertThat(status(describe())).isEqualTo(1);
        assertThat(secondsUntilAsked()).isEqualTo(60);
    }

    @Test
    void neverRequestsDescriptionAfterPermanentFailure() {
        isAsked(1);
        var update = send(descriptionUpdate("a"));
        plugin.fail(ScenarioDescriptions.PERMANENT);
        scenario = scenario.failover();

        assertThat(update.get().errorMessage()).isEqualTo("too large");
        assertThat(secondsUntilAsked()).isEqualTo(-1);
    }

    @Test
    void rejectsInvalidUpdates() {
        assertThat(errorOf(descriptionUpdate("a"))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        isAsked(1);
        var unknownNode = descriptionUpdate("a");
        unknownNode
                .topologyDescription()
                .subtopologies()
                .add(
                        new TopologyDescriptionSubtopology()
                                .nodes(List.of(new TopologyDescriptionNode().nodeType((byte) 4))));
        var emptyStore = descriptionUpdate("a");
        emptyStore.topologyDescription().globalStores().add(new TopologyDescriptionGlobalStore());

        assertThat(errorOf(descriptionUpdate("b"))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(errorOf(descriptionUpdate("a").topologyEpoch(1)))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(errorOf(unknownNode)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(errorOf(emptyStore)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(plugin.pending()).isZero();
    }

    @Test
    void groupIsDeletedOnlyWithItsDescription() {
        storeAndLeave();
        var current = delete(3);
        plugin.fail(ScenarioDescriptions.TRANSIENT);
        var older = delete(2);
        plugin.fail(ScenarioDescriptions.TRANSIENT);

        assertThat(ErrorCode.of(current.get().results().getFirst().errorCode()))
                .isEqualTo(ErrorCode.GROUP_DELETION_FAILED);
        assertThat(current.get().results().getFirst().errorMessage()).contains("plugin failed");
        assertThat(ErrorCode.of(older.get().results().getFirst().errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(groupTypes()).containsExactly("streams");

        var last = delete(3);
        plugin.succeed();
        assertThat(last.get().results().getFirst().errorCode()).isZero();
        assertThat(groupTypes()).isEmpty();
        assertThat(plugin.isStored()).isFalse();
    }

    @Test
    void groupExpiresOnlyAfterItsDescriptionIsDeleted() {
        storeAndLeave();
        scenario.advance(EXPIRY_CHECK_MS);
        plugin.fail(ScenarioDescriptions.TRANSIENT);
        scenario.advance(EXPIRY_CHECK_MS);
        assertThat(groupTypes()).containsExactly("streams");

        plugin.succeed();
        scenario.advance(EXPIRY_CHECK_MS);

        assertThat(groupTypes()).isEmpty();
        assertThat(scenario.counts())
                .containsEntry(GroupEvent.DESCRIPTION_CLEANUP_CYCLE, 3)
                .containsEntry(GroupEvent.DESCRIPTION_CLEANUP_ELIGIBLE, 2);
    }

    @Test
    void emptyGroupWithOffsetsKeepsItsDescription() {
        storeAndLeave();
        scenario.topics().put("t", 1);
        scenario.commit(GroupScenario.commitRequest("", -1, 17, ""), 9).get();

        scenario.advance(EXPIRY_CHECK_MS);

        assertThat(plugin.pending()).isZero();
    }

    @Test
    void classicMemberJoinsOnlyAfterDescriptionIsDeleted() {
        storeAndLeave();
        var first = scenario.join("");
        plugin.fail(ScenarioDescriptions.TRANSIENT);
        assertThat(first.failure()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(scenario.join("").failure()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(plugin.pending()).isZero();

        scenario.advance(30_000);
        var last = scenario.join("");
        plugin.succeed();

        assertThat(ErrorCode.of(last.get().errorCode())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        assertThat(groupTypes()).containsExactly("classic");
        assertThat(plugin.isStored()).isFalse();
    }
}
