package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.SimMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// Injects the faults of [FaultSwarm] that destroy data. Without [Trait#DATA_LOSS] they hit one
/// machine at a time, because a run that loses nothing checks the most.
public final class StorageFaults {
    private static final long FREQUENT_GAP_MS = 600;
    private static final List<FaultKind> FREQUENT_KINDS =
            List.of(
                    FaultKind.POWER_CUT,
                    FaultKind.REPLACED_DISK,
                    FaultKind.DAMAGED_FILE,
                    FaultKind.DAMAGED_FILE);

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final MetadataLosses metadata;
    private final LogDamage damage;
    private final boolean hitsAnyMachine;

    public StorageFaults(SimCluster cluster, Scenario scenario, LogDamage damage) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        this.metadata = new MetadataLosses(cluster);
        this.damage = damage;
        this.hitsAnyMachine = scenario.has(Trait.DATA_LOSS);
        if (scenario.has(Trait.FREQUENT_FAULTS) && !scenario.has(Trait.CALM)) {
            cluster.faults.concentrateOn(
                    FREQUENT_KINDS.get(random.nextInt(FREQUENT_KINDS.size())), FREQUENT_GAP_MS);
        }
    }

    public void begin() {
        if (!cluster.setup.layout.flushes()) {
            delegate(FaultKind.POWER_CUT, this::cutPower);
        }
        delegate(FaultKind.REPLACED_DISK, this::replaceDisk);
        delegate(FaultKind.DAMAGED_FILE, this::damageFile);
    }

    private void delegate(FaultKind kind, Predicate<ClusterNode> injector) {
        cluster.faults.delegate(
                kind,
                machine -> {
                    boolean isInjected =
                            cluster.state.nodes().stream()
                                    .filter(node -> node.machine.equals(machine) && mayHit(node))
                                    .anyMatch(injector);
                    if (isInjected && random.nextInt(4) == 0) {
                        crashBrokersOtherThan(machine);
                    }
                    return isInjected;
                });
    }

    /// Gives the broker that has lost data a chance to be elected.
    private void crashBrokersOtherThan(SimMachine victim) {
        FaultKind kind = random.nextBoolean() ? FaultKind.KILL : FaultKind.NEW_MOUNT;
        for (ClusterNode node : cluster.fleet.presentBrokers()) {
            if (!node.machine.equals(victim)) {
                cluster.faults.inject(kind, node.machine);
            }
        }
    }

    private boolean mayHit(ClusterNode victim) {
        return hitsAnyMachine
                || (cluster.durability.isRedundant(victim.id)
                        && cluster.state.nodes().stream()
                                .noneMatch(ClusterNode::awaitsMaintenance));
    }

    private boolean cutPower(ClusterNode node) {
        node.machine.cutPower();
        return true;
    }

    private boolean replaceDisk(ClusterNode node) {
        List<Path> directories = new ArrayList<>(node.directories());
        if (random.nextBoolean()) {
            directories.retainAll(List.of(directories.get(random.nextInt(directories.size()))));
        }
        if (!metadata.isReplaceable(node)) {
            directories.remove(node.metadataLogDir());
        }
        if (directories.isEmpty() || !isAvailable(node)) {
            return false;
        }
        ClusterNode.Maintenance replacement =
                disk -> {
                    cluster.note("replacing " + directories + " of " + node);
                    cluster.events.count(RecoveryEvent.DISK_REPLACED);
                    for (Path directory : directories) {
                        node.replace(disk, directory);
                    }
                    return true;
                };
        node.beforeStart(
                directories.contains(node.metadataLogDir())
                        ? metadata.onceMajorityRuns(node, replacement)
                        : replacement);
        return cutPower(node);
    }

    private boolean damageFile(ClusterNode node) {
        if (!isAvailable(node) || !node.isServing()) {
            return false;
        }
        return random.nextInt(6) == 0 ? metadata.damage(node) : damage.inject(node);
    }

    private boolean isAvailable(ClusterNode node) {
        return !node.awaitsMaintenance()
                && !metadata.isRecovering(node)
                && !cluster.fleet.hasBrokenDirectory(node);
    }
}
