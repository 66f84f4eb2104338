package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests what node 1, the leader in epoch 5, concludes from the requests of other replicas.
class ReplicaProgressTest {
    private final ScriptedCore script = ScriptedCore.leaderOfThree(new EntryLog(), 5);

    private void append() {
        script.log.append(5);
        script.step(new RaftEvent.Appended(script.log.entries.size()));
    }

    private long lastCaughtUpMs(int voter) {
        return requireNonNull(script.core.voterStates().get(voter)).lastCaughtUpMs();
    }

    @Test
    void isCaughtUpOnceARecordOfItsEpochIsCommitted() {
        assertThat(script.core.hasLiveLeader()).isTrue();
        assertThat(script.core.isCaughtUp()).isFalse();

        script.fetchFrom(2, 1, 5);

        assertThat(script.core.isCaughtUp()).isTrue();
    }

    @Test
    void replicaThatKeepsPaceWasCaughtUpAtItsPreviousFetch() {
        long firstFetchMs = script.nowMs;
        script.fetchFrom(2, 0, 0);
        assertThat(lastCaughtUpMs(2)).isEqualTo(-1);

        append();
        script.elapse(10);
        script.fetchFrom(2, 1, 5);
        assertThat(lastCaughtUpMs(2)).isEqualTo(firstFetchMs);

        script.elapse(10);
        script.fetchFrom(2, 1, 5);
        assertThat(lastCaughtUpMs(2)).isEqualTo(firstFetchMs);

        script.elapse(10);
        script.fetchFrom(2, 2, 5);
        assertThat(lastCaughtUpMs(2)).isEqualTo(script.nowMs);
    }

    @Test
    void delayedFetchWaitsForNewRecordsOrANewHighWatermark() {
        script.fetchFrom(2, 1, 5);
        script.step(
                new RaftEvent.FetchRequested(7, Replicas.key(2), 5, 1, 5, 1, 500, 1_000, false));

        assertThat(script.step(new RaftEvent.Appended(1))).isEmpty();
        assertThat(script.step(new RaftEvent.Flushed(1))).isEmpty();

        append();
        assertThat(script.lastResponse()).isEqualTo(new Effect.Response.Read(1, 1_000, 1));
    }

    @Test
    void emptyReplicaNeverDiverges() {
        script.fetchFrom(2, 0, 3);
        assertThat(script.lastResponse()).isInstanceOf(Effect.Response.Read.class);

        assertThat(ValidOffsetAndEpoch.of(new EntryLog().append(1, 5), 0, 3))
                .isEqualTo(new ValidOffsetAndEpoch.Valid());
    }

    @Test
    void voterThatDownloadsASnapshotKeepsTheLeaderInOffice() {
        script.elapse(2_000);
        script.step(new RaftEvent.SnapshotRequested(1, Replicas.key(2), 5, at(1, 5), 0, 10, 100L));

        script.elapse(2_999);
        assertThat(script.core.isLeader()).isTrue();
        script.elapse(1);
        assertThat(script.core.isLeader()).isFalse();
    }

    @Test
    void leaderOfFiveNeedsTwoFollowersInEveryPeriod() {
        script.step(new RaftEvent.VotersRead(1, Replicas.voters(1, 2, 3, 4, 5)));
        script.elapse(2_000);
        script.fetchFrom(2, 1, 5);
        script.fetchFrom(3, 1, 5);

        script.elapse(2_000);
        script.fetchFrom(2, 1, 5);
        assertThat(script.core.isLeader()).isTrue();
        script.elapse(1_000);
        assertThat(script.core.isLeader()).isFalse();
    }

    @Test
    void smallerVoterSetCommitsWhatItsMajorityHas() {
        script.step(new RaftEvent.VotersRead(0, Replicas.voters(1)));

        assertThat(script.core.highWatermark()).isEqualTo(1);
    }

    @Test
    void onlyVotersHaveEndpoints() {
        script.fetchFrom(3, 1, 5);
        script.fetchFrom(4, 1, 5);

        script.step(new RaftEvent.VotersRead(1, Replicas.voters(1, 2, 4)));

        assertThat(requireNonNull(script.core.voterStates().get(4)).endpoints())
                .isEqualTo(Replicas.voter(4).endpoints());
        assertThat(script.core.observerStates(script.nowMs).values())
                .extracting(ReplicaState::key, ReplicaState::endpoints)
                .containsExactly(tuple(Replicas.key(3), List.of()));
    }

    @Test
    void observersAreListedByIdAndDirectoryForFiveMinutes() {
        var keys =
                List.of(
                        new ReplicaKey(4, new Uuid(7, 8)),
                        new ReplicaKey(4, new Uuid(7, 9)),
                        new ReplicaKey(5, new Uuid(7, 1)));
        for (ReplicaKey key : keys.reversed()) {
            script.step(new RaftEvent.FetchRequested(1, key, 5, 1, 5, -1, 0, 1_000, false));
        }

        assertThat(script.core.observerStates(script.nowMs + 299_999).keySet())
                .containsExactlyElementsOf(keys);
        assertThat(script.core.observerStates(script.nowMs + 300_000)).isEmpty();
    }
}
