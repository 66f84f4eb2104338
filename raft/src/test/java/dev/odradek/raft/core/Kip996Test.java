package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests pre-vote (KIP-996).
class Kip996Test {
    private static final ElectionState EPOCH_5 =
            new ElectionState(5, ElectionState.NO_LEADER, null, Set.of());

    /// A voter transitions to Prospective instead of Candidate and keeps its epoch.
    @Test
    void sendsPreVoteBeforeIncrementingEpoch() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);

        script.elapse(2_001);

        assertThat(script.core.roleName()).isEqualTo("prospective");
        assertThat(script.core.epoch()).isEqualTo(5);
        assertThat(script.sendTo(2).request())
                .isEqualTo(new Effect.Request.Vote(Replicas.key(2), 5, at(0, 0), true));
        assertThat(script.all(Effect.PersistElection.class)).isEmpty();
    }

    /// With a majority of pre-votes, the voter becomes a candidate and increments its epoch.
    @Test
    void becomesCandidateAfterWinningPreVote() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        script.elapse(2_001);

        script.voteFrom(2, true);

        assertThat(script.core.roleName()).isEqualTo("candidate");
        assertThat(script.core.epoch()).isEqualTo(6);
        assertThat(((Effect.Request.Vote) script.sendTo(3).request()).preVote()).isFalse();
    }

    /// A pre-vote is not binding.
    @Test
    void grantsSeveralPreVotesWithoutPersisting() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);

        assertThat(script.requestVote(2, 5, at(0, 0), true)).isTrue();
        assertThat(script.requestVote(3, 5, at(0, 0), true)).isTrue();

        assertThat(script.all(Effect.PersistElection.class)).isEmpty();
        assertThat(script.core.state.election().voted()).isNull();
    }

    /// A follower rejects pre-votes once it has successfully fetched from the leader.
    @Test
    void rejectsPreVoteAfterSuccessfulFetch() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        script.beginEpoch(2, 6);
        assertThat(script.requestVote(3, 6, at(0, 0), true)).isTrue();

        script.elapse(0);
        var again = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        again.beginEpoch(2, 6);
        again.fetched(again.sendTo(2), 0);

        assertThat(again.requestVote(3, 6, at(0, 0), true)).isFalse();
        assertThat(again.requestVote(3, 6, at(0, 0), false)).isFalse();
    }

    /// After a failed fetch, a follower grants pre-votes until the leader responds again.
    @Test
    void grantsPreVoteAfterFailedFetch() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        script.beginEpoch(2, 6);
        script.fetched(script.sendTo(2), 0);
        long next = script.sendTo(2).number();
        assertThat(script.requestVote(3, 6, at(0, 0), true)).isFalse();

        script.step(new RaftEvent.RequestFailed(2, next, false));

        assertThat(script.requestVote(3, 6, at(0, 0), true)).isTrue();
        assertThat(script.requestVote(3, 6, at(0, 0), false)).isFalse();
    }

    @Test
    void leaderRejectsVotesAndPreVotes() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 6);

        assertThat(script.requestVote(3, 6, at(9, 5), true)).isFalse();
        assertThat(script.requestVote(3, 6, at(9, 5), false)).isFalse();
    }

    /// The candidate's last log epoch may equal the request's epoch only in a pre-vote.
    @Test
    void rejectsVoteWhoseLastEpochEqualsRequestEpoch() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);

        script.requestVote(2, 6, at(1, 6), false);

        assertThat(script.lastResponse())
                .isEqualTo(new Effect.Response.Rejected(ErrorCode.INVALID_REQUEST));
    }

    /// After losing a pre-vote, the voter follows the same leader in the same epoch.
    @Test
    void returnsToFollowerAfterLosingPreVote() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        script.beginEpoch(2, 6);
        script.elapse(2_001);
        assertThat(script.core.roleName()).isEqualTo("prospective");
        long numberOf3 = script.sendTo(3).number();
        long numberOf2 = script.sendTo(2).number();

        reject(script, 3, numberOf3);
        reject(script, 2, numberOf2);

        assertThat(script.core.roleName()).isEqualTo("follower");
        assertThat(script.core.leaderId()).isEqualTo(2);
        assertThat(script.core.epoch()).isEqualTo(6);
    }

    private static void reject(ScriptedCore script, int from, long number) {
        script.step(
                new RaftEvent.VoteResponded(
                        from, number, ErrorCode.NONE, ScriptedCore.noLeader(6), false));
    }

    /// If any voter does not support pre-vote, the prospective voter becomes a candidate
    /// immediately.
    @Test
    void becomesCandidateIfVoterDoesNotSupportPreVote() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), EPOCH_5);
        script.elapse(2_001);
        var request = script.sendTo(2);

        script.step(
                new RaftEvent.VoteResponded(
                        2,
                        request.number(),
                        ErrorCode.UNSUPPORTED_VERSION,
                        ScriptedCore.noLeader(5),
                        false));

        assertThat(script.core.roleName()).isEqualTo("candidate");
    }
}
