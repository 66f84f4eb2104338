package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.ScriptedFollower.SETTINGS;
import static dev.odradek.broker.replica.ScriptedFollower.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.partition.ScriptedLookups;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The follower needs the state at offset 2. The only remote segment has the offsets 0 and 1 in
/// epoch 0, and 2 and 3 in epoch 1.
class RemoteStateDownloadTest {
    private static final long TIMEOUT_MS = 1_000;

    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final ScriptedLookups remote = new ScriptedLookups();
    private final List<String> outcomes = new ArrayList<>();
    private final FollowedPartition partition;

    RemoteStateDownloadTest() {
        follower.remote = TestTiering.tier(remote);
        Partition tiered = follower.create(0, 2);
        tiered.reconfigure(TestTiering.CONFIG);
        tiered.log().appendAsFollower(batch(2, 1));
        tiered.log().appendAsFollower(batch(3, 1));
        tiered.log().highWatermark(4);
        remote.copies.add(TestTiering.rollAndCopy(tiered.log()));
        partition = new FollowedPartition(tiered, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 4, state at 4",
        "2, 3, state at 2",
        "1, 3, the remote log metadata lists no segment with the leader's offset 1"
    })
    void usesOnlyThePartOfASegmentThatTheLeaderHas(
            long endOfEpoch0, long endOfEpoch1, String outcome) {
        start(this::record);

        respond(epochEnd(1, endOfEpoch1), epochEnd(0, endOfEpoch0));

        assertThat(outcomes).containsExactly(outcome);
    }

    @Test
    void reportsWhyTheLeaderRejectedAQuery() {
        start(this::record);

        respond(epochEnd(1, 4).errorCode(ErrorCode.FENCED_LEADER_EPOCH.code()), epochEnd(0, 2));

        assertThat(outcomes)
                .singleElement()
                .asString()
                .startsWith("the leader rejected")
                .contains("FENCED_LEADER_EPOCH");
    }

    @Test
    void internalErrorFailsTheAttempt() {
        start(_ -> {
            throw new IllegalStateException("planted");
        });

        respond(epochEnd(1, 4), epochEnd(0, 2));

        assertThat(outcomes).singleElement().asString().contains("planted");
    }

    @Test
    void canceledAttemptDoesNotTimeOut() {
        start(this::record).cancel();

        follower.tasks.runForMs(2 * TIMEOUT_MS);

        assertThat(outcomes).isEmpty();
    }

    @Test
    void logRestartsFromTheStateUnlessAnotherFetcherHasTakenOver() {
        var state = new LogState(9, LeaderEpochs.EMPTY.assign(0, 0), new byte[0]);
        FollowedPartition successor = partition.renew();

        assertThat(partition.restartFrom(0, state)).isFalse();
        assertThat(successor.restartFrom(0, state)).isTrue();
        assertThat(successor.endOffset()).isEqualTo(9);
    }

    private RemoteStateDownload start(Consumer<LogState> onSuccess) {
        TaskQueue loop = follower.leader.loop();
        var download =
                new RemoteStateDownload(
                        partition,
                        2,
                        loop,
                        new LeaderOffsetLookup(follower.leader, SETTINGS),
                        TIMEOUT_MS,
                        onSuccess,
                        outcomes::add);
        loop.execute(download::start);
        follower.tasks.runDue();
        return download;
    }

    private void record(LogState state) {
        outcomes.add("state at " + state.nextOffset());
    }

    private static OffsetForLeaderEpochResponse.EpochEndOffset epochEnd(int epoch, long endOffset) {
        return new OffsetForLeaderEpochResponse.EpochEndOffset()
                .leaderEpoch(epoch)
                .endOffset(endOffset);
    }

    private void respond(OffsetForLeaderEpochResponse.EpochEndOffset... ends) {
        for (var end : ends) {
            var topic =
                    new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult()
                            .partitions(List.of(end));
            follower.leader.respondWith(new OffsetForLeaderEpochResponse().topics(List.of(topic)));
        }
        follower.tasks.runDue();
    }
}
