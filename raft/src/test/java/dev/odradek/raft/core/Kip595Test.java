package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the quorum protocol (KIP-595) and snapshots (KIP-630). Test comments name the relevant
/// section.
class Kip595Test {
    /// KIP-595, "State Machine": a single voter needs no other votes.
    @Test
    void singleVoterBecomesLeaderImmediatelyInNewEpoch() {
        var script =
                ScriptedCore.voter(
                        1, 1, new EntryLog().append(1, 4), new ElectionState(4, 1, null, Set.of()));

        assertThat(script.core.isLeader()).isTrue();
        assertThat(script.core.epoch()).isEqualTo(5);
        assertThat(script.core.highWatermark()).isEqualTo(3);
        assertThat(script.core.nextTickMs()).isEqualTo(Long.MAX_VALUE);
    }

    /// Without a quorum-state file, a single voter starts from the last epoch in its log.
    @Test
    void singleVoterStartsWithoutQuorumState() {
        var script = ScriptedCore.voter(1, 1, new EntryLog().append(1, 7), null);

        assertThat(script.core.epoch()).isEqualTo(8);
        assertThat(script.core.isLeader()).isTrue();
    }

    /// In a quorum of several voters, a voter that has lost its election state neither votes nor
    /// becomes a candidate until it has followed an elected leader.
    @Test
    void voterWithLostStateAbstainsUntilItFollowsLeader() {
        var script = ScriptedCore.voter(1, 3, new EntryLog().append(1, 7), null);
        assertThat(script.core.isAbstaining()).isTrue();
        script.elapse(60_000);
        assertThat(script.core.roleName()).isEqualTo("unattached");
        assertThat(script.requestVote(2, 9, at(9, 8), false)).isFalse();

        script.beginEpoch(2, 9);
        script.fetched(script.sendTo(2), 0);

        assertThat(script.core.isAbstaining()).isFalse();
        assertThat(script.requestVote(3, 12, at(9, 8), false)).isTrue();
    }

    /// If the voter persisted its state, the next startup would treat it as never having voted.
    @Test
    void voterWithLostStatePersistsNothingUntilItFollowsLeader() {
        var script = ScriptedCore.voter(1, 3, new EntryLog().append(1, 7), null);
        script.elapse(60_000);
        script.requestVote(2, 9, at(9, 8), false);
        assertThat(script.persisted()).isNull();

        script.beginEpoch(2, 9);
        script.fetched(script.sendTo(2), 0);

        assertThat(script.persisted())
                .isNotNull()
                .extracting(ElectionState::leaderId, ElectionState::epoch)
                .containsExactly(2, 9);
    }

