package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.record.BatchLayout;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how long a quorum is leaderless after a failure. The network round trip takes 2 ms.
class FailoverTest {
    private static final long SEED = Long.getLong("seed", 1);

    /// A voter whose connection to the leader is reset, and whose reconnect is refused, starts a
    /// pre-vote (KIP-996) without waiting for the fetch timeout.
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void replacesKilledLeaderWithin100Ms(int size) {
        for (long seed = SEED; seed < SEED + 20; seed++) {
            var cluster = QuorumCluster.ofVoters(size, seed);
            cluster.commitOne(5_000);
            cluster.converge(1_000);
            cluster.awaitLeader(0).kill();

            cluster.commitOne(100);
            cluster.converge(1_000);
        }
    }

    /// Kills the leader together with the voter that would start the election first.
    @Test
    void electsLeaderQuicklyWhenTwoOfFiveVotersFail() {
        var cluster = QuorumCluster.ofVoters(5, SEED);
        cluster.commitOne(5_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        cluster.node(leader.id == 1 ? 2 : 1).kill();
        leader.kill();

        cluster.commitOne(250);
    }

    /// KIP-595, "EndQuorumEpoch": the resigning leader names its preferred successors.
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void replacesLeaderImmediatelyOnGracefulShutdown(int size) {
        var cluster = QuorumCluster.ofVoters(size, SEED);
        cluster.commitOne(5_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        int epoch = leader.quorum().leader().epoch();

        leader.stop();

        cluster.commitOne(30);
        assertThat(cluster.awaitLeader(0).quorum().leader().epoch()).isEqualTo(epoch + 1);
    }

    /// The leader can no longer commit, but the other voters have all committed records and can
    /// take over.
    @Test
    void replacesLeaderThatSendsCorruptRecords() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        cluster.network.corruptNode = leader.id;
        leader.quorum()
                .append(leader.quorum().leader().epoch(), List.of(TestQuorum.config("x", "y")));
        int before = cluster.network.requestsSent;

        assertThat(
                        cluster.tasks.runUntil(
                                () -> {
                                    QuorumCluster.Node now = cluster.leader();
                                    return now != null && now != leader;
                                },
                                10_000))
                .isTrue();
        assertThat(cluster.network.requestsSent - before).isLessThan(1_000);
        cluster.commitOne(1_000);
    }

    /// KAFKA-18723.
    @ParameterizedTest
    @ValueSource(ints = {-1, 64})
    void replacesLeaderThatSendsBatchesOfImpossibleEpoch(int difference) {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);
        int epoch = leader.quorum().leader().epoch();
        cluster.network.corruptNode = leader.id;
        cluster.network.damage =
                records -> records.setInt(BatchLayout.LEADER_EPOCH_AT, epoch + difference);

        leader.quorum().append(epoch, List.of(TestQuorum.config("x", "y")));

        assertThat(
                        cluster.tasks.runUntil(
                                () ->
                                        cluster.leader() instanceof QuorumCluster.Node now
                                                && now.id != leader.id,
                                10_000))
                .isTrue();
        cluster.commitOne(1_000);
        cluster.converge(5_000);
    }

    @Test
    void stopsAllVotersInSequenceWithoutDelay() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        long start = cluster.clock.monotonicMs();

        for (QuorumCluster.Node node : cluster.nodes.values()) {
            node.stop();
        }

        assertThat(cluster.clock.monotonicMs() - start).isLessThan(1_500);
    }

    /// KIP-595, "Fetch": followers start an election when the fetch timeout expires.
    @Test
    void partitionedLeaderIsReplacedAndRejoinsAsFollower() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        QuorumCluster.Node old = cluster.awaitLeader(0);

        cluster.network.isolate(old.id);
        assertThat(cluster.tasks.runUntil(() -> cluster.leader() != old, 6_000)).isTrue();
        cluster.commitOne(1_000);
        cluster.network.heal();
        cluster.commitOne(1_000);

        cluster.converge(5_000);
        assertThat(old.leads()).isFalse();
    }

    /// An isolated leader refuses no connections, so the fetch timeout of 2 s starts the election.
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void fastFailoverSplitsNoVote(int size) {
        for (long seed = SEED; seed < SEED + 10; seed++) {
            var cluster = withFastFailover(QuorumCluster.ofVoters(size, seed));
            QuorumCluster.Node old = cluster.awaitLeader(0);

            cluster.network.isolate(old.id);

            assertThat(cluster.tasks.runUntil(() -> cluster.leader() != old, 2_300)).isTrue();
            assertThat(cluster.awaitLeader(0).quorum().leader().epoch())
                    .isEqualTo(old.quorum().leader().epoch() + 1);
        }
    }

    /// Only the voter with the longer log can win, whether it runs first or last.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fastFailoverElectsVoterWithLongerLog(int laggingIndex) {
        var cluster = withFastFailover(QuorumCluster.ofVoters(3, SEED));
        QuorumCluster.Node old = cluster.awaitLeader(0);
        List<Integer> followers =
                cluster.nodes.keySet().stream().filter(id -> id != old.id).toList();
        cluster.network.isolate(followers.get(laggingIndex));
        cluster.commitOne(20);
        cluster.network.heal();

        cluster.network.isolate(old.id);

        assertThat(cluster.tasks.runUntil(() -> cluster.leader() != old, 2_300)).isTrue();
        assertThat(cluster.awaitLeader(0).id).isEqualTo(followers.get(1 - laggingIndex));
    }

    /// Without fast failover, the observer would wait for its query to the former leader.
    @Test
    void fastFailoverLetsObserverFindNewLeader() {
        for (long seed = SEED; seed < SEED + 10; seed++) {
            var cluster = QuorumCluster.ofVoters(3, seed);
            QuorumCluster.Node broker = cluster.add(9, false);
            broker.bootstrapServers = List.of(QuorumCluster.endpoint(1));
            broker.start();
            QuorumCluster.Node old = withFastFailover(cluster).awaitLeader(0);

            cluster.network.isolate(old.id);
            cluster.tasks.runForMs(2_800);

            assertThat(broker.quorum().leader().leaderId())
                    .isEqualTo(cluster.awaitLeader(0).id)
                    .isNotEqualTo(old.id);
        }
    }

    private static QuorumCluster withFastFailover(QuorumCluster cluster) {
        cluster.enableFastFailover();
        cluster.commitOne(5_000);
        cluster.converge(3_000);
        cluster.tasks.runForMs(10);
        return cluster;
    }

    /// The leader's endpoints can be read from any thread.
    @Test
    void everyNodeKnowsLeaderEndpoints() {
        var cluster = QuorumCluster.ofVoters(3, SEED);
        cluster.commitOne(5_000);
        cluster.converge(1_000);
        QuorumCluster.Node leader = cluster.awaitLeader(0);

        for (QuorumCluster.Node node : cluster.nodes.values()) {
            assertThat(node.quorum().leader().leaderId()).isEqualTo(leader.id);
            assertThat(node.quorum().leaderEndpoints()).isEqualTo(List.of(leader.endpoint));
        }
    }
}
