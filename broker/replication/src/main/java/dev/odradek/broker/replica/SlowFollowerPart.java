package dev.odradek.broker.replica;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.FollowerDelays;
import dev.odradek.broker.partition.FollowerDelays.HeldFollower;

/// Reports the slow follower that this broker holds out of its ISRs, in the metrics and the
/// console.
public final class SlowFollowerPart implements NodePart {
    private final FollowerDelays delays;

    public SlowFollowerPart(ReplicationPart replication) {
        this.delays = replication.replication().context().delays();
    }

    @Override
    public void addMetrics(Metrics metrics) {
        metrics.addAll(
                "odradek.server:type=Replication,name=SlowFollowerPartitions,follower=*",
                visitor -> {
                    if (delays.held() instanceof HeldFollower held) {
                        visitor.metric(
                                new Metric.Gauge(() -> partitionsWithout(held.brokerId())),
                                Integer.toString(held.brokerId()));
                    }
                });
    }

    private int partitionsWithout(int brokerId) {
        return delays.held() instanceof HeldFollower held && held.brokerId() == brokerId
                ? held.partitions()
                : 0;
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        if (delays.held() instanceof HeldFollower held) {
            report.add(
                    NodeProblem.of(NodeProblem.Kind.FOLLOWER_SLOW, "follower " + held.brokerId()));
        }
    }
}
