package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/// Tests a writer that waits for the [WriteLock] while another one is blocked on the disk. It must
/// take its turn afterward, or give up at once when the leadership changes.
class WaitingWriteTest extends BlockedWriteFixture {
    WaitingWriteTest() {
        super(List.of(BROKER, 2, 3));
    }

    @Test
    void appendFailsWhenTheLeaderStepsDown() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        Future<ErrorCode> waiting = startWaiting(() -> append(batch("queued")));

        elect(2, 1);

        assertThat(waiting.get()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        gate.open();
        assertThat(blocked.get()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void followerSeesTheLateAppendOfTheFormerLeader() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        elect(2, 1);
        Future<Optional<Long>> waiting = startWaiting(this::endOffsetAsFollower);

        gate.open();

        assertThat(waiting.get()).contains(2L);
        assertThat(blocked.get()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void followerGivesUpWhenAnotherBrokerIsElected() throws Exception {
        assertFollowerGivesUpOnElectionOf(3);
    }

    @Test
    void followerGivesUpWhenThisBrokerIsElected() throws Exception {
        assertFollowerGivesUpOnElectionOf(BROKER);
    }

    private void assertFollowerGivesUpOnElectionOf(int leader) throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        elect(2, 1);
        Future<Optional<Long>> waiting = startWaiting(this::endOffsetAsFollower);

        elect(leader, 2);

        assertThat(waiting.get()).isEmpty();
        gate.open();
        blocked.get();
    }

    @Test
    void replacementOfTheLogWaitsForTheAppend() throws Exception {
        CompletableFuture<ErrorCode> blocked = blockedAppend();
        var endOffsetAtSwap = new CompletableFuture<Long>();
        Future<Boolean> waiting =
                startWaiting(() ->
                        partition.replaceLog(() -> {
                            endOffsetAtSwap.complete(partition.log().logEndOffset());
                            return null;
                        }));

        gate.open();

        assertThat(waiting.get()).isFalse();
        assertThat(endOffsetAtSwap).isCompletedWithValue(2L);
        assertThat(blocked.get()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void deletionOfRecordsWaitsForTheReplacementAndAppliesToTheNewLog() throws Exception {
        partition.log().highWatermark(1);
        PartitionLog copy = logs.partition(1).log();
        CompletableFuture<Boolean> replaced =
                gate.blockIn(
                        "write",
                        () ->
                                partition.replaceLog(() -> {
                                    copy.appendAsLeader(batch("a"), 0, AppendOrigin.CLIENT);
                                    return copy;
                                }));
        Future<ErrorCode> waiting = startWaiting(() -> partition.deleteRecordsBefore(1, _ -> {}));

        gate.open();

        assertThat(replaced.get()).isTrue();
        assertThat(waiting.get()).isEqualTo(ErrorCode.NONE);
        assertThat(copy.logStartOffset()).isOne();
    }

    /// Starts `write` on another thread, and returns when it waits for the write lock.
    private static <T> Future<T> startWaiting(Callable<T> write) {
        var result = new FutureTask<T>(write);
        Thread writer = Thread.ofPlatform().daemon().start(result);
        while (!(LockSupport.getBlocker(writer) instanceof Condition)) {
            assertThat(result).isNotDone();
            assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
            Thread.onSpinWait();
        }
        return result;
    }

    private Optional<Long> endOffsetAsFollower() {
        return Optional.ofNullable(partition.writeAsFollower(1, 0, PartitionLog::logEndOffset));
    }
}
