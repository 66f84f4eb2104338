package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.LeaderRecoveryState;
import java.util.List;

/// Lets an operator elect a stale replica while the two complete ones are down. They return after
/// the metadata has stopped showing the unclean election, so they find a leader that lacks their
/// committed records for no reason that they know.
public final class MissedUncleanElection implements Workload {
    private static final long RETRY_MS = 100;

    private final SimCluster cluster;
    private final Topics topics;

    public MissedUncleanElection(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
    }

    @Override
    public void begin() {
        ReplicaTrio.await(cluster, topics, this::leaveBehind);
    }

    private void leaveBehind(ReplicaTrio trio) {
        Outage stale = Outage.begin(cluster, trio.straggler());
        cluster.when(stale::isDown, () -> trio.commitMore(() -> swap(trio, stale)));
    }

    private void swap(ReplicaTrio trio, Outage stale) {
        List<ClusterNode> complete = List.of(trio.leader(), trio.follower());
        cluster.when(
                () -> complete.stream().allMatch(Outage::canBegin),
                () -> {
                    List<Outage> outages =
                            complete.stream().map(each -> Outage.begin(cluster, each)).toList();
                    cluster.when(
                            () -> outages.stream().allMatch(Outage::isDown),
                            () -> {
                                stale.end();
                                elect(trio, outages);
                            });
                });
    }

    private void elect(ReplicaTrio trio, List<Outage> outages) {
        cluster.when(trio.straggler()::isServing, () -> requestElection(trio));
        trio.when(
                now ->
                        now.leader() == trio.straggler().id
                                && now.leaderRecoveryState() == LeaderRecoveryState.RECOVERED,
                () -> outages.forEach(Outage::end));
    }

    private void requestElection(ReplicaTrio trio) {
        trio.when(
                now -> !now.hasLeader(),
                () -> {
                    cluster.events.count(RecoveryEvent.UNCLEAN_ELECTION_REQUESTED);
                    topics.admin.electUncleanly(trio.partition());
                    cluster.scheduleUnlessHealed(RETRY_MS, () -> requestElection(trio));
                });
    }
}
