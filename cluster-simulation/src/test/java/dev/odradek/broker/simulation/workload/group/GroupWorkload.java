package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.cluster.ObservedCoordinators;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.FaultKind;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.List;

/// Runs classic, KIP-848 and Streams groups on the shared topics.
public final class GroupWorkload implements Workload {
    private final SimCluster cluster;
    private final Topics topics;
    private GroupWork groups;
    private int generation;
    private boolean isAbandoned;
    private boolean hasNewProtocols;

    public static Factory plan(Scenario scenario) {
        return (cluster, topics) ->
                new GroupWorkload(cluster, topics, scenario.has(Trait.GROUPS_OUTLIVE_LOSS));
    }

    private GroupWorkload(SimCluster cluster, Topics topics, boolean outlivesLoss) {
        this.cluster = cluster;
        this.topics = topics;

        this.hasNewProtocols = cluster.setup.level(Feature.STREAMS_VERSION) > 0;
        this.groups = newGroups();
        cluster.durability.onLoss((partition, _) -> {
            if (outlivesLoss) {
                restartMembers(partition);
            } else {
                abandonGroups(partition);
            }
        });
    }

    private void restartMembers(TopicPartition lost) {
        var facts = new ObservedCoordinators(cluster);
        groups.onLoss(groupId -> lost.equals(facts.logOf(InternalTopics.GROUP_OFFSETS, groupId)));
    }

    private void abandonGroups(TopicPartition lost) {
        if (Exemption.GROUP_STATE_LOST.appliesIf(
                lost.topic().equals(InternalTopics.GROUP_OFFSETS))) {
            isAbandoned = true;
            groups.abandon();
        }
    }

    private GroupWork newGroups() {
        generation++;
        var created =
                new GroupWork(cluster, List.of("first" + generation, "second" + generation), null);
        created.useClassicUntil(this::hasNewProtocols);
        topics.onPartition(created::onPartition);
        return created;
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
        if (isAbandoned) {
            isAbandoned = false;
            groups = newGroups();
            begin();
            groups.end();
        }
        groups.checkSettled();
    }

    @Override
    public void check() {
        groups.checkRemovals();
    }
}
