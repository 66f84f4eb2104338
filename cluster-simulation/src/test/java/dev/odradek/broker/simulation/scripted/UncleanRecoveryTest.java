package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests elections without a replica that is known to be complete, with whole nodes in virtual
/// time.
@SuppressWarnings("NullAway.Init") // each test calls start()
class UncleanRecoveryTest {
    private static final int LEADER = 2;
    private static final List<Integer> ALL = List.of(LEADER, 3, 4);
    private static final Map<String, String> UNCLEAN =
            Map.of("unclean.leader.election.enable", "true");

    private RestartWorld world;

    enum Loss {
        FLIPPED_BIT,
        DELETED_DIRECTORY,
        POWER_LOSS
    }

    private void start(boolean hasElr, Map<String, String> settings, List<Integer> replicas) {
        world = new RestartWorld(1, hasElr, settings, replicas);
        assertThat(world.write(10)).isEqualTo(10);
    }

    private void killInTurn(int... ids) {
        for (int id : ids) {
            world.killContainer(id);
            world.await(
                    "the broker is fenced",
                    () ->
                            Objects.requireNonNull(
                                            world.node(RestartWorld.CONTROLLER).image().broker(id))
                                    .fenced());
        }
    }

    private void startAndWait(int... ids) {
        Arrays.stream(ids).forEach(world::start);
        world.tasks.runForMs(15_000);
    }

    private void damageLeader(Loss loss) throws IOException {
        SimMachine machine = world.node(LEADER).machine;
        world.tasks.runForMs(loss == Loss.DELETED_DIRECTORY ? 60_000 : 0);
        machine.kill();
        switch (loss) {
            case FLIPPED_BIT -> machine.disk().flipBit(RestartWorld.SEGMENT, 8 * 70);
            case DELETED_DIRECTORY -> machine.disk().mount().deleteTree(RestartWorld.DIRECTORY);
            case POWER_LOSS -> {
                try (var file =
                        machine.disk().mount().open(RestartWorld.SEGMENT, Disk.Access.UPDATE)) {
                    file.truncate(0);
                }
                machine.cutPower();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "FLIPPED_BIT,true,2",
        "FLIPPED_BIT,true,1",
        "FLIPPED_BIT,false,2",
        "DELETED_DIRECTORY,true,1",
        "POWER_LOSS,true,2",
        "POWER_LOSS,true,1",
        "POWER_LOSS,false,2"
    })
    void lastLeaderThatLostRecordsIsNotElected(Loss loss, boolean hasElr, String minIsr)
            throws IOException {
        start(hasElr, Map.of("min.insync.replicas", minIsr), ALL);
        killInTurn(4, 3);
        damageLeader(loss);

        startAndWait(LEADER);

        assertThat(world.partition().hasLeader()).isFalse();
        world.recoverAndCheck();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void brokerThatWasAlreadyDownDelaysNoElection(boolean hasElr) {
        start(hasElr, Map.of(), ALL);
        killInTurn(4, 3, LEADER);

        startAndWait(LEADER, 3);

        assertThat(world.write(1)).isEqualTo(11);
    }

    @Test
    void electionWaitsForReplicaWhoseFailedDirectoryHasReturned() throws IOException {
        start(
                true,
                Map.of("log.dirs", "/data,/other", "metadata.log.dir", "/metadata"),
                List.of(LEADER, 3));
        SimVolume volume = world.node(3).machine.disk().volume(Path.of("/data"));
        volume.breakDown();
        world.write(1);
        world.await("the follower is eligible", () -> world.partition().elr().contains(3));
        damageLeader(Loss.POWER_LOSS);
        startAndWait(LEADER);

        killInTurn(3);
        volume.repair();

        world.recoverAndCheck();
    }

    @Test
    void uncleanElectionChoosesTheLongestLog() {
        start(true, UNCLEAN, ALL);
        for (int follower : List.of(3, 4)) {
            world.cut(follower, LEADER);
            world.write(5);
            world.tasks.runForMs(10_000);
        }
        assertThat(world.partition().isr()).containsExactly(LEADER);
        world.administer(
                admin -> admin.alter(RestartWorld.TOPIC, Map.of("min.insync.replicas", "1")));

        killInTurn(LEADER);
        world.tasks.runForMs(100);

        assertThat(world.partition().leader()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartDuringReassignmentDoesNotElectThePartialCopy(boolean hasElr) {
        start(hasElr, UNCLEAN, List.of(LEADER));
        world.cut(3, LEADER);
        world.administer(admin -> admin.reassign(RestartWorld.TOPIC, 0, List.of(3)));
        assertThat(world.partition().addingReplicas()).containsExactly(3);

        killInTurn(LEADER);

        assertThat(world.partition().hasLeader()).isFalse();
        world.recoverAndCheck();
    }

    @Test
    void electsOnlyReplicaIfItsNewDirectoryIsReportedAfterUnfencing() {
        for (long seed = 1; seed <= 4; seed++) {
            world = new RestartWorld(seed, true, Map.of(), List.of(LEADER));
            ClusterNode node = world.node(LEADER);
            killInTurn(LEADER);
            node.beforeStart(disk -> {
                node.replace(disk, node.metadataLogDir());
                return true;
            });

            startAndWait(LEADER);

            assertThat(world.partition().leader()).as("seed %d", seed).isEqualTo(LEADER);
        }
    }

    @Test
    void partitionWhoseOnlyBrokerIsGoneRestartsEmptyAfterReassignmentAndUncleanElection() {
        var lone = new RestartWorld(1, true, Map.of(), List.of(2));
        lone.node(2).machine.cutPower();
        lone.await("the partition is offline", () -> !lone.partition().hasLeader());

        lone.administer(admin -> admin.reassign(RestartWorld.TOPIC, 0, List.of(3)));
        assertThat(lone.partition().addingReplicas()).containsExactly(3);
        assertThat(lone.partition().hasLeader()).isFalse();

        lone.administer(admin -> admin.electUncleanly(new TopicPartition(RestartWorld.TOPIC, 0)));

        lone.await("the move completes", () -> lone.partition().replicas().equals(List.of(3)));
        assertThat(lone.write(1)).isOne();
    }
}