    /// A newly formatted voter has no earlier vote to lose.
    @Test
    void voterWithEmptyLogGrantsVote() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);

        assertThat(script.requestVote(2, 1, at(0, 0), false)).isTrue();
    }

    /// KIP-595, "Fetch": NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH.
    @Test
    void rejectsFetchUnlessLeaderOfRequestedEpoch() {
        var leader = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        assertThat(fetchInEpoch(leader, 4)).isEqualTo(rejected(ErrorCode.FENCED_LEADER_EPOCH));
        assertThat(fetchInEpoch(leader, 6)).isEqualTo(rejected(ErrorCode.UNKNOWN_LEADER_EPOCH));

        leader.beginEpoch(2, 6);
        assertThat(fetchInEpoch(leader, 6)).isEqualTo(rejected(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    private static Effect.Response fetchInEpoch(ScriptedCore script, int epoch) {
        script.step(
                new RaftEvent.FetchRequested(1, Replicas.key(2), epoch, 0, 0, -1, 0, 1_000, false));
        return script.lastResponse();
    }

    private static Effect.Response rejected(ErrorCode error) {
        return new Effect.Response.Rejected(error);
    }

    /// KIP-595, "Fetch": the leader returns the diverging epoch and its end offset.
    @Test
    void leaderReturnsDivergingEpoch() {
        var script = ScriptedCore.leaderOfThree(new EntryLog().append(1, 1, 3), 5);

        script.fetchFrom(2, 3, 2);

        assertThat(script.lastResponse()).isEqualTo(new Effect.Response.Diverging(at(2, 1), -1));
        assertThat(script.core.voterStates().values())
                .filteredOn(p -> p.key().id() == 2)
                .allMatch(p -> p.endOffset() == -1);
    }

    /// KIP-595, "Fetch": an empty fetch waits in purgatory and completes when the high watermark
    /// advances.
    @Test
    void emptyFetchWaitsForRecordsOrNewHighWatermark() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.fetchFrom(2, 1, 5);
        script.step(waitingFetch(7, 3, 1, 1));
        assertThat(script.all(Effect.SendResponse.class)).isEmpty();

        script.log.append(5);
        script.step(new RaftEvent.Appended(2));
        assertThat(script.effects)
                .containsExactly(new Effect.SendResponse(7, new Effect.Response.Read(1, 1_000, 1)));

        script.step(waitingFetch(8, 3, 2, 1));
        assertThat(script.all(Effect.SendResponse.class)).isEmpty();
        script.step(new RaftEvent.Flushed(2));
        assertThat(script.core.highWatermark()).isEqualTo(2);
        assertThat(script.all(Effect.SendResponse.class))
                .containsExactly(new Effect.SendResponse(8, new Effect.Response.Empty(2)));
    }

    @Test
    void delayedFetchCompletesOnTimeoutAndFailsOnLeaderChange() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.fetchFrom(2, 1, 5);
        script.step(waitingFetch(7, 2, 1, 1));
        assertThat(script.core.nextTickMs()).isLessThanOrEqualTo(script.nowMs + 500);
        script.elapse(500);
        assertThat(script.all(Effect.SendResponse.class))
                .containsExactly(new Effect.SendResponse(7, new Effect.Response.Empty(1)));

        script.step(waitingFetch(8, 2, 1, 1));
        script.beginEpoch(3, 6);
        assertThat(script.all(Effect.SendResponse.class))
                .contains(new Effect.SendResponse(8, rejected(ErrorCode.NOT_LEADER_OR_FOLLOWER)));
    }

    private static RaftEvent waitingFetch(long replyTo, int from, long offset, long highWatermark) {
        return new RaftEvent.FetchRequested(
                replyTo, Replicas.key(from), 5, offset, 5, highWatermark, 500, 1_000, false);
    }

    /// KIP-595, "BeginQuorumEpoch": the leader keeps sending the request to voters that do not
    /// fetch.
    @Test
    void resendsBeginQuorumEpochToVotersThatDoNotFetch() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        Effect.Send first = script.sendTo(3);
        assertThat(first.request()).isEqualTo(new Effect.Request.BeginEpoch(Replicas.key(3), 5));
        script.step(new RaftEvent.RequestFailed(3, first.number(), true));
        script.fetchFrom(2, 1, 5);
        assertThat(script.core.nextTickMs()).isLessThanOrEqualTo(script.nowMs + 1_000);

        script.elapse(999);
        script.fetchFrom(2, 1, 5);
        script.elapse(1_001);

        assertThat(script.sendTo(3).request())
                .isEqualTo(new Effect.Request.BeginEpoch(Replicas.key(3), 5));
    }

    /// KIP-835 / KIP-595, check quorum: a leader resigns if a majority of voters stops fetching.
    @Test
    void leaderResignsWithoutFetchesFromMajority() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.elapse(2_000);
        script.fetchFrom(2, 1, 5);
        script.elapse(2_999);
        assertThat(script.core.isLeader()).isTrue();

        script.elapse(1);

        assertThat(script.core.roleName()).isEqualTo("resigned");
        assertThat(script.sendTo(2).request())
                .isEqualTo(
                        new Effect.Request.EndEpoch(5, List.of(Replicas.key(2), Replicas.key(3))));
    }

    /// KIP-595, "EndQuorumEpoch": the first preferred successor starts an election immediately, and
    /// the others back off.
    @Test
    void preferredSuccessorStartsElectionImmediately() {
        assertThat(afterEndOfEpoch(List.of(Replicas.key(1), Replicas.key(3))).core.roleName())
                .isEqualTo("prospective");
        var second = afterEndOfEpoch(List.of(Replicas.key(3), Replicas.key(1)));
        assertThat(second.core.roleName()).isEqualTo("follower");
        assertThat(second.core.nextTickMs()).isLessThanOrEqualTo(second.nowMs + 1_000);
    }

    private static ScriptedCore afterEndOfEpoch(List<ReplicaKey> preferred) {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.beginEpoch(2, 4);
        script.step(
                new RaftEvent.EndEpochRequested(9, 2, 4, Replicas.voter(2).endpoints(), preferred));
        return script;
    }

    @Test
    void rejectsSecondLeaderInSameEpoch() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.beginEpoch(2, 4);

        script.beginEpoch(3, 4);

        assertThat(script.lastResponse()).isEqualTo(rejected(ErrorCode.INVALID_REQUEST));
        assertThat(script.core.leaderId()).isEqualTo(2);
    }

    /// A follower adopts the leader's high watermark, up to its own log end offset.
    @Test
    void followerHighWatermarkIsCappedAtLogEndOffset() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.beginEpoch(2, 4);
        script.fetched(script.sendTo(2), 9, new EntryLog.Entry(4, "a"), new EntryLog.Entry(4, "b"));
        assertThat(script.all(Effect.Flush.class)).hasSize(1);
        assertThat(script.all(Effect.Send.class)).isEmpty();

        script.elapse(0);

        assertThat(script.core.highWatermark()).isEqualTo(2);
        assertThat(((Effect.Request.Fetch) script.sendTo(2).request()).offset()).isEqualTo(2);
    }

    /// A refused connection shows that the leader is down, so the follower does not wait for the
    /// fetch timeout.
    @Test
    void refusedConnectionToLeaderStartsElection() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.beginEpoch(2, 4);
        var fetch = script.sendTo(2);

        script.step(new RaftEvent.RequestFailed(2, fetch.number(), false));
        assertThat(script.core.roleName()).isEqualTo("follower");
        script.elapse(20);
        script.step(new RaftEvent.RequestFailed(2, script.sendTo(2).number(), true));

        assertThat(script.core.roleName()).isEqualTo("prospective");
    }

    /// KIP-630, "Fetch": a fetch below the log start offset returns a snapshot ID.
    @Test
    void fetchBelowLogStartOffsetReturnsSnapshotId() {
        var log = new EntryLog().append(1, 1, 2, 2);
        log.start = 3;
        log.snapshot = at(3, 2);
        var script = ScriptedCore.leaderOfThree(log, 5);

        script.fetchFrom(2, 0, 0);
        assertThat(script.lastResponse()).isEqualTo(new Effect.Response.Snapshot(at(3, 2), -1));
        script.fetchFrom(2, 3, 1);
        assertThat(script.lastResponse()).isEqualTo(new Effect.Response.Snapshot(at(3, 2), -1));
        script.fetchFrom(2, 3, 2);
        assertThat(script.lastResponse()).isInstanceOf(Effect.Response.Read.class);
    }

    /// KIP-630, "FetchSnapshot": SNAPSHOT_NOT_FOUND, POSITION_OUT_OF_RANGE.
    @Test
    void servesSnapshotInChunks() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);

        assertThat(snapshot(script, at(3, 2), 0, null))
                .isEqualTo(rejected(ErrorCode.SNAPSHOT_NOT_FOUND));
        assertThat(snapshot(script, OffsetAndEpoch.ZERO, 0, 100L))
                .isEqualTo(rejected(ErrorCode.SNAPSHOT_NOT_FOUND));
        assertThat(snapshot(script, at(3, 2), 100, 100L))
                .isEqualTo(rejected(ErrorCode.POSITION_OUT_OF_RANGE));
        assertThat(snapshot(script, at(3, 2), 60, 100L))
                .isEqualTo(new Effect.Response.SnapshotSlice(at(3, 2), 60, 50));
    }

    private static Effect.Response snapshot(
            ScriptedCore script,
            OffsetAndEpoch id,
            long position,
            @org.jspecify.annotations.Nullable Long sizeBytes) {
        script.step(
                new RaftEvent.SnapshotRequested(
                        1, Replicas.key(2), 5, id, position, 50, sizeBytes));
        return script.lastResponse();
    }

    /// KIP-630: a follower stores the chunks, then replaces its log with the snapshot.
    @Test
    void followerFetchesSnapshotInChunks() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        script.beginEpoch(2, 4);
        var fetch = script.sendTo(2);
        script.step(
                new RaftEvent.FetchResponded(
                        2,
                        fetch.number(),
                        ErrorCode.NONE,
                        new RaftEvent.LeaderHint(2, 4, List.of()),
                        9,
                        null,
                        at(8, 3),
                        new EntryLog.Entries(List.of())));
        assertThat(script.all(Effect.BeginDownload.class)).hasSize(1);
        var first = script.sendTo(2);
        assertThat(first.request())
                .isEqualTo(new Effect.Request.FetchSnapshot(4, at(8, 3), 0, 1_048_576));

        receiveChunk(script, first, 0, 2);
        var second = script.sendTo(2);
        assertThat(((Effect.Request.FetchSnapshot) second.request()).position()).isEqualTo(1);
        receiveChunk(script, second, 1, 2);

        assertThat(script.all(Effect.FinishDownload.class))
                .containsExactly(new Effect.FinishDownload(at(8, 3)));
        assertThat(script.core.highWatermark()).isEqualTo(-1);

        script.step(new RaftEvent.SnapshotInstalled(at(8, 3)));

        assertThat(script.core.highWatermark()).isEqualTo(8);
        assertThat(script.core.catchUpOffset()).isEqualTo(9);
    }

    private static void receiveChunk(
            ScriptedCore script, Effect.Send request, long position, long sizeBytes) {
        script.step(
                new RaftEvent.SnapshotResponded(
                        2,
                        request.number(),
                        ErrorCode.NONE,
                        new RaftEvent.LeaderHint(2, 4, List.of()),
                        at(8, 3),
                        position,
                        sizeBytes,
                        new EntryLog.Entries(List.of(new EntryLog.Entry(0, "byte")))));
    }

    @Test
    void restartedLeaderDoesNotAnnounceItsFormerLeadership() {
        var script =
                ScriptedCore.voter(
                        1, 3, new EntryLog().append(5), new ElectionState(5, 1, null, Set.of()));

        assertThat(script.core.roleName()).isEqualTo("resigned");
        assertThat(script.all(Effect.ChangeLeader.class))
                .noneMatch(change -> change.leaderId() == 1);
    }
}
