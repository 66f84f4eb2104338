package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static dev.odradek.raft.core.ScriptedCore.following;
import static dev.odradek.raft.core.ScriptedCore.leader;
import static dev.odradek.raft.core.ScriptedCore.noLeader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests replicas that follow node 2 in epoch 5. Node 4 is an observer.
class FollowerFetcherTest {
    private static final OffsetAndEpoch SNAPSHOT = at(10, 4);
    private static final RecordBytes ONE_BYTE =
            new EntryLog.Entries(List.of(new EntryLog.Entry(4, "")));

    private final EntryLog log = new EntryLog();

    private ScriptedCore follower(int id) {
        return ScriptedCore.voter(id, 3, log, following(2, 5));
    }

    private static void respond(
            ScriptedCore script,
            int from,
            ErrorCode error,
            RaftEvent.LeaderHint hint,
            @Nullable OffsetAndEpoch snapshot) {
        script.step(
                new RaftEvent.FetchResponded(
                        from,
                        script.sendTo(from).number(),
                        error,
                        hint,
                        -1,
                        null,
                        snapshot,
                        new EntryLog.Entries(List.of())));
    }

    private static void respondWithChunk(ScriptedCore script, ErrorCode error, long position) {
        script.step(
                new RaftEvent.SnapshotResponded(
                        2,
                        script.sendTo(2).number(),
                        error,
                        leader(2, 5),
                        SNAPSHOT,
                        position,
                        2,
                        ONE_BYTE));
    }

    @ParameterizedTest
    @CsvSource({
        "4, NOT_LEADER_OR_FOLLOWER, 5, false",
        "4, NOT_LEADER_OR_FOLLOWER, 4, true",
        "4, UNKNOWN_SERVER_ERROR, 5, true",
        "1, NOT_LEADER_OR_FOLLOWER, 5, true"
    })
    void onlyAnObserverSearchesAtOnceWhenItsLeaderHasResigned(
            int id, ErrorCode error, int epoch, boolean staysWithLeader) {
        var script = follower(id);
        assertThat(script.core.hasLiveLeader()).isFalse();
        script.fetched(script.sendTo(2), 0);

        respond(script, 2, error, leader(2, epoch), null);

        assertThat(script.core.hasLiveLeader()).isEqualTo(staysWithLeader);
        assertThat(script.all(Effect.Send.class).isEmpty()).isEqualTo(staysWithLeader);
    }

    @Test
    void observerLosesSilentLeaderAtFetchTimeout() {
        var script = follower(4);
        script.fetched(script.sendTo(2), 0);
        assertThat(script.core.hasLiveLeader()).isTrue();

        script.nextTick();

        assertThat(script.core.hasLiveLeader()).isFalse();
        assertThat(script.core.leaderId()).isEqualTo(2);
    }

    @Test
    void isCaughtUpOnceItHasReachedTheHighWatermarkOfTheLeader() {
        var script = follower(1);
        assertThat(script.core.isCaughtUp()).isFalse();
        script.fetched(script.sendTo(2), 0);
        assertThat(script.core.highWatermark()).isZero();
        assertThat(script.core.isCaughtUp()).isTrue();

        script.fetched(script.sendTo(2), 2, new EntryLog.Entry(5, "a"));
        script.step(new RaftEvent.Flushed(1));
        assertThat(script.core.isCaughtUp()).isFalse();
        script.fetched(script.sendTo(2), 2, new EntryLog.Entry(5, "b"));
        script.step(new RaftEvent.Flushed(2));
        assertThat(script.core.isCaughtUp()).isTrue();
    }

    @Test
    void incompleteLogIsCompleteOnlyWhenTheLeaderHasNoMoreRecords() {
        log.isIncomplete = true;
        var script = follower(1);

        script.fetched(script.sendTo(2), 1, new EntryLog.Entry(5, "a"));
        assertThat(script.all(Effect.MarkComplete.class)).isEmpty();
        script.step(new RaftEvent.Flushed(1));
        script.fetched(script.sendTo(2), 1);
        assertThat(script.all(Effect.MarkComplete.class)).hasSize(1);
    }

    @Test
    void fetchesRecordsAgainAfterTheLastChunkOfASnapshot() {
        var script = follower(1);
        respond(script, 2, ErrorCode.NONE, leader(2, 5), SNAPSHOT);
        respondWithChunk(script, ErrorCode.NONE, 0);
        respondWithChunk(script, ErrorCode.NONE, 1);
        assertThat(script.effects).contains(new Effect.FinishDownload(SNAPSHOT));

        script.step(new RaftEvent.Tick());

        assertThat(script.sendTo(2).request()).isInstanceOf(Effect.Request.Fetch.class);
    }

    @ParameterizedTest
    @CsvSource({
        "SNAPSHOT_NOT_FOUND, false",
        "POSITION_OUT_OF_RANGE, false",
        "UNKNOWN_SERVER_ERROR, true"
    })
    void abandonsDownloadOnlyIfTheLeaderLacksTheSnapshot(ErrorCode error, boolean continues) {
        var script = follower(1);
        respond(script, 2, ErrorCode.NONE, leader(2, 5), SNAPSHOT);

        respondWithChunk(script, error, 0);
        script.nextTick();

        assertThat(script.sendTo(2).request() instanceof Effect.Request.FetchSnapshot)
                .isEqualTo(continues);
    }

    @Test
    void ignoresResponseThatArrivesAfterTheRequestTimeout() {
        var script = follower(4);
        Effect.Send fetch = script.sendTo(2);
        script.nowMs += 2_000;

        script.fetched(fetch, 1, new EntryLog.Entry(5, "late"));

        assertThat(log.entries).isEmpty();
    }

    @Test
    void queriesTheBootstrapServersInTurnExceptItself() {
        VoterNode local = Replicas.voter(4);
        var samePort = new QuorumEndpoint("CONTROLLER", "other", 9004);
        var sameHost = new QuorumEndpoint("CONTROLLER", "host4", 9005);
        var servers = List.of(local.endpoints().getFirst(), samePort, sameHost);
        var config =
                new QuorumConfig(
                        local, true, servers, false, 1_000, 2_000, 1_000, 2_000, 20, 1_000, 1_000);
        var script = new ScriptedCore(config, new VoterHistory(VoterSet.EMPTY), log, null);

        for (QuorumEndpoint expected : List.of(samePort, sameHost, samePort)) {
            assertThat(script.all(Effect.Send.class))
                    .extracting(Effect.Send::endpoints)
                    .containsExactly(List.of(expected));
            script.nowMs += 100;
            respond(
                    script,
                    script.all(Effect.Send.class).getFirst().to(),
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    noLeader(0),
                    null);
        }
    }
}
