package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.replica.ScriptedFollower.BACKOFF_MS;
import static dev.odradek.broker.replica.ScriptedFollower.SESSION;
import static dev.odradek.broker.replica.ScriptedFollower.SETTINGS;
import static dev.odradek.broker.replica.ScriptedFollower.diverged;
import static dev.odradek.broker.replica.ScriptedFollower.error;
import static dev.odradek.broker.replica.ScriptedFollower.record;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.FetchResponse;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests when a fetcher sends its requests, and in which session.
class FetchCycleTest {
    private static final PeerOutcome<FetchResponse> DISCONNECTED =
            new PeerOutcome.Failed<>(false, "the connection was reset");

    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final ScriptedLeader leader = follower.leader;
    private final Partition partition = follower.create(0, 0);

    enum Failure {
        DISCONNECTION,
        UNSUPPORTED_VERSION,
        TOP_LEVEL_ERROR
    }

    @ParameterizedTest
    @EnumSource
    void failedFetchesBackOffUntilANewSessionSucceeds(Failure failure) {
        establishSession();

        for (long backoffMs : List.of(BACKOFF_MS, 2 * BACKOFF_MS, 4 * BACKOFF_MS)) {
            fail(failure);
            assertThat(follower.awaitRequestMs()).isEqualTo(backoffMs);
            assertOpensSession();
        }

        follower.respondInSession();
        fail(failure);
        assertThat(follower.awaitRequestMs()).isEqualTo(BACKOFF_MS);
    }

    @Test
    void opensANewSessionIfAResponseCouldNotBeProcessed() {
        establishSession();

        leader.respondWithError(new StackOverflowError("planted"));

        assertThat(follower.awaitRequestMs()).isEqualTo(BACKOFF_MS);
        assertOpensSession();
    }

    @Test
    void logsAnOutageAndItsEndOnce() {
        try (var logged = new CapturedLog(FetchCycle.class.getName(), Level.INFO)) {
            establishSession();
            for (int i = 0; i < 2; i++) {
                fail(Failure.DISCONNECTION);
                follower.awaitRequestMs();
            }
            follower.respondInSession();
            follower.respondInSession();

            assertThat(logged.lines())
                    .satisfiesExactly(
                            line ->
                                    assertThat(line)
                                            .contains(
                                                    "from broker 1 failed", "connection was reset"),
                            line -> assertThat(line).contains("Resumed"));
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "FETCH_SESSION_ID_NOT_FOUND",
                "INVALID_FETCH_SESSION_EPOCH",
                "FETCH_SESSION_TOPIC_ID_ERROR"
            })
    void opensANewSessionAtOnceIfTheLeaderRejectsTheOldOne(ErrorCode error) {
        establishSession();

        reject(error);

        assertOpensSession();
    }

    @Test
    void keepsTheSessionIfOnlyASupersededRequestIsRejected() {
        establishSession();
        follower.follow(follower.create(1, 0));

        reject(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        follower.respondInSession();

        assertThat(leader.oldest().sessionId()).isEqualTo(SESSION);
    }

    @Test
    void ignoresTheLastResponseOfAnAbandonedSession() {
        establishSession();
        follower.follow(follower.create(1, 0));
        fail(Failure.DISCONNECTION);

        follower.respondInSession();
        follower.awaitRequestMs();

        assertOpensSession();
    }

    @Test
    void expectsAResponseWithinTheMaximumWaitOnlyWhileARequestIsPending() {
        follower.deadlines.watch(Set.of(1));
        establishSession();
        assertThat(lateMsAfterASecond()).isEqualTo(1_000 - SETTINGS.waitMsMax());

        FollowedPartition added = follower.follow(follower.create(1, 0));
        follower.respondInSession();
        assertThat(leader.waiting()).isOne();
        assertThat(lateMsAfterASecond()).isEqualTo(1_000 - SETTINGS.waitMsMax());

        follower.fetcher.remove(added.key());
        follower.fetcher.remove(new PartitionId(TOPIC_ID, 0));
        follower.respondInSession();
        assertThat(lateMsAfterASecond()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"14, 2, -1", "15, -1, 102"})
    void namesItselfInTheFieldOfTheNegotiatedVersion(
            short version, int replicaId, long brokerEpoch) {
        leader.version = version;

        follower.follow(partition);

        assertThat(leader.oldest().replicaId()).isEqualTo(replicaId);
        assertThat(leader.oldest().replicaState().replicaEpoch()).isEqualTo(brokerEpoch);
    }

    @Test
    void closedFetcherNeitherRetriesNorAppends() {
        establishSession();
        FollowedPartition backingOff = follower.follow(follower.create(1, 0));
        follower.respondInSession(error(ErrorCode.NOT_LEADER_OR_FOLLOWER).partitionIndex(1));

        follower.fetcher.close();
        follower.respondInSession(record(0));
        follower.tasks.runForMs(5_000);

        assertThat(leader.waiting()).isZero();
        assertThat(partition.log().logEndOffset()).isZero();
        assertThat(backingOff.state().phase()).isEqualTo(FetchState.Phase.DROPPED);
    }

    @Test
    void ignoresTheHighWatermarkOfALateResponseThatReportsADivergence() {
        establishSession();
        follower.follow(follower.create(1, 0));
        follower.respondInSession(record(0));

        follower.respondInSession(diverged(0).highWatermark(1));

        assertThat(partition.log().logEndOffset()).isOne();
        assertThat(partition.log().highWatermark()).isZero();
    }

    private void establishSession() {
        follower.follow(partition);
        follower.respondInSession();
    }

    private void fail(Failure failure) {
        switch (failure) {
            case DISCONNECTION -> follower.complete(DISCONNECTED);
            case UNSUPPORTED_VERSION -> follower.complete(new PeerOutcome.Unsupported<>());
            case TOP_LEVEL_ERROR -> reject(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    private void reject(ErrorCode error) {
        leader.respondWith(new FetchResponse().errorCode(error.code()));
        follower.tasks.runDue();
    }

    private long lateMsAfterASecond() {
        follower.tasks.runForMs(1_000);
        return follower.deadlines.lateMs(1);
    }

    private void assertOpensSession() {
        assertThat(leader.oldest().sessionId()).isZero();
        assertThat(leader.oldest().sessionEpoch()).isZero();
        assertThat(leader.offsets()).containsEntry(0, 0L);
    }
}
