package dev.odradek.raft.core;

import static dev.odradek.raft.core.Replicas.key;
import static dev.odradek.raft.core.Replicas.voter;
import static dev.odradek.raft.core.ScriptedCore.at;
import static dev.odradek.wire.ErrorCode.DUPLICATE_VOTER;
import static dev.odradek.wire.ErrorCode.FENCED_LEADER_EPOCH;
import static dev.odradek.wire.ErrorCode.INVALID_REQUEST;
import static dev.odradek.wire.ErrorCode.INVALID_UPDATE_VERSION;
import static dev.odradek.wire.ErrorCode.NOT_CONTROLLER;
import static dev.odradek.wire.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static dev.odradek.wire.ErrorCode.POSITION_OUT_OF_RANGE;
import static dev.odradek.wire.ErrorCode.REQUEST_TIMED_OUT;
import static dev.odradek.wire.ErrorCode.SNAPSHOT_NOT_FOUND;
import static dev.odradek.wire.ErrorCode.UNKNOWN_LEADER_EPOCH;
import static dev.odradek.wire.ErrorCode.UNKNOWN_SERVER_ERROR;
import static dev.odradek.wire.ErrorCode.VOTER_NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A request that a replica cannot serve gets exactly one error, and changes nothing.
class RejectedRequestsTest {
    private static final int EPOCH = 5;
    private static final long REPLY_TO = 77;

    private final ScriptedCore leader = ScriptedCore.leaderOfThree(new EntryLog(), EPOCH);

    static Stream<Arguments> invalidRequests() {
        var reformatted = new ReplicaKey(2, new Uuid(99, 99));
        return Stream.of(
                arguments(fetch(2, EPOCH, 1, EPOCH, -1), INVALID_REQUEST),
                arguments(fetch(2, EPOCH, -1, EPOCH, 0), INVALID_REQUEST),
                arguments(fetch(2, EPOCH, 1, -1, 0), INVALID_REQUEST),
                arguments(fetch(2, EPOCH, 1, EPOCH + 1, 0), INVALID_REQUEST),
                arguments(fetch(1, EPOCH, 1, EPOCH, 0), UNKNOWN_SERVER_ERROR),
                arguments(fetch(2, EPOCH - 1, 0, 0, 0), FENCED_LEADER_EPOCH),
                arguments(fetch(2, EPOCH + 1, 0, 0, 0), UNKNOWN_LEADER_EPOCH),
                arguments(snapshot(EPOCH - 1, 0, 10L), FENCED_LEADER_EPOCH),
                arguments(snapshot(EPOCH, 0, null), SNAPSHOT_NOT_FOUND),
                arguments(snapshot(EPOCH, -1, 10L), POSITION_OUT_OF_RANGE),
                arguments(snapshot(EPOCH, 10, 10L), POSITION_OUT_OF_RANGE),
                arguments(endEpoch(2, EPOCH), INVALID_REQUEST),
                arguments(endEpoch(-1, EPOCH + 1), INVALID_REQUEST),
                arguments(endEpoch(2, EPOCH - 1), FENCED_LEADER_EPOCH),
                arguments(add(voter(2)), DUPLICATE_VOTER),
                arguments(add(node(new ReplicaKey(4, Uuid.ZERO), 0, 1)), INVALID_REQUEST),
                arguments(add(node(key(-1), 0, 1)), INVALID_REQUEST),
                arguments(remove(key(-1)), INVALID_REQUEST),
                arguments(remove(key(0)), VOTER_NOT_FOUND),
                arguments(remove(reformatted), VOTER_NOT_FOUND),
                arguments(update(EPOCH - 1, voter(2)), FENCED_LEADER_EPOCH),
                arguments(update(EPOCH, node(key(2), -1, 1)), INVALID_REQUEST),
                arguments(update(EPOCH, node(key(2), 1, 0)), INVALID_REQUEST),
                arguments(update(EPOCH, node(key(2), 0, 0)), INVALID_REQUEST),
                arguments(update(EPOCH, voter(0)), VOTER_NOT_FOUND),
                arguments(update(EPOCH, node(reformatted, 0, 1)), VOTER_NOT_FOUND),
                arguments(upgrade(EPOCH - 1, 1), NOT_CONTROLLER),
                arguments(upgrade(EPOCH, 0), INVALID_UPDATE_VERSION),
                arguments(upgrade(EPOCH, 2), INVALID_UPDATE_VERSION));
    }

    @ParameterizedTest
    @MethodSource("invalidRequests")
    void leaderRejectsInvalidRequest(RaftEvent request, ErrorCode error) {
        commitFirstRecord();

        leader.step(request);

        assertRejected(leader, error);
    }

    static Stream<Arguments> requestsForTheLeader() {
        return Stream.of(
                arguments(fetch(3, EPOCH, 0, 0, 0), NOT_LEADER_OR_FOLLOWER),
                arguments(snapshot(EPOCH, 0, 10L), NOT_LEADER_OR_FOLLOWER),
                arguments(add(voter(4)), NOT_LEADER_OR_FOLLOWER),
                arguments(remove(key(3)), NOT_LEADER_OR_FOLLOWER),
                arguments(update(EPOCH, voter(3)), NOT_LEADER_OR_FOLLOWER),
                arguments(upgrade(EPOCH, 1), NOT_CONTROLLER));
    }

