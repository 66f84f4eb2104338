package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Runs whole replicas through seeded kills, power failures, network partitions, snapshots and
/// voter changes. After every step, no committed record may be lost or differ between nodes (Raft
/// §5.4, "Leader Completeness" and "State Machine Safety"), and each epoch has at most one leader
/// (§5.2).
class RandomFaultsTest {
    private static final int STEPS = 150;
    private static final int NODES = 5;
    private static final RequestOrigin ORIGIN = new RequestOrigin((short) 0, "CONTROLLER");

    private final List<String> committed = new ArrayList<>();
    private final Map<Integer, Integer> leaderOfEpoch = new HashMap<>();

    @Test
    void keepsCommittedRecordsAndRecoversAfterFaults() {
        Seeds.forEach(
                6,
                seed -> {
                    committed.clear();
                    leaderOfEpoch.clear();
                    run(seed);
                });
    }

    private void run(long seed) {
        var random = new SplittableRandom(seed);
        var cluster = QuorumCluster.ofVoters(3, seed, 1);
        if (seed % 2 == 0) {
            cluster.enableFastFailover();
        }
        for (int id = 4; id <= NODES; id++) {
            QuorumCluster.Node node = cluster.add(id, true);
            node.bootstrapServers =
                    List.of(
                            QuorumCluster.endpoint(1),
                            QuorumCluster.endpoint(2),
                            QuorumCluster.endpoint(3));
            node.start();
        }
        for (int i = 0; i < STEPS; i++) {
            runRandomAction(cluster, random);
            cluster.tasks.runForMs(random.nextInt(random.nextInt(5) == 0 ? 3_000 : 100));
            check(cluster);
        }

        cluster.network.heal();
        for (QuorumCluster.Node node : cluster.nodes.values()) {
            node.disk.cancelCrash();
            if (!node.isUp()) {
                node.start();
            }
        }
        cluster.tasks.runForMs(6_000);
        cluster.commitOne(6_000);
        cluster.converge(10_000);
        check(cluster);
        assertThat(cluster.awaitLeader(0).names()).isEqualTo(committed);
    }

    private void runRandomAction(QuorumCluster cluster, RandomGenerator random) {
        QuorumCluster.Node node = cluster.node(1 + random.nextInt(NODES));
        switch (random.nextInt(14)) {
            case 0 -> {
                if (node.isUp()) {
                    node.kill();
                }
            }
            case 1 -> {
                if (node.isUp()) {
                    node.cutPower();
                }
            }
            case 2 -> {
                if (node.isUp()) {
                    node.disk.crashIn(1 + random.nextInt(30));
                }
            }
            case 3 -> cluster.network.isolate(node.id);
            case 4 -> {
                cluster.network.heal();
                if (random.nextInt(4) == 0) {
                    // This is long enough for retention to delete old snapshots and segments.
                    cluster.tasks.runForMs(61_000);
                }
            }
            case 5 -> snapshot(node);
            case 6 -> add(cluster, node);
            case 7 -> remove(cluster, node);
            case 8, 9, 10 -> {
                for (QuorumCluster.Node other : cluster.nodes.values()) {
                    if (!other.isUp()) {
                        other.disk.cancelCrash();
                        other.start();
                    }
                }
            }
            default -> append(cluster, 1 + random.nextInt(3));
        }
    }

    private static void append(QuorumCluster cluster, int count) {
        QuorumCluster.Node leader = cluster.leader();
        if (leader == null) {
            return;
        }
        var records = new ArrayList<VersionedRecord>();
        for (int i = 0; i < count; i++) {
            records.add(TestQuorum.config(cluster.nextValue(), "v"));
        }
        try {
            leader.quorum().append(leader.quorum().leader().epoch(), records);
        } catch (NotLeaderException e) {
            assertThat(e).as("a newly elected leader may not accept appends yet").isNotNull();
        }
    }

    private static void snapshot(QuorumCluster.Node node) {
        TestQuorum.Recorder known = node.recorder;
        if (node.isUp() && known.nextOffset > 0 && !known.records.isEmpty()) {
            node.quorum()
                    .writeSnapshot(
                            new OffsetAndEpoch(known.nextOffset, known.lastEpoch),
                            0,
                            List.of(List.copyOf(known.records)),
                            _ -> {});
        }
    }

    private static void add(QuorumCluster cluster, QuorumCluster.Node node) {
        QuorumCluster.Node leader = cluster.leader();
        if (leader != null) {
            leader.quorum()
                    .requests()
                    .addRaftVoter(
                            new AddRaftVoterRequest()
                                    .clusterId(TestQuorum.CLUSTER_ID)
                                    .voterId(node.id)
                                    .voterDirectoryId(node.directoryId)
                                    .listeners(
                                            List.of(
                                                    new AddRaftVoterRequest.Listener()
                                                            .name(node.endpoint.listener())
                                                            .host(node.endpoint.host())
                                                            .port(node.endpoint.port()))),
                            ORIGIN,
                            response -> assertThat(response.errorCode()).isNotEqualTo((short) -1));
        }
    }

    private static void remove(QuorumCluster cluster, QuorumCluster.Node node) {
        QuorumCluster.Node leader = cluster.leader();
        if (leader != null && leader.quorum().voters().size() > 2) {
            leader.quorum()
                    .requests()
                    .removeRaftVoter(
                            new RemoveRaftVoterRequest()
                                    .clusterId(TestQuorum.CLUSTER_ID)
                                    .voterId(node.id)
                                    .voterDirectoryId(node.directoryId),
                            ORIGIN,
                            response ->
                                    assertThat(ErrorCode.of(response.errorCode()))
                                            .isNotEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR));
        }
    }

    private void check(QuorumCluster cluster) {
        for (QuorumCluster.Node node : cluster.nodes.values()) {
            assertThat(node.failures).as("failures of %s", node.id).isEmpty();
            if (!node.isUp()) {
                continue;
            }
            List<String> names = node.names();
            int common = Math.min(names.size(), committed.size());
            assertThat(names.subList(0, common))
                    .as("committed on %s", node.id)
                    .isEqualTo(committed.subList(0, common));
            committed.addAll(names.subList(common, names.size()));
            if (node.leads()) {
                Integer other = leaderOfEpoch.putIfAbsent(node.quorum().leader().epoch(), node.id);
                assertThat(other == null || other == node.id)
                        .as("one leader in epoch %s", node.quorum().leader().epoch())
                        .isTrue();
            }
        }
    }
}
