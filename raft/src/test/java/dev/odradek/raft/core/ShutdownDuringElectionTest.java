package dev.odradek.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShutdownDuringElectionTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voterIgnoresVoteThatArrivesAfterTheShutdown(boolean hasWonPreVote) {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.elapse(2_001);
        if (hasWonPreVote) {
            script.voteFrom(2, true);
        }
        long request = script.sendTo(2).number();
        int epoch = script.core.epoch();

        script.step(new RaftEvent.ShutdownRequested());
        script.step(
                new RaftEvent.VoteResponded(
                        2, request, ErrorCode.NONE, ScriptedCore.noLeader(epoch), true));

        assertThat(script.core.roleName()).isEqualTo("unattached");
        assertThat(script.core.epoch()).isEqualTo(epoch);
        script.elapse(60_000);
        assertThat(script.all(Effect.Send.class))
                .noneMatch(send -> send.request() instanceof Effect.Request.Vote);
    }
}