    @ParameterizedTest
    @MethodSource("requestsForTheLeader")
    void followerRejectsRequestForTheLeader(RaftEvent request, ErrorCode error) {
        var follower = ScriptedCore.voter(1, 3, new EntryLog(), null);
        follower.beginEpoch(2, EPOCH);

        follower.step(request);

        assertRejected(follower, error);
    }

    static Stream<RaftEvent> voterChanges() {
        return Stream.of(add(voter(4)), remove(key(3)), update(EPOCH, voter(3)), upgrade(EPOCH, 2));
    }

    @ParameterizedTest
    @MethodSource("voterChanges")
    void leaderRejectsVoterChangeBeforeItsFirstCommit(RaftEvent request) {
        leader.step(request);

        assertRejected(leader, REQUEST_TIMED_OUT);
    }

    @ParameterizedTest
    @MethodSource("voterChanges")
    void leaderRejectsVoterChangeDuringAnother(RaftEvent request) {
        commitFirstRecord();
        leader.step(new RaftEvent.AddVoterRequested(REPLY_TO + 1, voter(5), true));

        leader.step(request);

        assertRejected(leader, REQUEST_TIMED_OUT);
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_SERVER_ERROR, 1, true, REQUEST_TIMED_OUT",
        "NONE, 0, true, INVALID_REQUEST",
        "NONE, 1, false, REQUEST_TIMED_OUT"
    })
    void leaderAddsNoVoterThatIsNotReady(
            ErrorCode versionsError, short kraftVersionMax, boolean hasFetched, ErrorCode error) {
        commitFirstRecord();
        if (hasFetched) {
            leader.fetchFrom(4, 1, EPOCH);
        }
        leader.step(add(voter(4)));

        leader.step(
                new RaftEvent.VersionsResponded(
                        4, leader.sendTo(4).number(), versionsError, (short) 0, kraftVersionMax));

        assertRejected(leader, error);
    }

    @Test
    void leaderAcceptsUnchangedVoterWithoutAWrite() {
        commitFirstRecord();

        leader.step(update(EPOCH, voter(2)));

        assertThat(leader.all(Effect.SendResponse.class))
                .containsExactly(new Effect.SendResponse(REPLY_TO, new Effect.Response.Accepted()));
        assertThat(leader.all(Effect.AppendVoters.class)).isEmpty();
    }

    @Test
    void leaderWritesNewVersionsOfAVoterWithoutAProbe() {
        commitFirstRecord();
        var upgraded = new VoterNode(key(2), voter(2).endpoints(), (short) 1, (short) 1);

        leader.step(update(EPOCH, upgraded));

        assertThat(leader.lastResponse()).isEqualTo(new Effect.Response.Accepted());
        assertThat(leader.all(Effect.AppendVoters.class))
                .extracting(append -> append.voters().get(2))
                .containsExactly(upgraded);
    }

    private void commitFirstRecord() {
        leader.fetchFrom(2, 1, EPOCH);
        assertThat(leader.core.highWatermark()).isOne();
    }

    private static void assertRejected(ScriptedCore replica, ErrorCode error) {
        assertThat(replica.effects).filteredOn(each -> !(each instanceof Effect.Send)).hasSize(1);
        assertThat(replica.all(Effect.SendResponse.class))
                .extracting(Effect.SendResponse::replyTo)
                .containsExactly(REPLY_TO);
        assertThat(errorOf(replica.lastResponse())).isEqualTo(error);
        assertThat(replica.core.epoch()).isEqualTo(EPOCH);
    }

    private static ErrorCode errorOf(Effect.Response response) {
        return switch (response) {
            case Effect.Response.Rejected rejected -> rejected.error();
            case Effect.Response.VoterChangeRejected rejected -> rejected.error();
            default -> ErrorCode.NONE;
        };
    }

    private static VoterNode node(ReplicaKey key, int kraftVersionMin, int kraftVersionMax) {
        return new VoterNode(
                key, voter(2).endpoints(), (short) kraftVersionMin, (short) kraftVersionMax);
    }

    private static RaftEvent fetch(int from, int epoch, long offset, int lastEpoch, int maxWaitMs) {
        return new RaftEvent.FetchRequested(
                REPLY_TO, key(from), epoch, offset, lastEpoch, -1, maxWaitMs, 1_000, false);
    }

    private static RaftEvent snapshot(int epoch, long position, @Nullable Long sizeBytes) {
        return new RaftEvent.SnapshotRequested(
                REPLY_TO, key(3), epoch, at(1, EPOCH), position, 1_000, sizeBytes);
    }

    private static RaftEvent endEpoch(int leaderId, int epoch) {
        return new RaftEvent.EndEpochRequested(
                REPLY_TO, leaderId, epoch, voter(2).endpoints(), List.of());
    }

    private static RaftEvent add(VoterNode voter) {
        return new RaftEvent.AddVoterRequested(REPLY_TO, voter, true);
    }

    private static RaftEvent remove(ReplicaKey voter) {
        return new RaftEvent.RemoveVoterRequested(REPLY_TO, voter);
    }

    private static RaftEvent update(int epoch, VoterNode voter) {
        return new RaftEvent.UpdateVoterRequested(REPLY_TO, epoch, voter);
    }

    private static RaftEvent upgrade(int epoch, int version) {
        return new RaftEvent.KraftUpgradeRequested(REPLY_TO, epoch, (short) version, false);
    }
}
