package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.A;
import static dev.odradek.broker.replica.SimBroker.B;
import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.FAILURE_TIMEOUT_MS;
import static dev.odradek.broker.replica.SimBroker.brokers;
import static dev.odradek.broker.replica.SimBroker.change;
import static dev.odradek.broker.replica.SimBroker.directories;
import static dev.odradek.broker.replica.SimBroker.id;
import static dev.odradek.broker.replica.SimBroker.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.DirectoryHandover;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.SimVolume;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a broker withdraws single replicas, after a resignation or from an unusable directory.
class ReplicaWithdrawalTest {
    private static final long CHECK_MS = DirectoryHandover.CHECK_INTERVAL_MS;

    @AutoClose private final SimBroker broker = new SimBroker();

    @BeforeEach
    void start() {
        broker.start();
        runChecks(1);
    }

    @Test
    void resigningLeaderWaitsUntilItsFollowerHasAllRecords() {
        resignWithUnreplicatedRecord();
        runChecks(3);
        assertThat(broker.controller.reportedDirectories).isEmpty();

        broker.catchUpFollower();
        runChecks(1);

        assertThat(broker.controller.reportedDirectories).containsExactly(DirectoryId.LOST);
    }

    @Test
    void resigningLeaderWaitsForFiveChecksInEachEpoch() {
        resignWithUnreplicatedRecord();
        runChecks(3);
        broker.publish(change().leader(BROKER));

        runChecks(5);
        assertThat(broker.controller.reportedDirectories).isEmpty();

        runChecks(1);
        assertThat(broker.controller.reportedDirectories).containsExactly(DirectoryId.LOST);
    }

    @Test
    void resignationEndsWhenNoOtherReplicaIsInSync() {
        resignWithUnreplicatedRecord();
        runChecks(1);
        broker.publish(change().isr(List.of(BROKER)));
        runChecks(1);

        broker.publish(change().isr(List.of(BROKER, 2)));
        runChecks(10);

        assertThat(broker.controller.reportedDirectories).isEmpty();
    }

    /// The second report lets the controller elect the replica.
    @Test
    void formerLeaderIsRestoredAndFetchesFromItsSuccessor() {
        resignWithUnreplicatedRecord();
        runChecks(6);
        broker.publish(change().leader(2).isr(List.of(2)));
        assertThat(broker.fetchers()).isZero();

        runChecks(1);

        assertThat(broker.controller.reportedDirectories)
                .containsExactly(DirectoryId.LOST, id(A), id(A));
        assertThat(broker.fetchers()).isOne();
    }

    @Test
    void leaderInAFullDirectoryWaitsForItsFollower() {
        leadWithUnreplicatedRecord();
        fillDirectory();
        runChecks(3);
        assertThat(broker.controller.reportedDirectories).isEmpty();

        broker.catchUpFollower();
        runChecks(1);

        assertThat(broker.controller.reportedDirectories).containsExactly(DirectoryId.LOST);
    }

    @Test
    void leaderInAStalledDirectoryDoesNotWaitForItsFollower() {
        leadWithUnreplicatedRecord();

        stallUntilTimeout();
        runChecks(1);

        assertThat(broker.controller.reportedDirectories).containsExactly(DirectoryId.LOST);
    }

    @Test
    void followerInAStalledDirectoryStopsFetchingUntilItResponds() {
        broker.publish(partition(2, BROKER, 2));
        stallUntilTimeout();
        runChecks(2);
        assertThat(broker.fetchers()).as("while a leader in this directory would withdraw").isOne();

        runChecks(1);
        assertThat(broker.controller.reportedDirectories).containsExactly(DirectoryId.LOST);
        assertThat(broker.fetchers()).isZero();

        broker.machine.device(A).resume();
        runChecks(2);
        assertThat(broker.controller.reportedDirectories).endsWith(id(A));
        assertThat(broker.fetchers()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"2, 2, true", "2, 1 2, false", "-1, 2, false", "1, 1, false"})
    void stalledDirectoryFailsOnlyOnceItsReplicasAreReplaced(
            int leader, String isr, boolean fails) {
        broker.publish(partition(leader).isr(brokers(isr)));

        stallUntilTimeout();
        runChecks(5);

        assertThat(broker.logs.isOffline(A)).isEqualTo(fails);
        assertThat(broker.logs.isOffline(B)).isFalse();
    }

    @Test
    void onlyInSyncReplicaIsNeverWithdrawn() {
        broker.publish(partition(BROKER, BROKER));

        stallUntilTimeout();
        runChecks(10);

        assertThat(broker.controller.reportedDirectories).isEmpty();
    }

    @Test
    void reportsTheDirectoryAgainIfAPartitionIsLeaderlessWhileItsReplicaCountsAsLost() {
        broker.publish(partition(BROKER, BROKER));
        fillDirectory();
        broker.publish(change().leader(PartitionRegistration.NO_LEADER));
        runChecks(2);
        assertThat(broker.controller.reportedDirectories).isEmpty();

        broker.publish(change().directories(directories(DirectoryId.LOST)));
        runChecks(1);

        assertThat(broker.controller.reportedDirectories).containsExactly(id(A), id(A));
    }

    private void leadWithUnreplicatedRecord() {
        broker.publish(partition(BROKER, BROKER, 2));
        broker.append("a");
    }

    private void resignWithUnreplicatedRecord() {
        leadWithUnreplicatedRecord();
        assertThat(broker.replication.resignations().request(broker.replica())).isTrue();
    }

    private void fillDirectory() {
        SimVolume volume = broker.machine.disk().volume(A);
        volume.addForeignBytes(volume.freeBytes());
        assertThat(
                        broker.replica()
                                .append(
                                        TestLogs.batch("x".repeat(10_000)),
                                        AppendOrigin.CLIENT,
                                        false))
                .isInstanceOf(AppendOutcome.Rejected.class);
    }

    /// Returns between two checks, the second of which is the first to see the timeout.
    private void stallUntilTimeout() {
        broker.stall(A);
        assertThat(
                        broker.tasks.runUntil(
                                () -> broker.logs.stalledFor(FAILURE_TIMEOUT_MS).contains(A),
                                2 * FAILURE_TIMEOUT_MS))
                .isTrue();
    }

    private void runChecks(int count) {
        broker.tasks.runForMs(count * CHECK_MS);
    }
}
