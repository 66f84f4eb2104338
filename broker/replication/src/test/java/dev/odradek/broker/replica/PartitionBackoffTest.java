package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.replica.ScriptedFollower.BACKOFF_MS;
import static dev.odradek.broker.replica.ScriptedFollower.batch;
import static dev.odradek.broker.replica.ScriptedFollower.beginEpoch;
import static dev.odradek.broker.replica.ScriptedFollower.diverged;
import static dev.odradek.broker.replica.ScriptedFollower.error;
import static dev.odradek.broker.replica.ScriptedFollower.record;
import static dev.odradek.broker.replica.ScriptedFollower.records;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ScriptedLookups;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A fetcher requests a partition again at once if the last response led to progress, and otherwise
/// only after a backoff.
class PartitionBackoffTest {
    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final ScriptedLeader leader = follower.leader;

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER_OR_FOLLOWER", "OFFSET_MOVED_TO_TIERED_STORAGE"})
    void backoffGrowsUntilAnAppendSucceeds(ErrorCode error) {
        follower.follow(follower.create(0, 0));

        for (long backoffMs : List.of(BACKOFF_MS, 2 * BACKOFF_MS, 4 * BACKOFF_MS)) {
            follower.respond(error(error));
            assertNextFetch(0, backoffMs);
        }
        follower.respond(record(0));
        assertNextFetch(1, 0);

        follower.respond(error(error));
        assertNextFetch(1, BACKOFF_MS);
    }

    @Test
    void backsOffUntilItLearnsThatTheTopicIsTiered() {
        follower.remote = TestTiering.tier(new ScriptedLookups());
        follower.follow(follower.create(0, 0));

        follower.respond(error(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE));

        assertNextFetch(0, BACKOFF_MS);
    }

    @Test
    void adoptsAndReportsALogStartAtItsOwnEndWithoutRemoteStorage() {
        follower.follow(follower.create(0, 2));

        follower.respond(error(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE).logStartOffset(2));

        assertNextFetch(2, 0);
        assertThat(follower.requested().logStartOffset()).isEqualTo(2);
    }

    @Test
    void corruptRecordsCountAsAFailureUntilTheyArriveIntact() {
        FollowedPartition followed = follower.follow(follower.create(0, 0));
        ByteBuf corrupt = batch(0, 0);

        follower.respond(records(corrupt.setByte(corrupt.writerIndex() - 2, 'b')));
        assertNextFetch(0, BACKOFF_MS);
        assertThat(followed.hasFailed()).isTrue();

        follower.respond(record(0));
        assertThat(followed.hasFailed()).isFalse();
    }

    @Test
    void failingAppendsCountAsAFailureAndAreLoggedOnce() {
        FollowedPartition followed = follower.follow(follower.create(0, 0));
        follower.disk.fail(DiskCall.WRITE, _ -> true, 1, DiskError.INPUT_OUTPUT);

        try (var logged = new CapturedLog(ReplicaFetcher.class.getName(), Level.WARNING)) {
            for (long backoffMs : List.of(BACKOFF_MS, 2 * BACKOFF_MS, 4 * BACKOFF_MS)) {
                follower.respond(record(0));
                assertNextFetch(0, backoffMs);
            }
            assertThat(logged.lines()).hasSize(1);
        }
        assertThat(followed.hasFailed()).isTrue();
    }

