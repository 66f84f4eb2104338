package dev.odradek.controller;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/// Prints the CPU time that the active controller spends on broker events in a cluster with many
/// partitions. Usage: `java ... FailoverMeasurement [partitions per topic] [topics] [brokers]`.
final class FailoverMeasurement {
    private FailoverMeasurement() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) {
        int perTopic = argument(arguments, 0, 100);
        int topics = argument(arguments, 1, 1_000);
        int brokers = argument(arguments, 2, 3);
        var cluster = TestCluster.fresh();
        for (int id = 1; id <= brokers; id++) {
            cluster.brokers(id);
        }
        time(
                "create " + topics + " topics of " + perTopic + " partitions",
                () -> {
                    for (int i = 0; i < topics; i++) {
                        cluster.create("topic-" + i, perTopic, Math.min(3, brokers));
                    }
                });
        for (int round = 0; round < 5; round++) {
            cluster.log.records.clear();
            time("fence one broker", () -> cluster.heartbeat(1, q -> q.wantFence(true)));
            System.out.println("  records " + cluster.log.records.size());
            cluster.log.records.clear();
            time("unfence one broker", () -> cluster.heartbeat(1, _ -> {}));
            System.out.println("  records " + cluster.log.records.size());
            join(cluster);
            int epoch = 2 * round + 2;
            cluster.loseLeadership(epoch);
            time(
                    "activate, then create a topic",
                    () -> {
                        cluster.lead(epoch + 1);
                        cluster.create("after-" + epoch, 1, 1);
                    });
            time(
                    "1000 heartbeats",
                    () -> {
                        for (int i = 0; i < 1000; i++) {
                            cluster.heartbeat(2, _ -> {});
                        }
                    });
            time(
                    "10 controlled shutdown heartbeats",
                    () -> {
                        for (int i = 0; i < 10; i++) {
                            cluster.submit(
                                    Apis.BROKER_HEARTBEAT,
                                    1,
                                    new BrokerHeartbeatRequest()
                                            .brokerId(2)
                                            .brokerEpoch(cluster.epochs.getOrDefault(2, -1L))
                                            .currentMetadataOffset(0)
                                            .wantShutDown(true));
                        }
                    });
            cluster.restart(2, -1);
            join(cluster);
        }
    }

    /// Adds every replica back to its partition's ISR.
    private static void join(TestCluster cluster) {
        for (var topic : cluster.image().topics().byId().values()) {
            topic.partitions().forEach((id, p) -> rejoin(cluster, topic.id(), id, p));
        }
        cluster.log.records.clear();
    }

    private static void rejoin(
            TestCluster cluster,
            dev.odradek.wire.codec.Uuid topic,
            int id,
            PartitionRegistration partition) {
        if (partition.isr().size() == partition.replicas().size()) {
            return;
        }
        cluster.expandIsr(topic, id, partition);
    }

    private static int argument(String[] arguments, int index, int defaultValue) {
        return arguments.length > index ? Integer.parseInt(arguments[index]) : defaultValue;
    }

    @SuppressWarnings("SystemOut")
    private static void time(String label, Runnable work) {
        var threads = ManagementFactory.getThreadMXBean();
        long startNs = threads.getCurrentThreadCpuTime();
        work.run();
        double ms = (threads.getCurrentThreadCpuTime() - startNs) / 1e6;
        System.out.println(String.format(Locale.ROOT, "%-40s %9.1f ms", label, ms));
    }
}
