package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import java.util.Map;
import java.util.SplittableRandom;

/// The choices of one [BalancerWorkload].
///
/// @param cluster includes the spare brokers
/// @param racks the number of racks, or 0 if brokers have none
/// @param isLong whether the run outlasts the balancer's waits of five minutes
/// @param hasSnapshots whether a controller may start from a metadata snapshot
/// @param slowBroker the broker that is slow while nothing else fails, or [#NO_BROKER]
public record BalancerPlan(
        ClusterPlan cluster,
        int racks,
        boolean isLong,
        boolean hasSnapshots,
        int slowBroker,
        long sessionTimeoutMs,
        long faultsMs) {
    public static final int NO_BROKER = -1;

    /// Small fetches make a replica of a few kilobytes take many steps to copy.
    static final int FETCH_BYTES = 2048;

    // It takes half a minute to find a broker slow.
    private static final long SLOW_FAULTS_MS = 55_000;

    /// Draws a plan, and adds its settings to `setup`.
    static BalancerPlan draw(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        ClusterPlan layout = scenario.layout();
        boolean mayHaveSpare =
                layout.brokers() > 3
                        && !layout.isVoter(layout.nodes())
                        && !scenario.has(Trait.UPGRADE);
        setup.spares = mayHaveSpare ? random.nextInt(2) : 0;
        setup.racks = random.nextInt(3) == 0 ? 0 : random.nextInt(2, 4);
        boolean isLong =
                layout.controllers() == 1
                        && !scenario.hasAny(Trait.GROUPS, Trait.SHARE_GROUPS, Trait.SHORT_TIMEOUTS)
                        && random.nextInt(15) == 0;
        int slowBroker = NO_BROKER;
        if (scenario.isDisturbedOnlyBy(Trait.BALANCER)
                && !scenario.hasAny(Trait.SHORT_TIMEOUTS, Trait.ONE_REPLICA)
                && random.nextInt(8) == 0) {
            slowBroker = layout.brokerIds().get(random.nextInt(layout.brokers() - setup.spares));
            setup.faultsMs = SLOW_FAULTS_MS;
            setup.hasSlowBroker = true;
        }

        Map<String, String> settings = setup.settings;
        String sessionTimeoutMs =
                settings.computeIfAbsent(
                        "broker.session.timeout.ms", _ -> random.nextBoolean() ? "9000" : "6000");
        // The records of an idle controller are expensive to simulate.
        settings.put(
                "metadata.max.idle.interval.ms", !isLong && random.nextInt(6) == 0 ? "500" : "0");
        settings.put("leader.imbalance.check.interval.seconds", "7");
        settings.put("replica.fetch.max.bytes", Integer.toString(FETCH_BYTES));
        settings.put("replica.fetch.backoff.ms", "300");
        settings.put("replica.socket.timeout.ms", "3000");
        settings.put("log.initial.task.delay.ms", "500");
        settings.put("log.segment.delete.delay.ms", "1000");
        return new BalancerPlan(
                layout,
                setup.racks,
                isLong,
                scenario.has(Trait.METADATA_SNAPSHOTS),
                slowBroker,
                Long.parseLong(sessionTimeoutMs),
                setup.faultsMs);
    }

    boolean hasSlowBroker() {
        return slowBroker != NO_BROKER;
    }
}
