package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.fault.DamagedSegment;
import dev.odradek.broker.simulation.fault.DamagedStateFile;
import dev.odradek.broker.simulation.fault.LogDamage;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimVolume;
import dev.odradek.sim.ViolationException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// Runs the scrub, and damages the files of running brokers for it to find. [Runbooks] leaves such
/// damage alone while another replica is intact.
public final class ScrubWorkload implements Workload {
    public static final NamedInvariant NO_FALSE_DAMAGE = NamedInvariant.of("NoFalseDamage");
    public static final NamedInvariant DAMAGE_IS_REPAIRED = NamedInvariant.of("DamageIsRepaired");

    private static final String INTERVAL = "odradek.scrub.interval.ms";
    private static final long CHECK_MS = 50;
    private static final int GAP_MS_MAX = 4_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final boolean damages;
    private final Set<SimVolume> enlarged = new HashSet<>();

    private ScrubWorkload(SimCluster cluster, boolean damages) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        this.damages = damages;
    }

    /// A tenth of the seeds keep the default interval.
    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        setup.settings.put("odradek.scrub.bytes.per.second", "16777216");
        if (random.nextInt(10) > 0) {
            setup.settings.put(INTERVAL, Integer.toString(random.nextInt(1_000, 5_000)));
            setup.settings.putIfAbsent("log.initial.task.delay.ms", "500");
        }
        // These two have deadlines that hold only while no leader changes.
        boolean damages =
                findsAllDamage(setup) && !scenario.hasAny(Trait.SLOWDOWN, Trait.IMPAIRMENT);
        return (cluster, _) -> new ScrubWorkload(cluster, damages);
    }

    /// Whether the brokers scrub often enough to find damage that no client reads.
    static boolean findsAllDamage(ClusterSetup setup) {
        return setup.settings.containsKey(INTERVAL);
    }

    @Override
    public void begin() {
        checkNoFalseDamage();
        if (damages) {
            damageLater();
        }
    }

    private void damageLater() {
        cluster.scheduleUnlessHealed(
                random.nextInt((int) cluster.setup.scaledMs(GAP_MS_MAX)),
                () -> {
                    List<ClusterNode> brokers = cluster.fleet.presentBrokers();
                    ClusterNode node = brokers.get(random.nextInt(brokers.size()));
                    if (node.isServing()
                            && (cluster.setup.layout.replicas() == 1
                                    || cluster.durability.isRedundant(node.id))
                            && !cluster.fleet.hasBrokenDirectory(node)
                            && cluster.state.nodes().stream()
                                    .noneMatch(ClusterNode::awaitsMaintenance)) {
                        LogDamage.of(cluster).injectWhileRunning(node);
                    }
                    damageLater();
                });
    }

    private void checkNoFalseDamage() {
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition replica : node.partitions()) {
                if (replica.log().isDamaged()
                        && !LogDamage.of(cluster).hasEverHit(node, replica.topicPartition())) {
                    throw new ViolationException(
                            NO_FALSE_DAMAGE,
                            "%s on %s counts as damaged, with the unavailable ranges %s",
                            replica.log(),
                            node,
                            replica.log().repair().unavailable());
                }
            }
        }
        cluster.operator.schedule(CHECK_MS, this::checkNoFalseDamage);
    }

    @Override
    public void finish() {
        addSpaceForRepairs();
    }

    /// A restored segment is intact, but its indexes are rebuilt only once the disk has room. The
    /// operator adds space, as the log demands.
    private void addSpaceForRepairs() {
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition replica : node.partitions()) {
                PartitionLog log = replica.log();
                SimVolume volume = node.machine.disk().volumeOf(log.directory());
                if (log.isDamaged()
                        && volume.freeBytes() < log.sizeBytes() + volume.capacityBytes() / 100) {
                    volume.capacityBytes(volume.capacityBytes() + 2 * log.sizeBytes());
                    enlarged.add(volume);
                }
            }
        }
        cluster.operator.schedule(CHECK_MS, this::addSpaceForRepairs);
    }

    @Override
    public void checkRecovered() {
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition replica : node.partitions()) {
                PartitionLog log = replica.log();
                ViolationException.check(
                        !log.isDamaged()
                                || !enlarged.contains(
                                        node.machine.disk().volumeOf(log.directory())),
                        DAMAGE_IS_REPAIRED,
                        "%s on %s remains damaged",
                        log,
                        node);
            }
        }
        List<DamagedStateFile> damaged = LogDamage.of(cluster).stateFiles();
        ViolationException.check(damaged.isEmpty(), DAMAGE_IS_REPAIRED, "%s remains", damaged);
    }

    @Override
    public void explainTimeout() {
        List<DamagedSegment> damaged = LogDamage.of(cluster).segments();
        ViolationException.check(damaged.isEmpty(), DAMAGE_IS_REPAIRED, "%s remains", damaged);
    }
}
