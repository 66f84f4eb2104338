package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.following;
import static dev.odradek.raft.core.ScriptedCore.leader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when voter 1, which follows node 2, sends UpdateRaftVoter.
class MembershipTest {
    private static final VoterSet OUTDATED =
            Replicas.voters(1, 2, 3)
                    .withUpdatedVoter(
                            new VoterNode(
                                    Replicas.key(1),
                                    Replicas.voter(9).endpoints(),
                                    (short) 0,
                                    (short) 1));

    private static ScriptedCore staticVoter() {
        return new ScriptedCore(
                QuorumConfigs.defaults(Replicas.voter(1), true),
                new VoterHistory(Replicas.voters(1, 2, 3)),
                new EntryLog(),
                following(2, 5));
    }

    /// Responds to each fetch after 500 ms.
    ///
    /// @return the time until the voter sends another request than a fetch, or -1 if it sends none
    private static long msUntilUpdate(ScriptedCore script) {
        for (long ms = 500; ms <= 10_000; ms += 500) {
            script.nowMs += 500;
            script.fetched(script.sendTo(2), 0);
            if (script.sendTo(2).request() instanceof Effect.Request.UpdateVoter) {
                return ms;
            }
        }
        return -1;
    }

    private static void respond(
            ScriptedCore script, ErrorCode error, RaftEvent.@Nullable LeaderHint hint) {
        script.step(new RaftEvent.MembershipResponded(2, script.sendTo(2).number(), error, hint));
    }

    @Test
    void checksItsEntryOncePerFetchTimeout() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), following(2, 5));
        assertThat(msUntilUpdate(script)).isEqualTo(-1);

        script.core.voters().votersAt(1, OUTDATED);

        assertThat(msUntilUpdate(script)).isEqualTo(2_000);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 2, false",
        "UNSUPPORTED_VERSION, 2, false",
        "REQUEST_TIMED_OUT, 2, true",
        "REQUEST_TIMED_OUT, , true"
    })
    void staticVoterRepeatsItsUpdateOnlyIfThatMayHelp(
            ErrorCode error, @Nullable Integer namedLeader, boolean repeats) {
        var script = staticVoter();
        assertThat(msUntilUpdate(script)).isEqualTo(2_000);

        respond(script, error, namedLeader == null ? null : leader(namedLeader, 5));
        if (error != ErrorCode.NONE) {
            assertThat(script.all(Effect.Send.class)).isEmpty();
            script.nextTick();
        }

        assertThat(msUntilUpdate(script) > 0).isEqualTo(repeats);
    }

    @ParameterizedTest
    @CsvSource({"NONE, follower", "REQUEST_TIMED_OUT, prospective"})
    void onlyASuccessfulUpdateResetsTheFetchTimeout(ErrorCode error, String role) {
        var script = staticVoter();
        assertThat(msUntilUpdate(script)).isPositive();
        script.nowMs += 1_500;

        respond(script, error, null);
        script.elapse(1_000);

        assertThat(script.core.roleName()).isEqualTo(role);
    }

    @Test
    void followsTheLeaderThatARejectionNames() {
        var script = staticVoter();
        assertThat(msUntilUpdate(script)).isPositive();

        respond(script, ErrorCode.FENCED_LEADER_EPOCH, leader(3, 6));

        assertThat(script.core.leaderId()).isEqualTo(3);
    }
}
