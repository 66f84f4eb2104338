package dev.odradek.broker.simulation.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.simulation.invariant.CoordinatorFacts;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.FaultKind;
import dev.odradek.wire.TopicPartition;

/// The [CoordinatorFacts] of a simulated cluster.
public record ObservedCoordinators(SimCluster cluster) implements CoordinatorFacts {
    @Override
    public long nowMs() {
        return cluster.clock.monotonicMs();
    }

    @Override
    public boolean hasClockJumped() {
        return cluster.faults.injected().contains(FaultKind.CLOCK_JUMP);
    }

    @Override
    public TopicPartition logOf(String topic, String key) {
        return new TopicPartition(
                topic,
                cluster.durability.image().topics().topic(topic) instanceof TopicImage known
                        ? CoordinatorRuntime.partitionFor(key, known.partitions().size())
                        : 0);
    }

    @Override
    public boolean isNewestCoordinator(PeerAddress broker, String groupId) {
        return cluster.state.isNewestCoordinator(broker, groupId);
    }

    @Override
    public int leaderEpoch(TopicPartition partition) {
        return cluster.durability.of(partition).map(each -> each.lineage.newestEpoch()).orElse(-1);
    }

    @Override
    public long committed(TopicPartition partition) {
        return cluster.durability.of(partition).map(each -> each.lineage.committed()).orElse(0L);
    }
}
