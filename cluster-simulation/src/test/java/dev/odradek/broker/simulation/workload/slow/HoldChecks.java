package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/// Checks each hold of a slow follower when it begins, and that a healed cluster ends all holds.
public final class HoldChecks implements Workload {
    public static final NamedInvariant HOLD_IS_SAFE = NamedInvariant.of("HoldIsSafe");
    public static final NamedInvariant EVERY_HOLD_ENDS = NamedInvariant.of("EveryHoldEnds");

    /// The longest backoff, and the time that a follower may need to catch up before it.
    private static final long HEALED_HOLD_MS_MAX = 6 * 60_000;

    private static final int NONE = -1;

    private final SimCluster cluster;
    private final Map<ClusterNode, Observation> observations = new IdentityHashMap<>();
    private int holds;
    private long healedMs;
    private long lastHoldMs;

    private enum Event {
        FOLLOWER_HELD_OUT
    }

    /// The holds of a node after its last step.
    private static final class Observation {
        private long steps;
        private List<Partition> holding = List.of();
    }

    public HoldChecks(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// The number of holds that have begun, counted in each partition.
    public int holds() {
        return holds;
    }

    @Override
    public void begin() {
        cluster.timeline.afterEachStep(() -> cluster.state.nodes().forEach(this::inspect));
    }

    private void inspect(ClusterNode node) {
        Observation seen = observations.computeIfAbsent(node, _ -> new Observation());
        if (seen.steps == node.machine.process().steps()) {
            return;
        }
        seen.steps = node.machine.process().steps();
        List<Partition> holding = new ArrayList<>();
        for (Partition partition : node.partitions()) {
            if (partition.slowFollower() != NONE) {
                holding.add(partition);
                lastHoldMs = cluster.clock.monotonicMs();
                if (!seen.holding.contains(partition)) {
                    holds++;
                    cluster.events.count(Event.FOLLOWER_HELD_OUT);
                    checkSafe(node, partition);
                }
            }
        }
        seen.holding = holding;
    }

    private void checkSafe(ClusterNode node, Partition partition) {
        int slow = partition.slowFollower();
        var leading = (Leading) partition.leadership();
        List<Integer> remaining = Replicas.without(leading.isr(), List.of(slow));
        int minIsr = leading.minInsync(partition.log().config().replicas());
        ViolationException.check(
                remaining.size() >= Math.max(2, minIsr)
                        && racks(node, remaining) >= Math.min(2, racks(node, leading.isr()))
                        && !partition.isReassigning()
                        && node.partitions().stream()
                                .map(Partition::slowFollower)
                                .allMatch(id -> id == NONE || id == slow),
                HOLD_IS_SAFE,
                "%s holds broker %d out of %s as %s, with min.insync.replicas=%d",
                node,
                slow,
                partition.topicPartition(),
                leading,
                minIsr);
    }

    private static long racks(ClusterNode node, List<Integer> brokers) {
        return brokers.stream()
                .map(id ->
                        node.image().broker(id) instanceof BrokerRegistration broker
                                ? broker.rack()
                                : null)
                .distinct()
                .count();
    }

    @Override
    public void finish() {
        healedMs = cluster.clock.monotonicMs();
    }

    /// A hold is the only reason for a healthy replica to stay out of the ISR for minutes.
    @Override
    public long progressMs() {
        ViolationException.check(
                lastHoldMs - healedMs <= HEALED_HOLD_MS_MAX,
                EVERY_HOLD_ENDS,
                "a follower is still held out %d ms after the last fault",
                lastHoldMs - healedMs);
        return lastHoldMs;
    }
}
