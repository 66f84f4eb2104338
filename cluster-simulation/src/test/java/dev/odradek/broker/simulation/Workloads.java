package dev.odradek.broker.simulation;

import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.fault.MissedUncleanElection;
import dev.odradek.broker.simulation.fault.RecordDeletions;
import dev.odradek.broker.simulation.fault.ReplicaLinks;
import dev.odradek.broker.simulation.fault.StaleFollowers;
import dev.odradek.broker.simulation.fault.UncleanElections;
import dev.odradek.broker.simulation.fault.WrongEpochStart;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.balancer.BalancerWorkload;
import dev.odradek.broker.simulation.workload.balancer.ImpairmentWorkload;
import dev.odradek.broker.simulation.workload.compaction.CompactionWorkload;
import dev.odradek.broker.simulation.workload.group.GroupWorkload;
import dev.odradek.broker.simulation.workload.group.ShareWorkload;
import dev.odradek.broker.simulation.workload.legacy.LegacyWorkload;
import dev.odradek.broker.simulation.workload.mirror.MirrorWorkload;
import dev.odradek.broker.simulation.workload.partition.AppendTimeWorkload;
import dev.odradek.broker.simulation.workload.partition.WaitingConsumer;
import dev.odradek.broker.simulation.workload.quota.QuotaWorkload;
import dev.odradek.broker.simulation.workload.recovery.ScrubWorkload;
import dev.odradek.broker.simulation.workload.registry.RegistryWorkload;
import dev.odradek.broker.simulation.workload.slow.SlowWorkload;
import dev.odradek.broker.simulation.workload.tier.TierWorkload;
import dev.odradek.broker.simulation.workload.transaction.TransactionWorkload;
import dev.odradek.broker.simulation.workload.upgrade.RollingUpgrade;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Selects the workloads of a [Scenario].
final class Workloads {
    private Workloads() {}

    /// Lets the workload of each trait add to the setup, in the order of the traits.
    static List<Workload.Factory> plan(
            Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        List<Workload.Factory> workloads = new ArrayList<>();
        for (Trait trait : scenario.traits()) {
            switch (trait) {
                case WRONG_EPOCH_START -> workloads.add(WrongEpochStart::new);
                case MISSED_UNCLEAN_ELECTION -> workloads.add(MissedUncleanElection::new);
                case UNCLEAN_ELECTIONS -> workloads.add(UncleanElections.plan(setup));
                case APPEND_TIMES -> workloads.add(AppendTimeWorkload.plan(setup));
                case FETCH_MINIMUMS ->
                        workloads.add((cluster, _) -> WaitingConsumer.inEveryBroker(cluster));
                case LEGACY_CLIENTS ->
                        workloads.add(
                                (cluster, topics) -> new LegacyWorkload(cluster, topics, scenario));
                case MIRROR -> workloads.add((cluster, _) -> new MirrorWorkload(cluster));
                case UPGRADE -> workloads.add(RollingUpgrade.plan(scenario, setup, random.split()));
                case TRANSACTIONS ->
                        workloads.add(TransactionWorkload.plan(scenario, setup, random.split()));
                case RECORD_DELETIONS ->
                        workloads.add(
                                scenario.has(Trait.MANY_PARTITIONS)
                                        ? RecordDeletions::inSmallSteps
                                        : RecordDeletions::ofReadRecords);
                case QUOTAS -> workloads.add(QuotaWorkload.plan(setup));
                case STALE_FOLLOWERS -> workloads.add(StaleFollowers.plan(setup));
                case GROUPS -> workloads.add(GroupWorkload::new);
                case SHARE_GROUPS -> workloads.add(ShareWorkload.plan(scenario, setup));
                case COMPACTION -> workloads.add(CompactionWorkload.plan(scenario, setup));
                case BALANCER ->
                        workloads.add(BalancerWorkload.plan(scenario, setup, random.split()));
                case TIERING -> workloads.add(TierWorkload.plan(scenario, setup, random.split()));
                case REGISTRY -> workloads.add(RegistryWorkload.plan(setup));
                case SCRUB -> workloads.add(ScrubWorkload.plan(scenario, setup, random.split()));
                case DISTANT_BROKERS ->
                        workloads.add(ReplicaLinks.planDistant(setup, random.split()));
                case UNPIPELINED_BROKERS ->
                        workloads.add(ReplicaLinks.planUnpipelined(setup, random.split()));
                case SLOWDOWN -> workloads.add(SlowWorkload.plan(scenario, setup, random.split()));
                case IMPAIRMENT -> workloads.add(ImpairmentWorkload.plan(setup, random.split()));
                default -> {}
            }
        }
        return workloads;
    }
}
