package dev.odradek.compat.balance;

import static dev.odradek.compat.harness.Node.Kind.KAFKA;
import static dev.odradek.compat.harness.Node.Kind.ODRADEK;
import static dev.odradek.compat.harness.Shape.Role.BROKER;
import static dev.odradek.compat.harness.Shape.Role.COMBINED;
import static dev.odradek.compat.harness.Shape.Role.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.ClusterAdmin.Placement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Grows, drains and rebuilds a cluster of Odradek and Kafka nodes. Node 1 is the only Odradek
/// voter, so a Kafka controller takes over when it is killed.
@Tag("long")
class MixedBalancerIT {
    private static final int OWN_CONTROLLER = 1;
    private static final Shape SHAPE =
            new Shape(
                    List.of(CONTROLLER, COMBINED, COMBINED, BROKER, BROKER), Shape.Voters.DYNAMIC);

    @Test
    void growsDrainsAndRebuildsAcrossFailoverToKafka() {
        try (var cluster =
                        Cluster.create("balancer-mixed", SHAPE, Map.of())
                                .of(ODRADEK, KAFKA, KAFKA, ODRADEK, ODRADEK);
                var balanced = BalancedCluster.start(cluster)) {
            activateOwnController(balanced);
            balanced.grow();

            balanced.assertDrainMovesNothing("3,4", "replication factor");
            Member drained = cluster.member(3);
            failOverDuringDrain(balanced, drained);
            cluster.member(OWN_CONTROLLER).start();
            activateOwnController(balanced);
            balanced.awaitDrained(drained);

            balanced.rebuildWithout(cluster.member(4));

            // Kafka takes over a broker that the balancer has filled, with all settings stored.
            cluster.member(5).stop().become(KAFKA).start();
            balanced.admin.awaitPlacement("all replicas are in sync", _ -> true);
            balanced.finish();
        }
    }

    /// Removes the Kafka voters, the active one last, and adds them again. Unlike an election, this
    /// leaves no choice of the next active controller.
    private static void activateOwnController(BalancedCluster balanced) {
        ClusterAdmin admin = balanced.admin;
        QuorumInfo quorum = admin.quorum();
        if (quorum.leaderId() == OWN_CONTROLLER) {
            return;
        }
        List<QuorumInfo.ReplicaState> kafkaVoters =
                quorum.voters().stream()
                        .filter(voter -> voter.replicaId() != OWN_CONTROLLER)
                        .sorted(
                                Comparator.comparing(
                                        voter -> voter.replicaId() == quorum.leaderId()))
                        .toList();
        kafkaVoters.forEach(admin::removeVoter);
        Await.until(
                "the Odradek controller is active",
                () -> admin.quorum().leaderId() == OWN_CONTROLLER);
        for (QuorumInfo.ReplicaState voter : kafkaVoters) {
            admin.addVoter(voter, balanced.cluster.member(voter.replicaId()).controllerPort());
        }
    }

    private static void failOverDuringDrain(BalancedCluster balanced, Member drained) {
        ClusterAdmin admin = balanced.admin;
        admin.setBalancer("bytes.per.second", 1);
        admin.setBalancer("drain", drained.id());
        Await.until(
                "a paced reassignment runs",
                admin::reassignments,
                MixedBalancerIT::hasPacedBacklog);

        balanced.cluster.member(OWN_CONTROLLER).kill();

        Map<TopicPartition, PartitionReassignment> running = admin.reassignments();
        assertThat(running).matches(MixedBalancerIT::hasPacedBacklog);
        Placement atFailover = admin.placement();
        admin.setBalancer("bytes.per.second", BalancedCluster.BYTES_PER_SECOND);
        Placement underKafka = admin.awaitRest(ClusterAdmin.QUIET);
        underKafka
                .replicas()
                .forEach((partition, replicas) -> {
                    if (running.containsKey(partition)) {
                        assertThat(replicas)
                                .as("finished %s", partition)
                                .doesNotContain(drained.id());
                    } else {
                        assertThat(replicas)
                                .as("unmoved %s", partition)
                                .isEqualTo(atFailover.replicas().get(partition));
                    }
                });
        assertThat(underKafka.replicasOn(drained.id())).isPositive();
    }

    /// Whether a partition with a backlog is being copied to an Odradek broker.
    private static boolean hasPacedBacklog(Map<TopicPartition, PartitionReassignment> running) {
        return running.entrySet().stream()
                .filter(each -> each.getKey().topic().equals(BalancedCluster.BACKLOG.topic()))
                .flatMap(each -> each.getValue().addingReplicas().stream())
                .anyMatch(List.of(4, 5)::contains);
    }
}
