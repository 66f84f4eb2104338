package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Zero is a valid `node.id`, although it is next to the -1 that stands for no node.
class NodeZeroTest {
    private static final int ELECTIONS_MAX = 20;

    private final QuorumCluster cluster = new QuorumCluster(1);

    /// With two voters, every election and every commit needs both.
    private void startVotersZeroAndOne(boolean areDynamic) {
        var voters = new ArrayList<VoterNode>();
        for (int id = 0; id < 2; id++) {
            QuorumCluster.Node node = cluster.add(id, true);
            voters.add(areDynamic ? node.description() : VoterNode.ofStatic(id, node.endpoint));
        }
        for (QuorumCluster.Node node : cluster.nodes.values()) {
            if (areDynamic) {
                node.format((short) 1, new VoterSet(voters));
            } else {
                node.staticVoters = new VoterSet(voters);
            }
            node.start();
        }
        cluster.commitOne(10_000);
    }

    private void elect(int id) {
        for (int i = 0; i < ELECTIONS_MAX && cluster.awaitLeader(0).id != id; i++) {
            MetadataQuorum leader = cluster.awaitLeader(0).quorum();
            leader.resign(leader.leader().epoch());
            cluster.tasks.runDue();
            cluster.commitOne(100);
        }
        assertThat(cluster.awaitLeader(0).id).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leadsFollowsAndHandsOverWithoutATimeout(boolean areDynamic) {
        startVotersZeroAndOne(areDynamic);

        for (int leader : List.of(0, 1, 0)) {
            elect(leader);
            cluster.converge(1_000);

            assertThat(cluster.node(1 - leader).quorum().leader().isLeader(leader)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void observerLearnsTheLeaderFromItsFollower(int leader) {
        startVotersZeroAndOne(true);
        elect(leader);
        QuorumCluster.Node observer = cluster.add(5, false);
        observer.bootstrapServers = List.of(QuorumCluster.endpoint(1 - leader));

        observer.start();

        cluster.converge(1_000);
        assertThat(observer.quorum().leaderEndpoints())
                .containsExactly(QuorumCluster.endpoint(leader));
    }
}