    @Test
    void neverReportsRecordsWhoseRequiredFlushHasFailed() {
        Partition partition = follower.create(0, 0);
        partition.reconfigure(LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)));
        follower.follow(partition);
        follower.disk.fail(
                DiskCall.FORCE,
                path -> path.toString().endsWith(".log"),
                1,
                DiskError.INPUT_OUTPUT);

        follower.respond(record(0));
        follower.tasks.runForMs(5_000);

        assertThat(partition.log().logEndOffset()).isOne();
        assertThat(leader.waiting()).isZero();
    }

    @Test
    void backsOffIfTheLeaderEpochHasEndedBeforeTheAppend() {
        Partition partition = follower.create(0, 0);
        follower.follow(partition);
        beginEpoch(partition, 1);

        follower.respond(record(0));

        assertNextFetch(0, BACKOFF_MS);
    }

    /// The local log has the offsets 0 to 2. The leader returns -1 for an offset that it cannot
    /// look up.
    @ParameterizedTest
    @CsvSource({
        "4, 9, 4, 4, 0",
        "3, 9, 0, 3, 20",
        "0, 3, 0, 3, 20",
        "0, 2, 0, 2, 0",
        "0, 0, 0, 0, 0",
        "-1, 2, 0, 3, 20",
        "0, -1, 0, 3, 20"
    })
    void offsetOutOfRangeMovesTheLogIntoTheLeadersRange(
            long leaderStart, long leaderEnd, long startOffset, long fetchOffset, long backoffMs) {
        follower.follow(follower.create(0, 3));

        follower.respond(error(ErrorCode.OFFSET_OUT_OF_RANGE));
        assertThat(leader.waiting()).as("two lookups, and no fetch").isEqualTo(2);
        listOffset(leaderStart);
        listOffset(leaderEnd);

        assertNextFetch(fetchOffset, backoffMs);
        assertThat(follower.requested().logStartOffset()).isEqualTo(startOffset);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 0", "3, 3, 20"})
    void divergenceBacksOffOnlyIfThereIsNothingToTruncate(
            long epochEnd, long fetchOffset, long backoffMs) {
        follower.follow(follower.create(0, 3));

        follower.respond(diverged(epochEnd));

        assertNextFetch(fetchOffset, backoffMs);
    }

    @Test
    void disputedRecordIsKeptAndFetchingContinuesWithoutItsEpochIfTheLeaderHasItToo() {
        disputeCommittedRecord();

        follower.respond(record(0));

        assertNextFetch(1, 0);
        assertThat(follower.requested().lastFetchedEpoch()).isEqualTo(-1);

        follower.respond(diverged(0).highWatermark(1));
        follower.respond(record(0));
        assertNextFetch(1, BACKOFF_MS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void disputedRecordIsKeptIfTheLeaderIsLostDuringTheComparison(boolean isDisconnected) {
        disputeCommittedRecord();

        if (isDisconnected) {
            follower.complete(new PeerOutcome.Failed<>(false, "the connection was reset"));
        } else {
            follower.respond(error(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }

        assertNextFetch(1, BACKOFF_MS);
        assertThat(follower.requested().lastFetchedEpoch()).isZero();
    }

    @Test
    void divergenceAtTheHighWatermarkNeedsNoComparison() {
        Partition partition = follower.create(0, 3);
        partition.log().highWatermark(2);
        follower.follow(partition);

        follower.respond(diverged(2).highWatermark(5));

        assertNextFetch(2, 0);
        assertThat(leader.oldest().replicaState().replicaId()).isEqualTo(2);
    }

    @Test
    void emptyLogThatStartsWithinABatchRestartsWithItAndItsHighWatermark() {
        Partition partition = follower.create(0, 0);
        partition.log().truncateFullyAndStartAt(1);
        follower.follow(partition);

        follower.respond(
                records(TestLogs.batch("a", "b").setInt(BatchLayout.LEADER_EPOCH_AT, 0))
                        .highWatermark(2));

        assertThat(partition.log().logEndOffset()).isEqualTo(2);
        assertThat(partition.log().highWatermark()).isEqualTo(2);
    }

    @Test
    void unfinishedCompactedCopyOfAnotherLeaderRestartsAtOnce() {
        Partition partition = follower.create(0, 2);
        partition.reconfigure(
                LogConfig.defaults().with(new CompactionConfig(true, 0, 0, Long.MAX_VALUE, 0.5)));
        partition.initialCopy().onFetched(3, true, true);
        follower.follow(partition);

        follower.respond(new PartitionData().highWatermark(9));

        assertNextFetch(0, 0);
    }

    /// Rejoining ensures that the next response is for a request that was sent after the leader
    /// read the deferred records.
    @Test
    void deferredRecordsMakeThePartitionRejoinTheSessionAtOnce() {
        follower.follow(follower.create(0, 0));

        follower.respondInSession(records(batch(0, 5)));

        assertThat(leader.forgotten()).containsExactly(0);
        follower.respondInSession();
        assertNextFetch(0, 0);
    }

    @Test
    void reportsALogStartThatAnEarlierFetcherHadNotMadeDurable() {
        Partition partition = follower.create(0, 2);
        partition.log().highWatermark(2);
        partition.log().deleteRecordsBefore(1);
        follower.follow(partition);

        follower.respond();

        assertThat(follower.requested().logStartOffset()).isOne();
    }

    @Test
    void backsOffIfNoWorkerAcceptsTheTruncation() {
        Partition partition = follower.create(0, 3);
        follower.follow(partition);
        partition.log().io().close();

        follower.respond(diverged(2));

        assertNextFetch(3, BACKOFF_MS);
    }

    @Test
    void backsOffIfNoWorkerAcceptsTheAppendToASlowDirectory() {
        Partition partition = follower.create(0, 0);
        follower.follow(partition);
        follower.device.slowDown(50, 0);
        for (int offset = 0; offset < 5; offset++) {
            follower.respond(record(offset));
            follower.awaitRequestMs();
        }
        assertThat(partition.log().io().writes().isSlow()).isTrue();
        partition.log().io().close();

        follower.respond(record(5));

        assertNextFetch(5, BACKOFF_MS);
    }

    private void disputeCommittedRecord() {
        Partition partition = follower.create(0, 1);
        partition.log().highWatermark(1);
        beginEpoch(partition, 1);
        follower.follow(partition);

        follower.respond(diverged(0).highWatermark(1));

        assertThat(leader.waiting()).as("only the fetch of the leader's batch").isOne();
        assertThat(follower.requested().fetchOffset()).isZero();
        assertThat(partition.log().logEndOffset()).isOne();
    }

    private void listOffset(long offset) {
        var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name(TOPIC);
        topic.partitions()
                .add(new ListOffsetsResponse.ListOffsetsPartitionResponse().offset(offset));
        leader.respondWith(new ListOffsetsResponse().topics(List.of(topic)));
        follower.tasks.runDue();
    }

    private void assertNextFetch(long offset, long afterMs) {
        assertThat(follower.awaitRequestMs()).as("the backoff").isEqualTo(afterMs);
        assertThat(leader.offsets()).isEqualTo(Map.of(0, offset));
    }
}
