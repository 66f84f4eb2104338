package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that each event on a partition reaches the operations and listeners that wait for it.
class PartitionWaitersTest {
    private static final List<Integer> ALL = List.of(BROKER, 2, 3);
    private static final LogConfig FLUSHED =
            LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE));

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    @AutoClose private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Set<Integer> live = new HashSet<>(ALL);
    private final List<Consumer<Result>> proposals = new ArrayList<>();
    private final List<ErrorCode> results = new ArrayList<>();
    private final CommitWaiter waiter = results::add;
    private final Partition partition =
            new Partition(
                    new ReplicaContext(
                            BROKER,
                            logs.clock(),
                            new LiveBrokers(),
                            (_, onResult) -> proposals.add(onResult),
                            () -> 30_000,
                            StandaloneBroker.noDelays(logs.clock()),
                            logs.meters(),
                            RemoteTier.NONE),
                    logs.logs.create(new TopicPartition(TOPIC, 0), TOPIC_ID, LogConfig.defaults()));

    private final class LiveBrokers implements BrokerStates {
        @Override
        public boolean isEligible(int brokerId) {
            return isAlive(brokerId);
        }

        @Override
        public boolean isAlive(int brokerId) {
            return live.contains(brokerId);
        }

        @Override
        public long epoch(int brokerId) {
            return UNKNOWN_EPOCH;
        }
    }

    private static final class Events implements PartitionListener {
        private final List<String> received = new ArrayList<>();

        @Override
        public void onProgress(int sizeBytes) {
            received.add(sizeBytes + " bytes");
        }

        @Override
        public void onOffsetsChanged() {
            received.add("offsets");
        }

        @Override
        public void onChange() {}
    }

    @Test
    void followerThatTheControllerRemovesFromTheIsrNoLongerDelaysCommits() {
        lead(0, ALL);
        fetch(3, 0);
        append();
        partition.whenCommitted(1, waiter);
        fetch(2, 1);

        lead(1, List.of(BROKER, 2));

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @Test
    void commitStopsWaitingForAJoiningFollowerOnceItIsFenced() {
        lead(0, List.of(BROKER, 2));
        fetch(3, 0);
        append();
        partition.whenCommitted(1, waiter);
        fetch(2, 1);
        proposals.getFirst().accept(new Result(ErrorCode.INELIGIBLE_REPLICA, -1, -1, List.of()));
        assertThat(results).isEmpty();

        live.remove(3);
        partition.checkFollowers();

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 1"})
    void onlyNewerMetadataResolvesAPendingExpansion(int partitionEpoch, int maximalIsrSize) {
        lead(0, List.of(BROKER));
        fetch(2, 0);

        lead(partitionEpoch, List.of(BROKER));

        assertThat(((Leadership.Leading) partition.leadership()).maximalIsr())
                .hasSize(maximalIsrSize);
    }

    @Test
    void urgentHandoverHoldsAcknowledgementsEvenWhileAProposalIsPending() {
        lead(0, List.of(BROKER));
        fetch(2, 0);
        partition.prepareShutdown();
        append();

        assertThat(partition.whenAccepted(1, 0, waiter)).isTrue();
        assertThat(results).isEmpty();

        fetch(2, 1);
        assertThat(results).containsExactly(ErrorCode.NONE);
        assertThat(partition.whenAccepted(1, 0, waiter)).as("waits again").isFalse();
    }

    @Test
    void appendThatOverlapsTheLeaderChangeOfAHandoverIsNotAcknowledged() {
        lead(0, ALL);
        partition.requestHandover(true);
        append();
        partition.apply(registration(2, 1, ALL, ALL));

        assertThat(partition.whenAccepted(1, 0, waiter)).isTrue();

        assertThat(results).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void resignationOutlastsANewEpochButNotAnotherLeader(int interimLeader, boolean isHeld) {
        lead(0, ALL);
        partition.prepareResignation(true);

        partition.apply(registration(interimLeader, 1, ALL, ALL));
        partition.apply(registration(BROKER, 2, ALL, ALL));
        append();

        assertThat(partition.whenAccepted(1, 2, waiter)).isEqualTo(isHeld);
    }

    @Test
    void removedWaiterIsNotNotifiedOfAnything() {
        lead(0, ALL);
        append();
        fetch(2, 1);
        fetch(3, 1);
        partition.reconfigure(FLUSHED);
        partition.prepareShutdown();
        append();
        partition.whenCommitted(2, waiter);
        partition.whenFlushed(2, waiter);
        partition.whenAccepted(2, 0, waiter);
        partition.deleteRecordsBefore(1, waiter);

        partition.removeWaiter(waiter);
        partition.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(results).isEmpty();
    }

    @Test
    void repeatedDeletionCompletesAtOnce() {
        live.retainAll(Set.of(BROKER));
        lead(0, List.of(BROKER));
        append();
        Events consumer = watch(ReadBound.HIGH_WATERMARK);
        Events follower = watch(ReadBound.LOG_END);
        partition.deleteRecordsBefore(1, _ -> {});
        tasks.runDue();
        assertThat(List.of(consumer.received, follower.received)).containsOnly(List.of("offsets"));

        partition.deleteRecordsBefore(1, waiter);

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @Test
    void formerLeaderForgetsTheLogStartsOfItsFollowers() {
        lead(0, ALL);
        assertThat(partition.lowWatermark()).isEqualTo(-1);

        partition.apply(registration(2, 1, ALL, ALL));

        assertThat(partition.lowWatermark()).isZero();
    }

    @Test
    void removingOneListenerKeepsTheOthers() {
        lead(0, ALL);
        Events removed = watch(ReadBound.LOG_END);
        Events kept = watch(ReadBound.LOG_END);

        partition.unwatch(removed);
        append();

        assertThat(removed.received).isEmpty();
        assertThat(kept.received).containsExactly(batch("a").readableBytes() + " bytes");
    }

    @Test
    void consumerOfAFollowerLearnsHowManyBytesWereCommitted() {
        partition.apply(registration(2, 0, ALL, ALL));
        Events consumer = watch(ReadBound.HIGH_WATERMARK);

        partition.writeAsFollower(0, 500, log -> log.appendAsFollower(batch("a")));
        partition.writeAsFollower(0, 70, log -> log.highWatermark(1));

        assertThat(consumer.received).containsExactly("500 bytes");
    }

    @Test
    void followersOfAMirrorAreNotifiedOnlyOfCopiesThatAppendRecords() {
        partition.applyMirror(TopicMirror.copying("source", Uuid.ZERO, -1, 0, 0), 0);
        lead(0, ALL);
        Events follower = watch(ReadBound.LOG_END);

        partition.copy(batch("a").slice(0, 30), new CopyWrite(0, 0), true);
        partition.copy(batch("a"), new CopyWrite(0, 0), true);

        assertThat(follower.received).containsExactly(batch("a").readableBytes() + " bytes");
    }

    @Test
    void replacedLogCompletesTheWaitsForTheOldOneAndReportsItsOwnFlushes() {
        PartitionLog copy = durableCopy();
        live.retainAll(Set.of(BROKER));
        lead(0, List.of(BROKER));
        append();
        partition.deleteRecordsBefore(1, waiter);
        partition.reconfigure(FLUSHED);
        append();
        partition.whenFlushed(2, waiter);

        assertThat(partition.replaceLog(() -> copy)).isTrue();
        assertThat(results).containsExactly(ErrorCode.NONE, ErrorCode.NONE);

        tasks.runDue();
        append();
        partition.whenCommitted(3, waiter);
        tasks.runDue();
        assertThat(results).hasSize(3);
    }

    @Test
    void readOfALogThatHasJustBeenReplacedIsRepeatedOnTheCopy() {
        lead(0, List.of(BROKER));
        PartitionLog original = partition.log();
        PartitionLog copy = logs.partition(1).log();

        PartitionLog read =
                partition.read(log -> {
                    if (log.equals(original)) {
                        partition.replaceLog(() -> copy);
                        throw new LogFailureException(log.directory(), "the log is closed", null);
                    }
                    return log;
                });

        assertThat(read).isSameAs(copy);
    }

    /// Returns a flushed log with offset 1, whose start offset is durable.
    private PartitionLog durableCopy() {
        PartitionLog copy = logs.partition(1).log();
        copy.truncateFullyAndStartAt(1);
        copy.appendAsLeader(batch("a"), 0, AppendOrigin.CLIENT);
        copy.maintenance().flush();
        copy.checkpointStartOffset(_ -> {});
        tasks.runDue();
        return copy;
    }

    private void lead(int partitionEpoch, List<Integer> isr) {
        partition.apply(
                new PartitionRegistration(
                        ALL,
                        List.of(),
                        isr,
                        List.of(),
                        List.of(),
                        BROKER,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        partitionEpoch,
                        List.of(),
                        List.of()));
    }

    private void append() {
        assertThat(partition.append(batch("a"), AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private void fetch(int follower, long offset) {
        assertThat(partition.onFollowerFetch(new FollowerFetch(follower, -1, 0, offset, 0, offset)))
                .isEqualTo(ErrorCode.NONE);
    }

    private Events watch(ReadBound bound) {
        var events = new Events();
        partition.watch(events, bound);
        return events;
    }
}
