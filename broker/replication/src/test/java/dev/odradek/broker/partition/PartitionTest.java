package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // initialized in open()
class PartitionTest {
    private static final LogConfig TWO_IN_SYNC =
            LogConfig.defaults().with(new ReplicaConfig(2, false));

    private TestLogs logs;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private static ErrorCode append(Partition partition) {
        return append(partition, true);
    }

    private static ErrorCode append(Partition partition, boolean acksAll) {
        return partition.append(batch("a"), AppendOrigin.CLIENT, acksAll)
                        instanceof AppendOutcome.Rejected rejected
                ? rejected.error()
                : ErrorCode.NONE;
    }

    @Test
    void onlyTheLeaderAppends() {
        Partition partition = logs.partition(0);
        assertThat(append(partition)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        assertThat(partition.log().highWatermark()).isEqualTo(1);

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        assertThat(append(partition)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void leaderCommitsNothingInLogThatWasTruncatedBelowItsEpoch() {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        append(partition);
        append(partition);
        partition.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        partition.log().truncateTo(0);

        assertThatThrownBy(() -> append(partition)).hasMessageContaining("was truncated while");
        assertThat(partition.log().highWatermark()).isZero();
        assertThat(partition.whenWritten(() -> {})).as("the write lock is held").isFalse();
    }

    @Test
    void epochsNeverDecrease() {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 3, List.of(BROKER), List.of(BROKER)));
        var first = (Leadership.Leading) partition.leadership();
        var second = first.with(first.partitionEpoch() + 1, first.isr(), first.isr());

        assertThat(second.mayReplace(first)).isTrue();
        assertThat(first.mayReplace(second)).isFalse();
        assertThat(new Leadership.Following(3, -1).mayReplace(first)).isTrue();
        assertThat(new Leadership.Following(2, 2).mayReplace(first)).isFalse();
    }

    @Test
    void singleReplicaSatisfiesAnyMinIsr() {
        Partition partition = logs.partition(TestLogs.TOPIC, 0, TWO_IN_SYNC);
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));

        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        assertThat(partition.log().highWatermark()).isEqualTo(1);
    }

    @Test
    void doesNotCommitBelowMinIsr() {
        Partition partition = logs.partition(TestLogs.TOPIC, 0, TWO_IN_SYNC);
        partition.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER)));

        assertThat(append(partition, true)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(append(partition, false)).isEqualTo(ErrorCode.NONE);

        assertThat(partition.log().logEndOffset()).isEqualTo(1);
        assertThat(partition.log().highWatermark()).isZero();
    }

    @Test
    void rejectsAppendWithStaleLeaderEpoch() {
        Partition partition = logs.led(0);
        partition.apply(registration(BROKER, 4, List.of(BROKER), List.of(BROKER)));

        var stale =
                partition.append(
                        batch("a"), AppendOrigin.COORDINATOR, true, 0, VerificationGuard.NONE, 0);
        var fresh =
                partition.append(
                        batch("a"), AppendOrigin.COORDINATOR, true, 4, VerificationGuard.NONE, 0);

        assertThat(stale).isInstanceOf(AppendOutcome.Rejected.class);
        assertThat(fresh).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void notifiesWaitersOnceInOrderOutsideLock() throws Exception {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER, 2)));
        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        List<String> results = new ArrayList<>();
        List<Boolean> free = new ArrayList<>();
        partition.whenCommitted(2, error -> results.add("second " + error));
        partition.whenCommitted(
                1,
                error -> {
                    results.add("first " + error);
                    free.add(isLockFree(partition));
                });
        CommitWaiter removed = error -> results.add("forgotten " + error);
        partition.whenCommitted(1, removed);
        partition.removeWaiter(removed);
        assertThat(results).isEmpty();

        partition.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER)));
        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));

        assertThat(results).containsExactly("first NONE", "second NONE");
        assertThat(free).containsExactly(true);
    }

    private static boolean isLockFree(Partition partition) {
        var thread = new Thread(() -> partition.removeWaiter(_ -> {}));
        thread.start();
        try {
            return thread.join(java.time.Duration.ofSeconds(10));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void failsWaitersOnLeadershipLoss() {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER, 2)));
        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        List<ErrorCode> results = new ArrayList<>();
        partition.whenCommitted(1, results::add);

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        partition.whenCommitted(1, results::add);

        assertThat(results)
                .containsExactly(
                        ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void validatesClientLeaderEpoch() {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 5, List.of(BROKER), List.of(BROKER)));

        assertThat(partition.checkLeader(4)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(partition.checkLeader(5)).isEqualTo(ErrorCode.NONE);
        assertThat(partition.checkLeader(-1)).isEqualTo(ErrorCode.NONE);
        assertThat(partition.checkLeader(6)).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);
        partition.apply(registration(2, 6, List.of(BROKER, 2), List.of(2)));
        assertThat(partition.checkLeader(6)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void ignoresOlderPartitionState() {
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 5, List.of(BROKER), List.of(BROKER)));

        assertThat(partition.apply(registration(2, 4, List.of(BROKER, 2), List.of(2)))).isFalse();

        assertThat(partition.leadership()).isInstanceOf(Leadership.Leading.class);
    }

    @Test
    void notifiesListenersUntilRemoved() {
        Partition partition = logs.led(0);
        List<String> events = new ArrayList<>();
        var watcher =
                new PartitionListener() {
                    @Override
                    public void onProgress(int sizeBytes) {
                        events.add("progress");
                    }

                    @Override
                    public void onChange() {
                        events.add("change");
                    }
                };
        partition.watch(watcher);
        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        partition.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        partition.unwatch(watcher);
        partition.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));

        assertThat(events).containsExactly("progress", "change");
    }

    @Test
    void commitsOnlyAfterRequiredFlush() throws InterruptedException {
        Partition partition =
                logs.partition(
                        TestLogs.TOPIC,
                        0,
                        LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)));
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        var results = new LinkedBlockingQueue<ErrorCode>();

        assertThat(append(partition)).isEqualTo(ErrorCode.NONE);
        partition.whenCommitted(1, results::add);
        assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(ErrorCode.NONE);
        assertThat(partition.log().recoveryPoint()).isEqualTo(1);

        assertThat(append(partition, false)).isEqualTo(ErrorCode.NONE);
        if (partition.whenFlushed(2, results::add)) {
            assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(ErrorCode.NONE);
        }
        assertThat(partition.log().recoveryPoint()).isEqualTo(2);
    }
}
