package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.partition.TestLogs.transactional;
import static dev.odradek.wire.ErrorCode.NONE;
import static dev.odradek.wire.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ResidentReads;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// Tests a partition while a write to its log is blocked on the disk. Any call that waited for the
/// write would hit the test timeout.
class BlockedWriteTest extends BlockedWriteFixture {
    private static final List<Integer> BOTH = List.of(BROKER, 2);

    private final List<ErrorCode> results = new CopyOnWriteArrayList<>();

    BlockedWriteTest() {
        super(BOTH);
    }

    private ErrorCode followerFetches(int epoch, long offset) {
        return partition.onFollowerFetch(new FollowerFetch(2, -1, epoch, offset, 0, offset));
    }

    @Test
    void replicatesCommitsAndReadsEarlierRecords() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        CommitWaiter expired = _ -> results.add(ErrorCode.REQUEST_TIMED_OUT);
        partition.whenCommitted(1, expired);
        partition.whenCommitted(1, results::add);
        partition.removeWaiter(expired);
        assertThat(followerFetches(0, 1)).isEqualTo(NONE);
        partition.checkFollowers();

        assertThat(results).containsExactly(NONE);
        assertThat(partition.inSyncFollowersAt(1))
                .extracting(InSyncFollower::brokerId)
                .containsExactly(2);
        var slice =
                (LogSlice) partition.read(log -> log.read(0, 99, ReadBound.HIGH_WATERMARK, true));
        assertThat(slice.isEmpty()).isFalse();
        slice.release();
        gate.open();
        assertThat(blocked.get()).isEqualTo(NONE);
    }

    @Test
    void servesProducerStateDeletionsAndConfigurationChanges() throws Exception {
        followerFetches(0, 1);
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        assertThat(partition.log().hasProducer(7)).isTrue();
        assertThat(partition.log().activeProducers()).hasSize(1);
        assertThat(partition.startVerification(8, (short) 0, 0, false))
                .isInstanceOf(VerificationStart.Required.class);
        assertThat(partition.deleteRecordsBefore(1, results::add)).isEqualTo(NONE);
        assertThat(partition.log().logStartOffset()).isOne();
        partition.reconfigure(LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)));

        assertThat(partition.log().config().flush().messages()).isOne();
        gate.open();
        assertThat(blocked.get()).isEqualTo(NONE);
    }

    @Test
    void stepsDownAtOnceAndDoesNotAcknowledgeTheLateWrite() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        var queued = CompletableFuture.supplyAsync(() -> append(batch("queued")));
        partition.whenCommitted(1, results::add);

        elect(2, 1);

        assertThat(partition.leadership()).isEqualTo(new Leadership.Following(1, 2));
        assertThat(results).containsExactly(NOT_LEADER_OR_FOLLOWER);
        assertThat(queued.get()).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        var position = new CompletableFuture<Long>();
        assertThat(partition.whenWritten(() -> position.complete(partition.log().logEndOffset())))
                .isTrue();
        gate.open();
        assertThat(blocked.get()).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        assertThat(position.get()).isEqualTo(2);
        assertThat(partition.log().highWatermark()).isZero();
    }

    @Test
    void closesAtOnce() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        partition.whenCommitted(1, results::add);

        partition.close(ErrorCode.KAFKA_STORAGE_ERROR);

        assertThat(results).containsExactly(ErrorCode.KAFKA_STORAGE_ERROR);
        gate.open();
        assertThat(blocked.get()).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void reportsAFailedWriteAsAStorageError() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        gate.fail();

        assertThat(blocked.get()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void reportsNoStorageErrorIfItWasRemovedDuringTheWrite() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        partition.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        gate.fail();

        assertThat(blocked.get()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void reportsNoStorageErrorForTheFlushOfARemovedReplica() {
        try (var simulated = TestLogs.inMemory()) {
            Partition removed = simulated.led(0);
            removed.reconfigure(LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)));
            removed.append(batch("a"), AppendOrigin.CLIENT, false);

            removed.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            removed.log().io().health().failed("the disk is gone");

            assertThat(removed.whenFlushed(1, results::add)).isTrue();
            assertThat(results).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    @Test
    void beginsItsNextEpochAfterTheWrite() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        elect(BROKER, 2);
        elect(2, 1);
        var begun = new CompletableFuture<Leadership>();
        assertThat(partition.whenEpochBegins(() -> begun.complete(partition.leadership())))
                .isTrue();

        gate.open();
        assertThat(blocked.get()).isEqualTo(NONE);
        assertThat(begun.get())
                .isEqualTo(new Leadership.Leading(2, BROKER, 2, BOTH, 2, BOTH, BOTH, 2));
        assertThat(partition.log().epochs().epochForOffset(1)).isZero();
    }

    @Test
    void leadsOnlyAfterATruncationOfTheEarlierEpoch() throws Exception {
        elect(2, 1);
        var truncated =
                gate.blockIn(
                        "truncate",
                        () -> partition.writeAsFollower(1, 0, log -> log.truncateTo(0)));

        elect(BROKER, 2);
        assertThat(append(batch("early"))).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        assertThat(partition.checkReplica(2, true)).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        assertThat(followerFetches(2, 1)).isEqualTo(NOT_LEADER_OR_FOLLOWER);

        gate.open();
        assertThat(truncated.get()).isTrue();
        assertThat(partition.leadership())
                .isEqualTo(new Leadership.Leading(2, BROKER, 2, BOTH, 2, BOTH, BOTH, 0));
    }

    @Test
    void dropsAnElectionThatWasSupersededDuringTheWrite() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();

        elect(BROKER, 1);
        elect(2, 2);

        gate.open();
        assertThat(blocked.get()).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        assertThat(partition.leadership()).isEqualTo(new Leadership.Following(2, 2));
    }

    @Test
    void doesNotAcknowledgeOffsetsThatAnotherLeaderHasReplaced() {
        elect(2, 1);
        partition.writeAsFollower(1, 0, log -> log.truncateTo(0));
        elect(BROKER, 2);
        append(batch("other"));
        followerFetches(2, 1);

        partition.whenCommitted(1, 0, results::add);
        partition.whenCommitted(1, 2, results::add);

        assertThat(results).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE);
    }

    @Test
    void keepsAVerificationThatBeganWhileTheLastMarkerWasWritten() throws Exception {
        append(transactional(9, 0, "t"));
        ByteBuf marker = ControlRecords.markerBatch(9, (short) 1, 1_000, new EndTxnMarker(true, 0));
        var written =
                gate.blockIn(
                        "write",
                        () ->
                                partition.append(
                                        marker,
                                        AppendOrigin.COORDINATOR,
                                        true,
                                        0,
                                        VerificationGuard.NONE,
                                        2));

        VerificationStart during = partition.startVerification(9, (short) 1, 0, true);
        gate.open();

        assertThat(written.get()).isInstanceOf(AppendOutcome.Appended.class);
        assertThat(during)
                .isInstanceOf(VerificationStart.Required.class)
                .isEqualTo(partition.startVerification(9, (short) 1, 0, true));
    }

    @Test
    void keepsChangesMadeDuringLogReplacement() throws Exception {
        PartitionLog original = partition.log();
        PartitionLog copy = logs.partition(1).log();
        var exchanged =
                gate.blockIn(
                        "write",
                        () ->
                                partition.replaceLog(() -> {
                                    original.maintenance().abandon();
                                    copy.appendAsLeader(batch(7, 0, "a"), 0, AppendOrigin.CLIENT);
                                    return copy;
                                }));

        followerFetches(0, 1);
        VerificationStart during = partition.startVerification(8, (short) 0, 0, false);
        partition.reconfigure(LogConfig.defaults().with(new FlushConfig(5, Long.MAX_VALUE)));
        Runnable read = () -> partition.read(log -> log.read(0, 99, ReadBound.LOG_END, true));
        assertThat(ResidentReads.attempt(read)).as("read without waiting").isFalse();

        gate.open();
        assertThat(exchanged.get()).isTrue();
        assertThat(copy.highWatermark()).isOne();
        assertThat(copy.config().flush().messages()).isEqualTo(5);
        assertThat(partition.startVerification(8, (short) 0, 0, false)).isEqualTo(during);
    }

    @Test
    void deferredEpochBeginsWithItsLatestIsrAndCompletesWaitingCommits() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        partition.whenCommitted(1, results::add);
        elect(BROKER, 1);
        partition.apply(registration(BROKER, 1, BOTH, List.of(BROKER)));

        gate.open();

        assertThat(blocked.get()).isEqualTo(NONE);
        assertThat(results).containsExactly(NONE);
    }
}
