package dev.odradek.groups;

import static dev.odradek.groups.GroupScenario.INITIAL_DELAY_MS;
import static dev.odradek.groups.GroupScenario.REBALANCE_MS;
import static dev.odradek.groups.GroupScenario.SESSION_MS;
import static dev.odradek.groups.GroupScenario.bytes;
import static dev.odradek.groups.GroupScenario.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.SyncGroupRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClassicGroupTest {
    private final GroupScenario scenario = GroupScenario.withTopic();

    private static ErrorCode error(JoinGroupResponse response) {
        return ErrorCode.of(response.errorCode());
    }

    /// Creates a stable group of two dynamic members in generation 1. The first member is the
    /// leader.
    private List<String> stablePair() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        CapturedResponse<JoinGroupResponse> b = scenario.joinNew();
        scenario.advance(2 * INITIAL_DELAY_MS);
        String leader = a.get().memberId();
        String follower = b.get().memberId();
        var waiting = scenario.sync(follower, 1);
        assertThat(waiting.isDone()).isFalse();
        assertThat(scenario.sync(leader, 1, leader, "A", follower, "B").get().assignment())
                .isEqualTo(bytes("A"));
        assertThat(waiting.get().assignment()).isEqualTo(bytes("B"));
        assertThat(scenario.describe().groupState()).isEqualTo("Stable");
        return List.of(leader, follower);
    }

    @Test
    void dynamicMemberGetsMemberIdRequired() {
        JoinGroupResponse response = scenario.join("").get();

        assertThat(error(response)).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        assertThat(response.memberId()).isEqualTo("client-uuid0");
        assertThat(scenario.describe().groupState()).isEqualTo("Empty");
        assertThat(scenario.log()).hasSize(1);
    }

    @Test
    void oldClientJoinsInOneStep() {
        CapturedResponse<JoinGroupResponse> pending = scenario.join(joinRequest("", null), 3);
        assertThat(pending.isDone()).isFalse();

        scenario.advance(INITIAL_DELAY_MS);

        assertThat(error(pending.get())).isEqualTo(ErrorCode.NONE);
        assertThat(pending.get().generationId()).isEqualTo(1);
        assertThat(pending.get().leader()).isEqualTo(pending.get().memberId());
        assertThat(pending.get().members()).hasSize(1);
        assertThat(pending.get().protocolName()).isEqualTo("range");
    }

    @Test
    void onlyLeaderReceivesMemberList() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        CapturedResponse<JoinGroupResponse> b = scenario.joinNew();

        scenario.advance(2 * INITIAL_DELAY_MS);

        assertThat(a.get().members()).hasSize(2);
        assertThat(b.get().members()).isEmpty();
        assertThat(b.get().leader()).isEqualTo(a.get().memberId());
    }

    @Test
    void newMemberExtendsInitialRebalanceDelay() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        scenario.advance(INITIAL_DELAY_MS - 1);
        scenario.joinNew();
        scenario.advance(INITIAL_DELAY_MS);
        assertThat(a.isDone()).isFalse();

        scenario.advance(1);

        assertThat(a.get().members()).hasSize(2);
    }

    @Test
    void newMemberTriggersRebalance() {
        List<String> members = stablePair();
        CapturedResponse<JoinGroupResponse> c = scenario.joinNew();

        assertThat(scenario.heartbeat(members.get(0), null, 1))
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        CapturedResponse<JoinGroupResponse> a = scenario.join(members.get(0));
        CapturedResponse<JoinGroupResponse> b = scenario.join(members.get(1));

        assertThat(List.of(a, b, c)).allMatch(CapturedResponse::isDone);
        assertThat(c.get().generationId()).isEqualTo(2);
        assertThat(a.get().members()).hasSize(3);
    }

    @Test
    void removesMemberThatDoesNotRejoinWithinRebalanceTimeout() {
        List<String> members = stablePair();
        scenario.joinNew();
        scenario.join(members.get(0));
        for (int i = 0; i < REBALANCE_MS / 5_000 - 1; i++) {
            scenario.advance(5_000);
            scenario.heartbeat(members.get(1), null, 1);
        }

        scenario.advance(5_000);

        assertThat(scenario.describe().members()).hasSize(2);
        assertThat(scenario.heartbeat(members.get(1), null, 1))
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.logMessages())
                .singleElement()
                .asString()
                .contains(
                        "Member " + members.get(1) + " in group g has failed and was removed",
                        "did not rejoin within the rebalance timeout");
    }

    @Test
    void removesMemberAfterSessionTimeout() {
        List<String> members = stablePair();
        scenario.advance(SESSION_MS - 1);
        scenario.heartbeat(members.get(0), null, 1);

        scenario.advance(1);

        assertThat(scenario.heartbeat(members.get(0), null, 1))
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(scenario.describe().members()).hasSize(1);
        assertThat(scenario.logMessages())
                .singleElement()
                .asString()
                .contains(
                        "Member " + members.get(1) + " in group g has failed and was removed",
                        "no heartbeat within the session timeout of");
    }

    @Test
    void persistsEmptyGroupAfterLastMemberLeaves() {
        List<String> members = stablePair();
        scenario.leave(members.get(0), null);

        scenario.leave(members.get(1), null);

        assertThat(scenario.logMessages())
                .as("a member that leaves is not reported as failed")
                .isEmpty();
        assertThat(scenario.describe().groupState()).isEqualTo("Empty");
        assertThat(scenario.failover().describe().groupState()).isEqualTo("Empty");
    }

    @Test
    void removesMemberThatNeverSyncs() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        CapturedResponse<JoinGroupResponse> b = scenario.joinNew();
        scenario.advance(2 * INITIAL_DELAY_MS);
        scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");
        for (int i = 0; i < REBALANCE_MS / 5_000; i++) {
            scenario.advance(5_000);
            scenario.heartbeat(a.get().memberId(), null, 1);
            scenario.heartbeat(b.get().memberId(), null, 1);
        }

        assertThat(scenario.describe().members()).hasSize(1);
        assertThat(scenario.heartbeat(b.get().memberId(), null, 1))
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.logMessages())
                .singleElement()
                .asString()
                .contains(
                        "Member " + b.get().memberId() + " in group g has failed and was removed",
                        "did not send SyncGroup");
    }

    @Test
    void followerRejoinWithSameMetadataDoesNotRebalance() {
        List<String> members = stablePair();

        JoinGroupResponse again = scenario.join(members.get(1)).get();

        assertThat(again.generationId()).isEqualTo(1);
        assertThat(scenario.describe().groupState()).isEqualTo("Stable");
    }

    @Test
    void lateSyncGroupRenewsSession() {
        List<String> members = stablePair();
        scenario.advance(SESSION_MS - 1);
        scenario.sync(members.get(1), 1);

        scenario.advance(SESSION_MS - 1);

        assertThat(scenario.heartbeat(members.get(1), null, 1))
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void leaderRejoinTriggersRebalance() {
        List<String> members = stablePair();

        assertThat(scenario.join(members.get(0)).isDone()).isFalse();

        assertThat(scenario.describe().groupState()).isEqualTo("PreparingRebalance");
    }

    @Test
    void rejectsMemberWithoutCommonProtocol() {
        stablePair();

        assertThat(error(scenario.join("", "sticky").get()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void rejectsDifferentProtocolType() {
        stablePair();

        JoinGroupRequest connect = joinRequest("", null).protocolType("connect");

        assertThat(error(scenario.join(connect, 9).get()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void rejectedJoinCreatesNoGroup() {
        var request = joinRequest("", null);
        request.protocols().clear();

        assertThat(error(scenario.join(request, 9).get()))
                .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(scenario.log()).isEmpty();
    }

    @Test
    void rejectsUnknownMember() {
        assertThat(error(scenario.join("ghost").get())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        stablePair();

        assertThat(error(scenario.join("ghost").get())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(ErrorCode.of(scenario.sync("ghost", 1).get().errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(scenario.heartbeat("ghost", null, 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void rejectsWrongGeneration() {
        List<String> members = stablePair();

        assertThat(scenario.heartbeat(members.get(0), null, 0))
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(ErrorCode.of(scenario.sync(members.get(0), 7).get().errorCode()))
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    @Test
    void fullGroupRejectsNewMember() {
        var small = new GroupScenario(1, List.of());
        small.joinNew();
        small.advance(INITIAL_DELAY_MS);

        assertThat(error(small.join("").get())).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void staticMemberRejoinsFullGroup() {
        var small = new GroupScenario(1, List.of());
        small.joinStatic("", "one");
        var duringRebalance = small.joinStatic("", "one");
        small.advance(INITIAL_DELAY_MS);
        small.sync(duringRebalance.get().memberId(), 1).get();

        assertThat(error(duringRebalance.get())).isEqualTo(ErrorCode.NONE);
        assertThat(error(small.joinStatic("", "one").get())).isEqualTo(ErrorCode.NONE);
        assertThat(error(small.joinStatic("", "two").get()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void rebalanceCompletesOnceSurplusMemberIsRejected() {
        List<String> members = stablePair();
        GroupScenario small = scenario.failover(1, MigrationPolicy.DISABLED);
        var first = small.join(members.get(0));

        assertThat(error(small.join(members.get(1)).get()))
                .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(first.get().members()).hasSize(1);
    }

    @Test
    void selectsCommonProtocolWithMostVotes() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew("x", "y");
        scenario.joinNew("y", "x");
        scenario.joinNew("y", "x", "z");

        scenario.advance(3 * INITIAL_DELAY_MS);

        assertThat(a.get().protocolName()).isEqualTo("y");
    }

    @Test
    void staticMemberRejoinsWithoutRebalance() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinStatic("", "one");
        CapturedResponse<JoinGroupResponse> b = scenario.joinStatic("", "two");
        scenario.advance(2 * INITIAL_DELAY_MS);
        String leader = a.get().memberId();
        String follower = b.get().memberId();
        scenario.sync(leader, 1, leader, "A", follower, "B");
        scenario.sync(follower, 1);

        JoinGroupResponse rejoined = scenario.joinStatic("", "two").get();

        assertThat(rejoined.generationId()).isEqualTo(1);
        assertThat(rejoined.memberId()).isNotEqualTo(follower).startsWith("two-");
        assertThat(scenario.sync(rejoined.memberId(), 1).get().assignment()).isEqualTo(bytes("B"));
        assertThat(scenario.heartbeat(follower, "two", 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(scenario.heartbeat(leader, "one", 1)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.failover().heartbeat(rejoined.memberId(), "two", 1))
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejoiningStaticLeaderSkipsAssignment() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinStatic("", "one");
        scenario.advance(INITIAL_DELAY_MS);
        scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");

        JoinGroupResponse rejoined = scenario.joinStatic("", "one").get();

        assertThat(rejoined.skipAssignment()).isTrue();
        assertThat(rejoined.leader()).isEqualTo(rejoined.memberId());
        assertThat(rejoined.members()).hasSize(1);
    }

    @Test
    void rejoiningStaticLeaderWaitsForARebalanceThatChangesTheProtocol() {
        var a = scenario.join(joinRequest("", "one", "range", "y"), 9);
        var b = scenario.join(joinRequest("", "two", "range", "y"), 9);
        scenario.advance(2 * INITIAL_DELAY_MS);
        assertThat(scenario.sync(a.get().memberId(), 1).get().errorCode()).isZero();
        scenario.setAutoCommit(false);
        var rejoined = scenario.join(joinRequest("", "one", "range", "y"), 9);
        scenario.join(joinRequest("", "three", "y"), 9);

        scenario.setAutoCommit(true);
        scenario.join(joinRequest(b.get().memberId(), "two", "range", "y"), 9);

        assertThat(rejoined.get().generationId()).isEqualTo(2);
        assertThat(rejoined.get().protocolName()).isEqualTo("y");
        assertThat(rejoined.get().members()).hasSize(3);
    }

    @Test
    void failedReplacementKeepsTheProtocolsThatANewMemberReliesOn() {
        var first = scenario.joinStatic("", "one", "range");
        scenario.advance(INITIAL_DELAY_MS);
        String memberId = first.get().memberId();
        scenario.sync(memberId, 1).get();
        scenario.setAutoAppend(false);
        var replaced = scenario.joinStatic("", "one", "range", "y");
        scenario.joinStatic("", "two", "y");
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.setAutoAppend(true);
        scenario.failAppends(null);

        assertThat(replaced.failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        var sync = new SyncGroupRequest().groupId("g").memberId(memberId).generationId(2);
        assertThat(scenario.send(Apis.SYNC_GROUP, 5, sync).get().protocolName()).isEqualTo("y");
    }

    @Test
    void joinFailsWithTheOffsetCommitThatCreatedItsGroup() {
        scenario.setAutoAppend(false);
        scenario.commit(GroupScenario.commitRequest("", -1, 1, null), 8);
        var joined = scenario.joinStatic("", "one");

        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.setAutoAppend(true);

        assertThat(joined.failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void waitsForAbsentStaticMemberWithoutRebalanceTimeout() {
        scenario.join(joinRequest("", "one").rebalanceTimeoutMs(0), 9);
        scenario.advance(INITIAL_DELAY_MS);

        scenario.advance(SESSION_MS);

        assertThat(scenario.describe().groupState()).isEqualTo("Empty");
    }

    @Test
    void loadsGroupThatListsAnInstanceTwice() {
        var value =
                new GroupMetadataValue()
                        .protocolType("consumer")
                        .protocol("range")
                        .leader("old")
                        .generation(1);
        for (String memberId : List.of("old", "new")) {
            value.members()
                    .add(
                            new GroupMetadataValue.MemberMetadata()
                                    .memberId(memberId)
                                    .groupInstanceId("one")
                                    .sessionTimeout(SESSION_MS));
        }
        var record = CoordinatorRecord.of(new GroupMetadataKey().group("g"), value, 3);

        var loaded = new GroupScenario(Integer.MAX_VALUE, List.of(record));

        assertThat(loaded.heartbeat("old", "one", 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        loaded.advance(SESSION_MS / 2);
        assertThat(loaded.heartbeat("new", "one", 1)).isEqualTo(ErrorCode.NONE);
        loaded.advance(SESSION_MS / 2);
        assertThat(loaded.heartbeat("new", "one", 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void staticLeaderOnOldVersionGetsItsOldIdAsLeader() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinStatic("", "one");
        scenario.advance(INITIAL_DELAY_MS);
        scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");

        JoinGroupResponse rejoined = scenario.join(joinRequest("", "one"), 8).get();

        assertThat(rejoined.skipAssignment()).isFalse();
        assertThat(rejoined.leader()).isEqualTo(a.get().memberId());
    }

    @Test
    void revertsStaticMemberReplacementWhenAppendFails() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinStatic("", "one");
        scenario.advance(INITIAL_DELAY_MS);
        scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(scenario.joinStatic("", "one").failure())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(scenario.heartbeat(a.get().memberId(), "one", 1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void removesStaticMemberByInstanceId() {
        scenario.joinStatic("", "one");
        scenario.advance(INITIAL_DELAY_MS);

        assertThat(scenario.leave("", "one").members().getFirst().errorCode()).isZero();
        assertThat(ErrorCode.of(scenario.leave("", "one").members().getFirst().errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void syncGroupWaitsUntilAssignmentIsCommitted() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        scenario.advance(INITIAL_DELAY_MS);
        scenario.setAutoCommit(false);

        var sync = scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");
        assertThat(sync.isDone()).isFalse();
        scenario.setAutoCommit(true);

        assertThat(sync.get().assignment()).isEqualTo(bytes("A"));
    }

    @Test
    void failedAssignmentAppendTriggersRebalance() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();
        scenario.advance(INITIAL_DELAY_MS);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        var sync = scenario.sync(a.get().memberId(), 1, a.get().memberId(), "A");

        assertThat(ErrorCode.of(sync.get().errorCode()))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(scenario.describe().groupState()).isEqualTo("PreparingRebalance");
    }

    @Test
    void failedAppendCreatesNoGroup() {
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(scenario.join("").failure()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(scenario.joinStatic("", "one").failure())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(scenario.list(List.of(), List.of())).isEmpty();
    }

    @Test
    void unloadFailsPendingJoinsWithNotCoordinator() {
        CapturedResponse<JoinGroupResponse> a = scenario.joinNew();

        scenario.shard().unload(scenario.nowMs());

        assertThat(error(a.get())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void groupSurvivesFailover() {
        List<String> members = stablePair();

        GroupScenario other = scenario.failover();

        assertThat(other.heartbeat(members.get(1), null, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(other.sync(members.get(1), 1).get().assignment()).isEqualTo(bytes("B"));
        assertThat(other.describe().protocolData()).isEqualTo("range");
        other.advance(SESSION_MS);
        assertThat(other.describe().groupState()).isEqualTo("Empty");
    }

    @Test
    void deletesOnlyEmptyGroups() {
        List<String> members = stablePair();
        assertThat(scenario.delete("g")).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        members.forEach(id -> scenario.leave(id, null));

        assertThat(scenario.delete("g")).isEqualTo(ErrorCode.NONE);

        assertThat(scenario.delete("g")).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(scenario.describe().errorMessage()).isEqualTo("Group g not found.");
        assertThat(scenario.failover().list(List.of(), List.of())).isEmpty();
    }

    @Test
    void listsGroupsByStateAndType() {
        stablePair();

        assertThat(scenario.list(List.of(" stable"), List.of("CLASSIC"))).hasSize(1);
        assertThat(scenario.list(List.of("Empty"), List.of())).isEmpty();
        assertThat(scenario.list(List.of(), List.of("share"))).isEmpty();
        assertThat(scenario.list(List.of(), List.of("nonsense"))).isEmpty();
    }
}
