package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.driver.QuorumCluster.Node;
import dev.odradek.raft.driver.VoterCommands.Result;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// KAFKA-20661: the leader verifies addresses before it stores them, and nodes find voters whose
/// stored addresses are wrong.
class VoterAddressesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final long SETTLE_MS = 20_000;

    @Test
    void keepsInvariantsUnderRandomMistakes() {
        Seeds.forEach(10, seed -> new AddressWorld(seed).run());
    }

    @ParameterizedTest
    @EnumSource
    void rejectsUpgradeAndDryRunUntilFollowerIsCorrected(WrongAddress wrong) {
        var cluster = settled(QuorumCluster.ofStaticVoters(3, SEED));
        Node leader = cluster.awaitLeader(0);
        Node follower = follower(cluster, 0);
        advertise(follower, wrong.of(follower.id));
        settled(cluster);

        assertUpgradeRejected(leader, wrong.of(follower.id));

        advertise(follower, follower.endpoint);
        settled(cluster);
        assertThat(VoterCommands.upgrade(leader, 1, false).error()).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @EnumSource
    void rejectsUpgradeIfOnlyTheLeaderAdvertisesWrongly(WrongAddress wrong) {
        var cluster = settled(QuorumCluster.ofStaticVoters(3, SEED));
        Node leader = electWith(cluster, wrong);

        assertUpgradeRejected(leader, wrong.of(leader.id));
    }

    @Test
    void upgradesWithOtherWorkingAddressesWhileVoterIsDown() {
        var cluster = QuorumCluster.ofStaticVoters(3, SEED);
        for (Node node : cluster.nodes.values()) {
            advertise(node, new QuorumEndpoint("CONTROLLER", "alias", node.endpoint.port()));
        }
        Node leader = settled(cluster).awaitLeader(0);
        follower(cluster, 0).kill();

        assertThat(VoterCommands.upgrade(leader, 1, false).error()).isEqualTo(ErrorCode.NONE);
        assertStoresAdvertised(cluster);
    }

    @Test
    void upgradesSoleVoterWhateverItAdvertises() {
        var cluster = QuorumCluster.ofStaticVoters(1, SEED);
        advertise(cluster.node(1), WrongAddress.REFUSED.of(1));
        Node broker = cluster.add(9, false);
        broker.staticVoters = QuorumCluster.staticVoters(1);
        broker.start();
        Node leader = settled(cluster).awaitLeader(0);

        assertThat(VoterCommands.upgrade(leader, 1, false).error()).isEqualTo(ErrorCode.NONE);

        assertWorks(cluster);
    }

    @Test
    void doesNotStoreTheFormerDirectoryOfReformattedVoter() {
        var cluster = settled(QuorumCluster.ofStaticVoters(3, SEED));
        Node former = follower(cluster, 0);
        former.kill();
        Node reformatted = cluster.add(former.id, true);
        reformatted.staticVoters = former.staticVoters;
        reformatted.directoryId = new Uuid(9, 9);
        reformatted.start();
        cluster.tasks.runForMs(1_000);

        Result result = VoterCommands.upgrade(cluster.awaitLeader(0), 1, false);

        assertThat(result.message()).contains("another node ID or directory ID");
    }

    @ParameterizedTest
    @EnumSource
    void keepsStoredAddressesWhenAllVotersAdvertiseWrongly(WrongAddress wrong) {
        var cluster = settled(QuorumCluster.ofVoters(3, SEED));
        VoterSet before = cluster.awaitLeader(0).quorum().voters();

        cluster.nodes.values().forEach(node -> advertise(node, wrong.of(node.id)));

        assertWorks(cluster);
        assertThat(cluster.awaitLeader(0).quorum().voters()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void addsNoVoterAtWrongAddress(WrongAddress wrong) {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        Node joiner = cluster.add(4, true);
        joiner.bootstrapServers = List.of(QuorumCluster.endpoint(1));
        joiner.advertised = wrong.of(4);
        joiner.autoJoin = true;
        joiner.start();
        Node leader = settled(cluster).awaitLeader(0);
        joiner.autoJoin = false;
        advertise(joiner, joiner.endpoint);
        settled(cluster);

        Result result =
                VoterCommands.add(leader, VoterCommands.addRequest(joiner.key(), wrong.of(4)));

        assertThat(result.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(leader.quorum().voters().ids()).containsExactly(1, 2, 3);
    }

    /// The first voter was formatted from the sample file, which advertises `localhost`.
    @Test
    void addsNoVoterThatMissesTheLeadersAddress() {
        var cluster = QuorumCluster.ofVoters(1, SEED);
        advertise(cluster.node(1), WrongAddress.LOCALHOST.of(1));
        Node joiner = cluster.add(2, true);
        joiner.bootstrapServers = List.of(QuorumCluster.endpoint(1));
        joiner.start();
        Node leader = settled(cluster).awaitLeader(0);

        Result result =
                VoterCommands.add(leader, VoterCommands.addRequest(joiner.key(), joiner.endpoint));

        assertThat(result.message()).contains("localhost:9093", "advertised.listeners on node 1");
    }

    @Test
    void removesNoVoterThatTheMajorityNeeds() {
        var cluster = settled(QuorumCluster.ofVoters(3, SEED));
        Node leader = cluster.awaitLeader(0);
        Node down = follower(cluster, 0);
        down.kill();
        cluster.tasks.runForMs(5);

        for (Node running : List.of(leader, follower(cluster, 1))) {
            assertThat(VoterCommands.remove(leader, running.key()).message())
                    .contains("without a running majority", "[" + down.id + "]");
        }

        assertThat(VoterCommands.remove(leader, down.key()).error()).isEqualTo(ErrorCode.NONE);
        cluster.commitOne(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void repairsStoredAddressesThroughConfiguredVoters(WrongAddress wrong) {
        var cluster = withStoredAddresses(wrong::of);
        for (Node node : cluster.nodes.values()) {
            node.staticVoters = QuorumCluster.staticVoters(3);
            node.start();
        }

        assertWorks(cluster);
        assertStoresAdvertised(cluster);
    }

    @ParameterizedTest
    @EnumSource
    void repairsStoredAddressesThroughBootstrapServers(WrongAddress wrong) {
        var cluster = withStoredAddresses(wrong::of);
        startWithBootstrapServers(cluster);

        assertWorks(cluster);
        assertStoresAdvertised(cluster);
    }

    @ParameterizedTest
    @EnumSource
    void worksWhileStoredAndAdvertisedAddressesAreWrong(WrongAddress wrong) {
        var cluster = withStoredAddresses(wrong::of);
        for (Node node : cluster.nodes.values()) {
            node.staticVoters = QuorumCluster.staticVoters(3);
            node.advertised = wrong.of(node.id);
            node.start();
        }

        assertWorks(cluster);
    }

    @Test
    void sendsNoCopiesWhileVoterIsMerelyDown() {
        var cluster = withStoredAddresses(QuorumCluster::endpoint);
        startWithBootstrapServers(cluster);
        settled(cluster);
        follower(cluster, 0).kill();
        cluster.network.misdirected = 0;

        settled(cluster);

        assertThat(cluster.network.misdirected).isZero();
    }

    /// Returns three formatted voters and a broker, none of which runs yet.
    private static QuorumCluster withStoredAddresses(IntFunction<QuorumEndpoint> address) {
        var cluster = new QuorumCluster(SEED);
        var voters = new ArrayList<VoterNode>();
        for (int id = 1; id <= 3; id++) {
            Node node = cluster.add(id, true);
            voters.add(new VoterNode(node.key(), List.of(address.apply(id)), (short) 0, (short) 1));
        }
        cluster.nodes.values().forEach(node -> node.format((short) 1, new VoterSet(voters)));
        cluster.add(9, false);
        return cluster;
    }

    private static void startWithBootstrapServers(QuorumCluster cluster) {
        for (Node node : cluster.nodes.values()) {
            node.bootstrapServers =
                    IntStream.rangeClosed(1, 3).mapToObj(QuorumCluster::endpoint).toList();
            node.start();
        }
    }

    /// Returns a leader with a wrong address, whose followers advertise correctly.
    private static Node electWith(QuorumCluster cluster, WrongAddress wrong) {
        cluster.nodes.values().forEach(node -> advertise(node, wrong.of(node.id)));
        Node leader = settled(cluster).awaitLeader(0);
        for (int i = 0; i < 2; i++) {
            advertise(follower(cluster, i), follower(cluster, i).endpoint);
            settled(cluster);
        }
        return leader;
    }

    private static Node follower(QuorumCluster cluster, int index) {
        return cluster.node((cluster.awaitLeader(0).id + index) % 3 + 1);
    }

    private static void advertise(Node node, QuorumEndpoint address) {
        node.kill();
        node.advertised = address;
        node.start();
    }

    private static QuorumCluster settled(QuorumCluster cluster) {
        cluster.tasks.runForMs(SETTLE_MS);
        return cluster;
    }

    private static void assertUpgradeRejected(Node leader, QuorumEndpoint address) {
        for (boolean isDryRun : List.of(true, false)) {
            Result result = VoterCommands.upgrade(leader, 1, isDryRun);
            assertThat(result.error()).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
            assertThat(result.message()).contains(address.address(), "advertised.listeners");
        }
        assertThat(leader.quorum().kraftVersion()).isZero();
    }

    private static void assertWorks(QuorumCluster cluster) {
        Node leader = settled(cluster).awaitLeader(0);
        LeaderAndEpoch before = leader.quorum().leader();
        settled(cluster).commitOne(1_000);
        cluster.converge(1_000);
        for (Node node : cluster.nodes.values()) {
            assertThat(node.quorum().leader()).isEqualTo(before);
            if (node.id != leader.id) {
                assertThat(node.quorum().leaderEndpoints()).containsExactly(leader.endpoint);
            }
        }
    }

    private static void assertStoresAdvertised(QuorumCluster cluster) {
        assertThat(cluster.awaitLeader(0).quorum().voters().voters())
                .hasSize(3)
                .allMatch(voter -> voter.equals(cluster.node(voter.key().id()).description()));
    }
}
