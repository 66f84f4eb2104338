package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.leader;
import static dev.odradek.raft.core.ScriptedCore.noLeader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests BeginQuorumEpoch and EndQuorumEpoch on both sides.
class EpochAnnouncementsTest {
    private static final Effect.Response ACCEPTED = new Effect.Response.Accepted();

    private final ScriptedCore voter = ScriptedCore.voter(1, 3, new EntryLog(), null);
    private final ScriptedCore leader = ScriptedCore.leaderOfThree(new EntryLog(), 5);

    private void respondToBegin(Effect.Send request, ErrorCode error, RaftEvent.LeaderHint hint) {
        leader.step(new RaftEvent.BeginEpochResponded(request.to(), request.number(), error, hint));
    }

    private void respondToEnd(Effect.Send request, ErrorCode error, RaftEvent.LeaderHint hint) {
        leader.step(new RaftEvent.EndEpochResponded(request.to(), request.number(), error, hint));
    }

    @Test
    void acceptsNewLeaderOnlyAsTheIntendedRecipient() {
        voter.beginEpoch(2, 5);
        assertThat(voter.lastResponse()).isEqualTo(ACCEPTED);

        voter.step(new RaftEvent.BeginEpochRequested(1, 2, 5, List.of(), Replicas.key(3)));
        assertThat(voter.lastResponse())
                .isEqualTo(new Effect.Response.Rejected(ErrorCode.INVALID_VOTER_KEY));
    }

    @Test
    void acceptsItsOwnIdAsLeaderOnlyInAnEpochThatItHasLed() {
        var invalid = new Effect.Response.Rejected(ErrorCode.INVALID_REQUEST);
        voter.beginEpoch(1, 0);
        assertThat(voter.lastResponse()).isEqualTo(invalid);

        leader.beginEpoch(1, 5);
        assertThat(leader.lastResponse()).isEqualTo(ACCEPTED);
        leader.step(new RaftEvent.ResignRequested(5));
        leader.beginEpoch(1, 5);
        assertThat(leader.lastResponse()).isEqualTo(ACCEPTED);
        leader.beginEpoch(1, 6);
        assertThat(leader.lastResponse()).isEqualTo(invalid);
    }

    @ParameterizedTest
    @CsvSource({"3 1, 500", "3 1 4, 250", "3 4 1, 500", "3, 1000", "3 4 5 6 7, 1000"})
    void successorWaitsAccordingToItsRank(String preferred, long backoffMs) {
        List<ReplicaKey> keys =
                Arrays.stream(preferred.split(" ", -1))
                        .map(Integer::valueOf)
                        .map(Replicas::key)
                        .toList();

        voter.step(new RaftEvent.EndEpochRequested(1, 2, 5, List.of(), keys));

        assertThat(voter.lastResponse()).isEqualTo(ACCEPTED);
        voter.elapse(backoffMs - 1);
        assertThat(voter.core.roleName()).isEqualTo("follower");
        voter.elapse(1);
        assertThat(voter.core.roleName()).isEqualTo("prospective");
    }

    @Test
    void leaderRepeatsItsAnnouncementToVotersThatHaveNotFetchedForASecond() {
        for (Effect.Send request : leader.all(Effect.Send.class)) {
            respondToBegin(request, ErrorCode.NONE, leader(1, 5));
        }
        leader.fetchFrom(2, 1, 5);
        leader.elapse(1);
        leader.fetchFrom(3, 1, 5);

        leader.elapse(999);

        assertThat(leader.all(Effect.Send.class)).extracting(Effect.Send::to).containsExactly(2);
    }

    @Test
    void leaderBacksOffOnlyAfterARejectedAnnouncement() {
        Effect.Send accepted = leader.sendTo(2);
        Effect.Send rejected = leader.sendTo(3);
        leader.elapse(999);
        respondToBegin(accepted, ErrorCode.NONE, leader(1, 5));
        respondToBegin(rejected, ErrorCode.INVALID_VOTER_KEY, leader(1, 5));

        leader.elapse(1);

        assertThat(leader.all(Effect.Send.class)).extracting(Effect.Send::to).containsExactly(2);
    }

    @Test
    void leaderStepsDownIfAVoterKnowsANewerEpoch() {
        respondToBegin(leader.sendTo(2), ErrorCode.FENCED_LEADER_EPOCH, noLeader(6));

        assertThat(leader.core.roleName()).isEqualTo("unattached");
        assertThat(leader.effects).contains(new Effect.ChangeLeader(-1, 6, List.of(), -1));
    }

    @Test
    void leaderCanShutDownOnceAllVotersHaveAcknowledgedItsResignation() {
        assertThat(leader.core.canShutDown()).isFalse();
        leader.step(new RaftEvent.ShutdownRequested());
        Effect.Send second = leader.sendTo(2);
        Effect.Send third = leader.sendTo(3);

        respondToEnd(second, ErrorCode.NONE, leader(1, 5));
        respondToEnd(third, ErrorCode.UNKNOWN_SERVER_ERROR, leader(1, 5));
        assertThat(leader.core.canShutDown()).isFalse();
        assertThat(leader.core.nextTickMs()).isEqualTo(leader.nowMs + 20);

        leader.nextTick();
        respondToEnd(leader.sendTo(3), ErrorCode.NONE, leader(1, 5));
        assertThat(leader.core.canShutDown()).isTrue();
    }

    @Test
    void formerLeaderWaitsForTheElectionOfItsSuccessor() {
        leader.step(new RaftEvent.ShutdownRequested());

        respondToEnd(leader.sendTo(2), ErrorCode.FENCED_LEADER_EPOCH, noLeader(6));
        assertThat(leader.core.epoch()).isEqualTo(6);
        assertThat(leader.core.canShutDown()).isFalse();

        leader.beginEpoch(2, 6);
        assertThat(leader.core.canShutDown()).isTrue();
    }

    @Test
    void voterThatDoesNotLeadCanShutDownInEveryPhaseOfAnElection() {
        assertThat(voter.core.canShutDown()).isTrue();
        voter.elapse(2_001);
        assertThat(voter.core.canShutDown()).isTrue();
        voter.voteFrom(2, true);
        assertThat(voter.core.canShutDown()).isTrue();
    }
}
