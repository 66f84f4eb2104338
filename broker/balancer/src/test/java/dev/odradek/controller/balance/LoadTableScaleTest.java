package dev.odradek.controller.balance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.balance.report.ReportSender;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/// Fills the table with 100 brokers of 30,000 replicas each, and prints the processor time that
/// this takes on the controller's queue.
@Tag("long")
class LoadTableScaleTest {
    private static final int BROKERS = 100;
    private static final int TOPICS = 10_000;
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final long BUDGET_NANOS = 20_000_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final LoadTable table = new LoadTable();
    private final List<Long> reportNanos = new ArrayList<>();

    @Test
    void holdsThreeMillionReplicasWithinBudget() {
        ClusterImage image = image();
        table.setMode(BalancerMode.ADVISE);
        long heapBefore = usedHeapBytes();

        for (int broker = 1; broker <= BROKERS; broker++) {
            reportEverything(image, broker);
        }
        long bytesPerReplica =
                (usedHeapBytes() - heapBefore) / (3L * TOPICS * PARTITIONS_PER_TOPIC);
        long startNanos = threads.getCurrentThreadCpuTime();
        SortedMap<Integer, BrokerLoad> loads = table.snapshot(image);
        long snapshotNanos = threads.getCurrentThreadCpuTime() - startNanos;

        Collections.sort(reportNanos);
        long medianNanos = reportNanos.get(reportNanos.size() / 2);
        System.out.printf(
                "| %d reports, median %d us, longest %d us | snapshot %d us | %d bytes per replica |%n",
                reportNanos.size(),
                medianNanos / 1_000,
                reportNanos.getLast() / 1_000,
                snapshotNanos / 1_000,
                bytesPerReplica);
        assertThat(loads.values())
                .hasSize(BROKERS)
                .allMatch(load -> load.isComplete() && load.replicas().size() == 30_000);
        assertThat(bytesPerReplica).isLessThan(40);
        assertThat(medianNanos).isLessThan(BUDGET_NANOS);
        assertThat(snapshotNanos).isLessThan(BUDGET_NANOS);
    }

    /// The table does not read assignments, so all topics share the partitions of the first.
    private static ClusterImage image() {
        var cluster = new InventedCluster().addBrokers(BROKERS);
        cluster.addTopic("model", PARTITIONS_PER_TOPIC, 3, 0);
        ClusterImage model = cluster.image();
        var partitions = requireNonNull(model.topics().topic("model")).partitions();
        var random = new SplittableRandom(0);
        var topics = new TreeMap<Uuid, TopicImage>();
        for (int i = 0; i < TOPICS; i++) {
            var id = new Uuid(random.nextLong(), random.nextLong());
            topics.put(id, new TopicImage("topic-" + i, id, partitions));
        }
        return new ClusterImage(
                model.provenance(),
                model.features(),
                model.brokers(),
                model.controllers(),
                new TopicsImage(TreePMap.fromSortedMap(topics), TreePMap.empty()),
                model.configs(),
                model.clientQuotas(),
                model.nextProducerId(),
                model.acls(),
                model.scram(),
                model.tokens(),
                model.zkMigrationState());
    }

    private void reportEverything(ClusterImage image, int broker) {
        var random = new SplittableRandom(broker);
        var replicas = new ArrayList<ReplicaReport>();
        for (Uuid topicId : image.topics().byId().keySet()) {
            for (int copy = 0; copy < 3; copy++) {
                var load =
                        new ReplicaLoad(
                                random.nextLong(1L << 36),
                                random.nextInt(1 << 20),
                                random.nextInt(1 << 22));
                var partition = new PartitionId(topicId, (broker + copy) % PARTITIONS_PER_TOPIC);
                replicas.add(
                        new ReplicaReport(
                                partition,
                                copy == 0 ? ReplicaRole.LEADER : ReplicaRole.FOLLOWER,
                                load));
            }
        }
        var sender = new ReportSender(new AtomicLong()::incrementAndGet);
        heartbeat(image, broker, sender);
        sender.onSample(broker, new LoadSample(new TreeMap<>(), ReplicaTable.EMPTY.with(replicas)));
        boolean hasMore = true;
        while (hasMore) {
            hasMore = heartbeat(image, broker, sender);
        }
    }

    private boolean heartbeat(ClusterImage image, int broker, ReportSender sender) {
        byte[] field = sender.requestField();
        var request = new BrokerHeartbeatRequest().brokerId(broker).brokerEpoch(1);
        long startNanos = threads.getCurrentThreadCpuTime();
        byte[] response = table.onHeartbeat(image, request, field, 0);
        if (field.length > 1) {
            reportNanos.add(threads.getCurrentThreadCpuTime() - startNanos);
        }
        return sender.onResponse(LoadField.readResponse(requireNonNull(response)));
    }

    private static long usedHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
