package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.cluster.ObservedCoordinators;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.FaultKind;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.List;

/// Runs classic, KIP-848 and Streams groups on the shared topics.
public final class GroupWorkload implements Workload {
    private final SimCluster cluster;
    private final Topics topics;
    private final GroupWork groups;
    private boolean hasNewProtocols;

    public GroupWorkload(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.hasNewProtocols = cluster.setup.level(Feature.STREAMS_VERSION) > 0;
        this.groups = new GroupWork(cluster, List.of("first1", "second1"), null);
        groups.useClassicUntil(this::hasNewProtocols);
        topics.onPartition(groups::onPartition);
        cluster.durability.onLoss((partition, _) -> restartMembers(partition));
    }

    private void restartMembers(TopicPartition lost) {
        var facts = new ObservedCoordinators(cluster);
        groups.onLoss(groupId -> lost.equals(facts.logOf(InternalTopics.GROUP_OFFSETS, groupId)));
    }

    private boolean hasNewProtocols() {
        hasNewProtocols |=
                cluster.state.nodes().stream()
                        .allMatch(node ->
                                node.image()
                                        .features()
                                        .finalizedLevels()
                                        .containsKey(Feature.STREAMS_VERSION.featureName()));
        return hasNewProtocols;
    }

    @Override
    public void begin() {
        groups.begin(topics.count());
    }

    @Override
    public void end() {
        groups.end();
        if (cluster.setup.hasClientChurn && !cluster.setup.faults.isEmpty()) {
            // New coordinators inherit the members that have just died.
            cluster.fleet
                    .presentBrokers()
                    .forEach(node -> cluster.faults.inject(FaultKind.KILL, node.machine));
        }
    }

    @Override
    public void checkRecovered() {
        groups.checkSettled();
    }

    @Override
    public void check() {
        groups.checkRemovals();
    }
}
