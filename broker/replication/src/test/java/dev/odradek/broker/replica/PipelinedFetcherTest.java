package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.replica.ScriptedFollower.batch;
import static dev.odradek.broker.replica.ScriptedFollower.beginEpoch;
import static dev.odradek.broker.replica.ScriptedFollower.diverged;
import static dev.odradek.broker.replica.ScriptedFollower.error;
import static dev.odradek.broker.replica.ScriptedFollower.record;
import static dev.odradek.broker.replica.ScriptedFollower.records;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the follower's side of a pipelined session.
class PipelinedFetcherTest {
    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final ScriptedLeader leader = follower.leader;
    private final Partition partition = follower.create(0, 0);

    @Test
    void partitionThatWasPausedIsFetchedStepwiseForFourAppends() {
        follower.follow(partition);
        assertThat(isStepwise()).isFalse();
        follower.respondInPipeline(error(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        follower.awaitRequestMs();
        follower.respondInPipeline();

        var stepwise = new ArrayList<>(List.of(isStepwise()));
        follower.respondInPipeline(new PartitionData());
        for (int offset = 0; offset < 5; offset++) {
            follower.respondInPipeline(sent(offset));
            stepwise.add(isStepwise());
        }

        assertThat(stepwise).containsExactly(true, true, true, true, false, false);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void throttledPartitionIsFetchedStepwiseUnlessItHasCaughtUp(
            long highWatermark, boolean isStepwise) {
        follower.throttle.setThrottled(TOPIC, Set.of(0));
        follower.follow(partition);
        assertThat(isStepwise()).isTrue();

        follower.respondInPipeline(sent(0).highWatermark(highWatermark));

        assertThat(isStepwise()).isEqualTo(isStepwise);
    }

    @Test
    void rejoinsInsteadOfTruncatingIfTheStreamHasAdvancedSinceTheRejectedPosition() {
        follower.follow(partition);
        follower.respondInPipeline(sent(0));

        follower.respondInPipeline(diverged(0));

        assertRejoinsAt(1);
    }

    @Test
    void rejoinsIfTheLeaderContinuesBeyondTheRecordsThatItHasSent() {
        follower.follow(partition);

        follower.respondInPipeline(sent(record(0), 0, 2));

        assertRejoinsAt(1);
    }

    @Test
    void dropsRecordsThatWouldLeaveAGap() {
        follower.follow(partition);

        follower.respondInPipeline(sent(5));

        assertRejoinsAt(0);
    }

    /// Without a pipeline, each response proves that the leader has accepted the previous one.
    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1"})
    void leadersOwnBatchFollowsAnUncommittedOneOnlyAfterARoundTrip(
            boolean isPipelined, long endOffset) {
        beginEpoch(partition, 3);
        follower.follow(partition);

        for (int offset = 0; offset < 2; offset++) {
            PartitionData data = records(batch(offset, offset == 0 ? 1 : 3));
            if (isPipelined) {
                follower.respondInPipeline(sent(data, offset, offset + 1));
            } else {
                follower.respondInSession(data);
            }
        }

        assertThat(partition.log().logEndOffset()).isEqualTo(endOffset);
    }

    @ParameterizedTest
    @CsvSource({"false, 500", "true, 100"})
    void onlyPipelinedRequestsEndBeforeTheNextReauthentication(boolean isPipelined, int waitMsMax) {
        leader.untilReauthenticationMs = 100;
        follower.follow(partition);

        if (isPipelined) {
            follower.respondInPipeline();
        } else {
            follower.respondInSession();
        }

        assertThat(leader.maxWaitMs()).isEqualTo(waitMsMax);
    }

    @Test
    void newSessionStartsWithTheSmallestGrant() {
        follower.follow(partition);
        sendAhead(0, 2);

        while (leader.waiting() > 0) {
            follower.complete(new PeerOutcome.Failed<>(false, "the connection was reset"));
        }
        follower.awaitRequestMs();

        Grant grant = requireNonNull(Grant.find(leader.oldest()));
        assertThat(grant.depth()).isOne();
        assertThat(grant.sentBytesMax()).isZero();
    }

    @Test
    void finishedWriteIsAcknowledgedBeforeTheResponsesThatWaitedAreWrittenTogether() {
        follower.follow(partition);
        sendAhead(0, 2);
        follower.device.stall();
        sendAhead(2, 5);
        assertThat(follower.budget.overdraftBytes()).isPositive();

        follower.device.resume();
        follower.tasks.runDue();

        assertThat(follower.budget.overdraftBytes()).isZero();
        var acknowledged = new ArrayList<Long>();
        for (int left = leader.waiting(); left > 0; left--) {
            acknowledged.addAll(leader.offsets().values());
            follower.respondInPipeline();
        }
        assertThat(acknowledged).containsExactly(3L, 5L);
    }

    @Test
    void closedFetcherReleasesTheResponsesThatWaitForTheDisk() {
        follower.follow(partition);
        sendAhead(0, 2);
        follower.device.stall();
        sendAhead(2, 3);
        PartitionData waiting = sent(3);
        follower.respondInPipeline(waiting);

        follower.fetcher.close();
        follower.tasks.runDue();

        assertThat(BufferedRecords.bufferOf(waiting.records()).refCnt()).isOne();
    }

    /// Sends one record per response, with a round trip that calls for several requests.
    private void sendAhead(int fromOffset, int untilOffset) {
        for (int offset = fromOffset; offset < untilOffset; offset++) {
            follower.tasks.runForMs(10);
            follower.respondInPipeline(sent(offset));
        }
        follower.tasks.runForMs(100);
    }

    private static PartitionData sent(long offset) {
        return sent(record(offset), offset, offset + 1);
    }

    private static PartitionData sent(PartitionData data, long fromOffset, long nextOffset) {
        new SentRange(fromOffset, nextOffset).addTo(data);
        return data;
    }

    private boolean isStepwise() {
        return PrivateTag.PIPELINE.find(follower.requested().unknownTaggedFields()) != null;
    }

    private void assertRejoinsAt(long offset) {
        assertThat(leader.forgotten()).containsExactly(0);
        follower.respondInPipeline();
        assertThat(leader.offsets()).isEqualTo(Map.of(0, offset));
    }
}
