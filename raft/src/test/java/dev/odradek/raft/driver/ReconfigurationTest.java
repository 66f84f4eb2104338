package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AddRaftVoterResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests voter set changes in a running quorum (KIP-853). The expected error codes are those of
/// Kafka 4.3.1.
class ReconfigurationTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final RequestOrigin ORIGIN = new RequestOrigin((short) 0, "CONTROLLER");

    /// AddRaftVoter: the new voter starts as an observer, the leader checks its supported versions,
    /// and it then counts toward the majority.
    @Test
    void addsCaughtUpObserverAsVoter() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        QuorumCluster.Node fourth = observer(cluster, 4);
        cluster.commitOne(5_000);
        cluster.converge(1_000);

        assertThat(add(cluster, fourth)).isEqualTo(ErrorCode.NONE);

        cluster.commitOne(1_000);
        assertThat(fourth.quorum().voters().ids()).containsExactly(1, 2, 3, 4);
        assertThat(fourth.quorum().voters().get(4)).isEqualTo(fourth.description());
        cluster.awaitLeader(0).kill();
        cluster.commitOne(500);
    }

    @Test
    void rejectsInvalidVoterChanges() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        QuorumCluster.Node fourth = observer(cluster, 4);
        cluster.commitOne(5_000);
        cluster.converge(1_000);

        assertThat(add(cluster, cluster.node(2))).isEqualTo(ErrorCode.DUPLICATE_VOTER);
        assertThat(add(cluster, addRequest(fourth).voterDirectoryId(Uuid.ZERO)))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(add(cluster, addRequest(fourth).listeners(List.of())))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(add(cluster, addRequest(fourth).clusterId("other")))
                .isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(add(cluster, addRequest(cluster.add(5, true))))
                .as("a replica that is not running")
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        fourth.directoryId = new Uuid(9, 9);
        assertThat(add(cluster, fourth))
                .as("a replica that has never fetched")
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(remove(cluster, new ReplicaKey(2, new Uuid(9, 9))))
                .isEqualTo(ErrorCode.VOTER_NOT_FOUND);
        assertThat(remove(cluster, ReplicaKey.of(2))).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    /// RemoveRaftVoter: a leader that removes itself resigns once the change is committed.
    @Test
    void removedLeaderResigns() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);

        assertThat(remove(cluster, leader.key())).isEqualTo(ErrorCode.NONE);

        assertThat(cluster.tasks.runUntil(() -> !leader.leads(), 10)).isTrue();
        cluster.commitOne(100);
        assertThat(cluster.awaitLeader(0)).isNotEqualTo(leader);
        cluster.converge(3_000);
        assertThat(leader.quorum().voters().ids()).hasSize(2).doesNotContain(leader.id);
    }

    /// KIP-853 allows at most one uncommitted voter change. A change that has timed out still
    /// counts (KAFKA-20740).
    @Test
    void timedOutUncommittedChangeBlocksNextChange() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        QuorumCluster.Node fourth = observer(cluster, 4);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        var others = new ArrayList<>(List.of(1, 2, 3));
        others.remove((Integer) leader.id);

        // The new voter is reachable but the majority is not, so the change is appended but not
        // committed.
        others.forEach(cluster.network::isolate);
        var responses = new ArrayList<AddRaftVoterResponse>();
        leader.quorum().requests().addRaftVoter(addRequest(fourth), ORIGIN, responses::add);
        cluster.tasks.runForMs(50);
        assertThat(responses).isEmpty();
        assertThat(remove(leader, cluster.node(others.getFirst()).key()))
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(cluster.tasks.runUntil(() -> !responses.isEmpty(), 2_500)).isTrue();
        assertThat(ErrorCode.of(responses.getFirst().errorCode()))
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(leader.leads()).isTrue();
        assertThat(remove(leader, cluster.node(others.getFirst()).key()))
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(leader.quorum().voters().ids()).containsExactly(1, 2, 3, 4);

        cluster.network.heal();
        cluster.commitOne(10_000);
        cluster.converge(5_000);
        var sets = new ArrayList<Object>();
        cluster.nodes.values().forEach(node -> sets.add(node.quorum().voters()));
        assertThat(Set.copyOf(sets)).hasSize(1);
    }

    /// With `controller.quorum.auto.join.enable`, a controller adds itself as a voter. After a
    /// reformat, it first removes its old voter entry.
    @Test
    void reformattedControllerRejoinsAutomatically() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node lost = cluster.node(cluster.awaitLeader(0).id % 3 + 1);
        lost.kill();
        QuorumCluster.Node reformatted = cluster.add(lost.id, true);
        reformatted.directoryId = new Uuid(9, 9);
        reformatted.autoJoin = true;
        reformatted.bootstrapServers = List.of(QuorumCluster.endpoint(cluster.awaitLeader(0).id));

        reformatted.start();

        assertThat(
                        cluster.tasks.runUntil(
                                () -> reformatted.quorum().voters().contains(reformatted.key()),
                                10_000))
                .isTrue();
        cluster.commitOne(1_000);
        assertThat(cluster.awaitLeader(0).quorum().voters().ids()).containsExactly(1, 2, 3);
    }

    /// UpdateRaftVoter: a voter reports its new address to the leader, which appends it to the log.
    @Test
    void voterUpdatesItsChangedAddress() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        QuorumCluster.Node moved = cluster.node(leader.id % 3 + 1);
        moved.stop();
        moved.endpoint = new QuorumEndpoint("CONTROLLER", "127.0.0.1", 7_777);

        moved.start();

        assertThat(
                        cluster.tasks.runUntil(
                                () ->
                                        leader.quorum()
                                                .voters()
                                                .endpoints(moved.id)
                                                .equals(List.of(moved.endpoint)),
                                5_000))
                .isTrue();
        leader.kill();
        cluster.commitOne(500);
    }

    /// KIP-853, "kraft.version": an upgrade appends the version and the voters together. Voters
    /// cannot be changed before the upgrade.
    @Test
    void upgradesStaticVotersToDynamicQuorum() {
        var cluster = QuorumCluster.ofStaticVoters(3, SEED);
        QuorumCluster.Node fourth = observer(cluster, 4);
        fourth.staticVoters = cluster.node(1).staticVoters;
        cluster.commitOne(5_000);
        cluster.converge(3_000);
        assertThat(add(cluster, fourth)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(upgrade(cluster, 2, false)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        cluster.tasks.runForMs(3_000);
        assertThat(upgrade(cluster, 1, true)).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.awaitLeader(0).quorum().kraftVersion()).isZero();

        assertThat(upgrade(cluster, 1, false)).isEqualTo(ErrorCode.NONE);

        cluster.commitOne(1_000);
        cluster.converge(1_000);
        for (QuorumCluster.Node node : cluster.nodes.values()) {
            assertThat(node.quorum().kraftVersion()).isEqualTo((short) 1);
            assertThat(node.quorum().voters().get(2)).isEqualTo(cluster.node(2).description());
        }
        assertThat(upgrade(cluster, 1, false)).isEqualTo(ErrorCode.NONE);
        assertThat(upgrade(cluster, 0, false)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(add(cluster, fourth)).isEqualTo(ErrorCode.NONE);
        cluster.commitOne(1_000);
    }

    @Test
    void queriesTheLevelsOfTheOtherVotersThatRespond() {
        var cluster = QuorumCluster.ofStaticVoters(3, SEED);
        cluster.node(3).kill();
        var results = new ArrayList<Map<Integer, Short>>();

        cluster.node(1).quorum().queryHighestLevels("kraft.version", results::add);
        cluster.tasks.runForMs(10);

        assertThat(results).containsExactly(Map.of(2, (short) 1));
    }

    /// A single voter is always a majority, so the check quorum timer must start when a second
    /// voter is added.
    @Test
    void longRunningSingleVoterStaysLeaderWhenVoterIsAdded() {
        var cluster = QuorumCluster.ofVoters(1, SEED);
        cluster.commitOne(100);
        QuorumCluster.Node second = observer(cluster, 2);
        cluster.tasks.runForMs(60_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        int epoch = leader.quorum().leader().epoch();

        assertThat(add(cluster, second)).isEqualTo(ErrorCode.NONE);

        cluster.tasks.runForMs(10_000);
        assertThat(leader.leads()).isTrue();
        assertThat(leader.quorum().leader().epoch()).isEqualTo(epoch);
    }

    /// Grows a quorum from one voter to three, then shrinks it to a different single voter.
    @Test
    void movesQuorumToOtherNodes() {
        var cluster = QuorumCluster.ofVoters(1, SEED);
        cluster.commitOne(100);
        for (int id = 2; id <= 3; id++) {
            QuorumCluster.Node node = observer(cluster, id);
            cluster.commitOne(1_000);
            cluster.converge(1_000);
            assertThat(add(cluster, node)).isEqualTo(ErrorCode.NONE);
        }
        assertThat(remove(cluster, cluster.node(1).key())).isEqualTo(ErrorCode.NONE);
        cluster.commitOne(1_000);
        cluster.node(1).stop();
        assertThat(remove(cluster, cluster.node(2).key())).isEqualTo(ErrorCode.NONE);

        cluster.commitOne(5_000);

        assertThat(cluster.awaitLeader(0).id).isEqualTo(3);
    }

    private static QuorumCluster.Node observer(QuorumCluster cluster, int id) {
        QuorumCluster.Node node = cluster.add(id, true);
        node.bootstrapServers = List.of(QuorumCluster.endpoint(1));
        node.start();
        return node;
    }

    private static AddRaftVoterRequest addRequest(QuorumCluster.Node node) {
        return VoterCommands.addRequest(node.key(), node.endpoint);
    }

    private static ErrorCode add(QuorumCluster cluster, QuorumCluster.Node node) {
        return add(cluster, addRequest(node));
    }

    private static ErrorCode add(QuorumCluster cluster, AddRaftVoterRequest request) {
        return VoterCommands.add(cluster.awaitLeader(1_000), request).error();
    }

    private static ErrorCode remove(QuorumCluster cluster, ReplicaKey voter) {
        return remove(cluster.awaitLeader(1_000), voter);
    }

    private static ErrorCode remove(QuorumCluster.Node leader, ReplicaKey voter) {
        return VoterCommands.remove(leader, voter).error();
    }

    private static ErrorCode upgrade(QuorumCluster cluster, int version, boolean validateOnly) {
        return VoterCommands.upgrade(cluster.awaitLeader(1_000), version, validateOnly).error();
    }
}
