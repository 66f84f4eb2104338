package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the steps of voter changes on node 1, which leads the voters 1 to 3 in epoch 5.
class VoterChangesTest {
    private static final long CHANGE = 77;
    private static final VoterNode MOVED =
            new VoterNode(Replicas.key(2), Replicas.voter(9).endpoints(), (short) 0, (short) 1);

    private final ScriptedCore script = ScriptedCore.leaderOfThree(new EntryLog(), 5);

    @BeforeEach
    void commitEpochStart() {
        script.fetchFrom(2, 1, 5);
    }

    private List<Effect.Response> responses() {
        return script.all(Effect.SendResponse.class).stream()
                .filter(each -> each.replyTo() == CHANGE)
                .map(Effect.SendResponse::response)
                .toList();
    }

    private static void assertRejected(ScriptedCore script, ErrorCode error, String reason) {
        assertThat(script.lastResponse())
                .isInstanceOfSatisfying(
                        Effect.Response.VoterChangeRejected.class,
                        rejected -> {
                            assertThat(rejected.error()).isEqualTo(error);
                            assertThat(rejected.reason()).contains(reason);
                        });
    }

    private static void requestAddition(ScriptedCore script) {
        script.step(new RaftEvent.AddVoterRequested(CHANGE, Replicas.voter(4), true));
    }

    private static void reportVersions(ScriptedCore script) {
        script.step(
                new RaftEvent.VersionsResponded(
                        4, script.sendTo(4).number(), ErrorCode.NONE, (short) 0, (short) 1));
    }

    private void requestRemoval() {
        script.step(new RaftEvent.RemoveVoterRequested(CHANGE, Replicas.key(3)));
    }

    private Effect.Send probe() {
        return script.all(Effect.Send.class).stream()
                .filter(send -> send.request() instanceof Effect.Request.Probe)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void additionOfUnreachableNodeFailsAtOnceAndBacksOff() {
        requestAddition(script);
        script.step(new RaftEvent.RequestFailed(4, script.sendTo(4).number(), true));
        assertRejected(
                script, ErrorCode.REQUEST_TIMED_OUT, "did not respond at its endpoint host4:9004");

        requestAddition(script);
        assertRejected(script, ErrorCode.REQUEST_TIMED_OUT, "Cannot send an ApiVersions request");
    }

    @Test
    void additionOfLaggingNodeCanBeRetriedAtOnce() {
        requestAddition(script);
        reportVersions(script);
        assertRejected(script, ErrorCode.REQUEST_TIMED_OUT, "has not caught up");

        requestAddition(script);
        assertThat(script.sendTo(4).request()).isEqualTo(new Effect.Request.Versions());
    }

    @ParameterizedTest
    @CsvSource({"3599999, true", "3600000, false"})
    void newVoterMustHaveFetchedWithinAnHour(long silenceMs, boolean proceeds) {
        var alone = ScriptedCore.voter(1, 1, new EntryLog(), null);
        alone.fetchFrom(4, 1, 1);
        alone.elapse(silenceMs);

        requestAddition(alone);
        reportVersions(alone);

        assertThat(alone.core.isChangingVoters()).isEqualTo(proceeds);
    }

    @Test
    void resignationFailsThePendingChange() {
        requestAddition(script);

        script.step(new RaftEvent.ResignRequested(5));

        assertRejected(script, ErrorCode.NOT_LEADER_OR_FOLLOWER, "resigned");
        assertThat(script.core.isChangingVoters()).isFalse();
    }

    @Test
    void removalWaitsForALaterRequestOfTheRemainingVoter() {
        requestRemoval();
        assertThat(script.all(Effect.AppendVoters.class)).isEmpty();

        script.elapse(1);
        script.step(new RaftEvent.SnapshotRequested(1, Replicas.key(2), 5, at(1, 5), 0, 10, 100L));

        assertThat(script.effects).contains(new Effect.AppendVoters(Replicas.voters(1, 2)));
    }

    @Test
    void removalIsAcknowledgedWhenItsOwnRecordIsCommitted() {
        requestRemoval();
        script.elapse(1);
        script.fetchFrom(2, 1, 5);
        script.log.append(5, 5);
        script.step(new RaftEvent.VotersRead(2, Replicas.voters(1, 2)));
        script.step(new RaftEvent.Flushed(3));

        script.fetchFrom(2, 2, 5);
        assertThat(responses()).isEmpty();
        script.fetchFrom(2, 3, 5);
        assertThat(responses()).containsExactly(new Effect.Response.Accepted());
    }

    @Test
    void updateCountsAsContactWithTheVoter() {
        script.elapse(2_000);
        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, Replicas.voter(2)));

        script.elapse(2_000);

        assertThat(script.core.isLeader()).isTrue();
    }

    @Test
    void updateDoesNotWaitForAnAddressThatHasFailedBefore() {
        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, MOVED));
        assertThat(responses()).isEmpty();
        script.step(new RaftEvent.ProbeResponded(2, probe().number(), ErrorCode.NETWORK_EXCEPTION));

        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, MOVED));

        assertRejected(script, ErrorCode.REQUEST_TIMED_OUT, "no controller responds there");
        assertThat(probe().endpoints()).isEqualTo(MOVED.endpoints());
    }

    @Test
    void probeWithoutResponseIsRepeatedAfterTheRequestTimeout() {
        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, MOVED));
        script.elapse(1_000);

        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, MOVED));
        assertThat(script.all(Effect.Send.class)).isEmpty();

        script.elapse(1_000);
        script.step(new RaftEvent.UpdateVoterRequested(CHANGE, 5, MOVED));
        assertThat(probe().to()).isEqualTo(2);
    }

    @Test
    void leaderStoresItsOwnAddressOnceAndWithoutResponse() {
        var outdated = new VoterNode(Replicas.key(1), MOVED.endpoints(), (short) 0, (short) 1);
        script.step(
                new RaftEvent.VotersRead(0, Replicas.voters(1, 2, 3).withUpdatedVoter(outdated)));

        script.step(
                new RaftEvent.FetchRequested(1, Replicas.key(2), 5, 1, 5, 1, 500, 1_000, false));

        assertThat(script.effects)
                .containsExactly(new Effect.AppendVoters(Replicas.voters(1, 2, 3)));
        assertThat(script.step(new RaftEvent.Tick())).isEmpty();
    }

    @Test
    void truncationAndSnapshotsRevertTheVersionWithTheVoters() {
        var history = new VoterHistory(Replicas.voters(1));
        for (Runnable revert : List.<Runnable>of(() -> history.truncate(3), history::clear)) {
            history.kraftVersionAt(3, (short) 1);
            history.votersAt(4, Replicas.voters(1, 2));

            revert.run();

            assertThat(history.lastKraftVersion()).isZero();
            assertThat(history.last()).isEqualTo(Replicas.voters(1));
        }
    }
}
