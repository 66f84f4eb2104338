package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a [HandoverControl] on its own. Broker 1 leads a partition that prefers broker 2.
class DeferredElectionsTest {
    private static final Handovers.Condition ALWAYS = (_, _) -> true;

    private final TestCluster cluster = TestCluster.withoutLeaderRebalance().brokers(1, 2, 3);
    private final List<VersionedRecord> appended = new ArrayList<>();
    private final HandoverControl handovers =
            new HandoverControl(
                    cluster.queue,
                    cluster.clock,
                    cluster::view,
                    decision -> appended.addAll(decision.records()));
    private final PartitionId id =
            new PartitionId(cluster.create(assigned("t", assignment(0, 1, 2, 3))).topicId(), 0);

    @BeforeEach
    void preferBroker2() {
        cluster.reassign("t", List.of(2, 1, 3));
    }

    private PartitionRegistration partition() {
        return cluster.partition("t", 0);
    }

    /// @param cooperates false for a heartbeat like that of Kafka
    private List<HandoverTag.Request> heartbeat(boolean cooperates) {
        byte[] response =
                handovers.onHeartbeat(
                        cluster.image(),
                        new BrokerHeartbeatRequest().brokerId(1),
                        cooperates ? new byte[0] : null,
                        cluster.clock.monotonicMs());
        cluster.settle();
        return HandoverTag.read(response);
    }

    private void expandIsrBelowItsMinimum() {
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "min.insync.replicas", 0, "2");
        cluster.expandIsr(id.topicId(), 0, partition(), List.of(1));
        handovers.onIsrExpansion(
                cluster.view(),
                requireNonNull(cluster.image().topics().topic("t")),
                0,
                partition());
    }

    @Test
    void activationForgetsWhatWasDeferred() {
        handovers.deferElection(id, partition(), ALWAYS);
        handovers.deferDemotion(id, 1, false, ALWAYS);
        expandIsrBelowItsMinimum();

        handovers.activate();

        assertThat(heartbeat(true)).isEmpty();
        heartbeat(false);
        assertThat(handovers.mustWait(id, 1)).isFalse();
    }

    @Test
    void activationLetsAWaitingReassignmentSettle() {
        cluster.heartbeat(
                1,
                request ->
                        request.unknownTaggedFields(
                                List.of(PrivateTag.HANDOVER.field(new byte[0]))));
        cluster.reassign("t", List.of(2, 3));

        handovers.activate();
        heartbeat(false);

        assertThat(handovers.mustWait(id, 1)).isTrue();
    }

    @Test
    void partitionSettlesForExactlyTheReplicaLagTime() {
        expandIsrBelowItsMinimum();
        cluster.advanceWith(29_000, 1, 2, 3);
        heartbeat(false);
        assertThat(handovers.mustWait(id, 1)).isTrue();

        cluster.advance(1_000);
        heartbeat(false);

        assertThat(handovers.mustWait(id, 1)).isFalse();
    }

    @Test
    void requestedElectionStaysUrgentWhileItIsWanted() {
        handovers.deferRequestedElection(id, partition());
        handovers.deferElection(id, partition(), ALWAYS);
        assertThat(heartbeat(true)).containsExactly(new HandoverTag.Request(id, true));

        cluster.reassign("t", List.of(3, 1, 2));
        handovers.deferElection(id, partition(), ALWAYS);
        assertThat(heartbeat(true)).containsExactly(new HandoverTag.Request(id, false));
    }

    @Test
    void requestWithoutRemainingTimeDoesNotWait() {
        handovers.deferRequestedElection(id, partition());
        var remainingMs = new ArrayList<Long>();

        handovers.whenElected(Set.of(id), 0, remainingMs::add);

        assertThat(remainingMs).containsExactly(0L);
    }

    @Test
    void electionsAreLimitedInEachRun() {
        var topic = assigned("many");
        for (int i = 0; i <= PartitionControl.ELECTIONS_MAX; i++) {
            topic.assignments().add(assignment(i, 2, 1));
        }
        Uuid topicId = cluster.create(topic).topicId();
        for (int i = 0; i <= PartitionControl.ELECTIONS_MAX; i++) {
            cluster.log.records.add(
                    VersionedRecord.of(
                            new PartitionChangeRecord().topicId(topicId).partitionId(i).leader(1),
                            0));
        }
        var partitions = new PartitionControl(handovers);
        assertThat(partitions.balance(cluster.view()).records())
                .hasSize(PartitionControl.ELECTIONS_MAX);

        assertThat(partitions.balance(cluster.view().with(handovers)).records()).isEmpty();
        heartbeat(false);

        assertThat(appended).hasSize(PartitionControl.ELECTIONS_MAX);
    }
}
