package dev.odradek.broker.simulation.node;

import dev.odradek.broker.partition.Partition;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiPredicate;

/// The replicas of each node that match a filter, for the checks that run after every step. Only
/// the node that has taken the step is searched again.
public final class MatchingReplicas {
    private record Selected(SimProcess process, long steps, List<Partition> replicas) {}

    private final BiPredicate<ClusterNode, Partition> filter;
    private final IdentityHashMap<ClusterNode, Selected> selections = new IdentityHashMap<>();

    /// @param filter depends only on the state of the node
    public MatchingReplicas(BiPredicate<ClusterNode, Partition> filter) {
        this.filter = filter;
    }

    public static MatchingReplicas of(TopicPartition name) {
        return new MatchingReplicas((_, replica) -> replica.topicPartition().equals(name));
    }

    public List<Partition> on(ClusterNode node) {
        if (!node.machine.isRunning()) {
            return List.of();
        }
        SimProcess process = node.machine.process();
        Selected known = selections.get(node);
        if (known == null || known.steps != process.steps() || !known.process.equals(process)) {
            known = new Selected(process, process.steps(), new ArrayList<>());
            for (Partition replica : node.partitions()) {
                if (filter.test(node, replica)) {
                    known.replicas.add(replica);
                }
            }
            selections.put(node, known);
        }
        return known.replicas;
    }
}
