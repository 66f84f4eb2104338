package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.following;
import static dev.odradek.raft.core.ScriptedCore.leader;
import static dev.odradek.raft.core.ScriptedCore.noLeader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the role at startup, and the transitions that timeouts and votes cause.
class RoleTransitionsTest {
    private static ScriptedCore restartedAfterVoteFor(int candidate, int voters, EntryLog log) {
        return ScriptedCore.voter(
                1, voters, log, new ElectionState(5, -1, Replicas.key(candidate), Set.of()));
    }

    private static ScriptedCore candidate() {
        return restartedAfterVoteFor(1, 3, new EntryLog());
    }

    private static void assertRequestsPreVotes(ScriptedCore script) {
        assertThat(script.all(Effect.Send.class))
                .hasSize(2)
                .allMatch(send ->
                        send.request() instanceof Effect.Request.Vote vote && vote.preVote());
    }

    @Test
    void onlyAVoterThatVotedForItselfResumesAsCandidate() {
        assertThat(candidate().core.roleName()).isEqualTo("candidate");
        assertThat(restartedAfterVoteFor(2, 3, new EntryLog()).core.roleName())
                .isEqualTo("unattached");
    }

    @Test
    void candidateThatHasLostRecordsWithdrawsButKeepsItsVote() {
        var log = new EntryLog();
        log.isIncomplete = true;

        var script = restartedAfterVoteFor(1, 3, log);

        assertThat(script.core.roleName()).isEqualTo("unattached");
        assertThat(script.core.voted()).isEqualTo(Replicas.key(1));
    }

    @ParameterizedTest
    @CsvSource({"-1, 1, 5", "-1, 2, 6", "1, 2, 6"})
    void soleVoterLeadsAtStartup(int storedLeader, int votedFor, int epoch) {
        var stored = new ElectionState(5, storedLeader, Replicas.key(votedFor), Set.of());

        RaftCore core = ScriptedCore.voter(1, 1, new EntryLog(), stored).core;

        assertThat(core.isLeader()).isTrue();
        assertThat(core.epoch()).isEqualTo(epoch);
        assertThat(core.voted()).isEqualTo(Replicas.key(1));
    }

    @Test
    void followerKeepsItsVoteOnlyWithinTheEpoch() {
        var script = restartedAfterVoteFor(2, 3, new EntryLog());

        script.beginEpoch(2, 5);
        assertThat(script.core.voted()).isEqualTo(Replicas.key(2));
        script.beginEpoch(3, 6);
        assertThat(script.core.voted()).isNull();
    }

    @Test
    void candidacyIsReportedAsAnEpochWithoutLeader() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), following(2, 5));
        script.elapse(2_000);

        script.voteFrom(3, true);

        assertThat(script.effects).contains(new Effect.ChangeLeader(-1, 6, List.of(), -1));
    }

    @Test
    void electionThatTimesOutIsRepeatedAtOnce() {
        var script = candidate();

        script.elapse(2_000);
        assertRequestsPreVotes(script);
        script.elapse(2_000);
        assertRequestsPreVotes(script);
    }

    @Test
    void resignedLeaderWithoutSuccessorRunsAgain() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.step(new RaftEvent.ResignRequested(5));

        script.elapse(2_000);

        assertRequestsPreVotes(script);
    }

    @Test
    void failedVoteRequestIsRetriedAfterTheBackoff() {
        var script = candidate();

        script.step(
                new RaftEvent.VoteResponded(
                        2,
                        script.sendTo(2).number(),
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        noLeader(5),
                        false));

        assertThat(script.all(Effect.Send.class)).isEmpty();
        assertThat(script.core.nextTickMs()).isEqualTo(script.nowMs + 20);
        script.nextTick();
        assertThat(script.all(Effect.Send.class)).extracting(Effect.Send::to).containsExactly(2);
    }

    @Test
    void candidateFollowsTheLeaderThatAVoterNames() {
        var script = candidate();

        script.step(
                new RaftEvent.VoteResponded(
                        2, script.sendTo(2).number(), ErrorCode.NONE, leader(3, 5), false));

        assertThat(script.core.roleName()).isEqualTo("follower");
        assertThat(script.core.leaderId()).isEqualTo(3);
    }

    @Test
    void followerCanShutDownAndKeepsFollowing() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), following(2, 5));

        script.step(new RaftEvent.ShutdownRequested());
        script.elapse(10_000);

        assertThat(script.core.roleName()).isEqualTo("follower");
    }
}
