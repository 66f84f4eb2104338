package dev.odradek.balance.planner;

import java.util.List;
import java.util.function.ToDoubleFunction;

/// Divides the projected load of a group of brokers among them.
final class FairShares {
    private static final double MIN_BYTES = 1 << 30;
    private static final double MIN_DISK_FRACTION = 0.01;
    private static final double MIN_WRITE_RATE = 1 << 20;

    private FairShares() {}

    /// Gives the brokers equal parts of the replicas and the write rate, and equally full disks.
    static void ofReplicas(List<ProjectedBroker> brokers) {
        ofReplicas(brokers, brokers);
    }

    /// Divides the load of `holders` among `brokers`.
    static void ofReplicas(List<ProjectedBroker> brokers, List<ProjectedBroker> holders) {
        double ratio = (double) holders.size() / brokers.size();
        double count = ratio * mean(holders, broker -> broker.replicas.load);
        double writes = ratio * mean(holders, broker -> broker.writes.load);
        double bytes = ratio * mean(holders, broker -> broker.bytes.load);
        double capacity = mean(brokers, broker -> broker.disks.capacityBytes());
        boolean isMeasured = brokers.stream().allMatch(broker -> broker.disks.isMeasured());
        double floor = isMeasured ? Math.min(MIN_BYTES, capacity * MIN_DISK_FRACTION) : MIN_BYTES;
        for (ProjectedBroker broker : brokers) {
            double weight = isMeasured ? broker.disks.capacityBytes() / capacity : 1;
            broker.replicas.aimAt(count, count, 1, 1);
            broker.writes.aimAt(writes, writes, MIN_WRITE_RATE, 0);
            broker.bytes.aimAt(bytes * weight, bytes, floor, 0);
        }
    }

    /// Gives the brokers equal parts of the leaders' traffic.
    ///
    /// @param idleTraffic the weight of a partition without traffic
    static void ofLeadership(List<ProjectedBroker> brokers, double idleTraffic) {
        double traffic = mean(brokers, broker -> broker.leadership.load);
        brokers.forEach(broker -> broker.leadership.aimAt(traffic, traffic, 1, idleTraffic));
    }

    private static double mean(
            List<ProjectedBroker> brokers, ToDoubleFunction<ProjectedBroker> value) {
        return brokers.stream().mapToDouble(value).average().orElse(0);
    }
}
