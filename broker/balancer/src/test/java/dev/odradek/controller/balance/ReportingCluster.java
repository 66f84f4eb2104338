package dev.odradek.controller.balance;

import static java.util.Objects.requireNonNull;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.balance.report.SlownessReport.StalledDirectory;
import dev.odradek.controller.TestCluster;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.controller.partition.HandoverTag;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// A controller whose brokers send the [SlownessReport] that a test chooses, once a second.
final class ReportingCluster {
    static final String TOPIC = "topic";

    final TestBalancer balancer;
    final TestCluster cluster;
    final SortedSet<Integer> alive = new TreeSet<>();

    /// The brokers that take part in handovers. The others behave like Kafka.
    final SortedSet<Integer> cooperating = new TreeSet<>();

    /// The handovers in the latest heartbeat response of each broker.
    final Map<Integer, List<HandoverTag.Request>> handovers = new HashMap<>();

    private final Map<Integer, SlownessReport> reports = new HashMap<>();

    /// Starts brokers from ID 1.
    ReportingCluster(TestBalancer balancer, int brokers, String mode) {
        this.balancer = balancer;
        this.cluster = balancer.cluster;
        for (int id = 1; id <= brokers; id++) {
            cluster.brokers(id);
            alive.add(id);
            recover(id);
        }
        cluster.balancer("mode", mode);
    }

    /// Creates a topic whose partitions all have the same replicas.
    void create(String name, int partitions, Integer... replicas) {
        cluster.create(
                TestCluster.assigned(
                        name,
                        IntStream.range(0, partitions)
                                .mapToObj(index -> TestCluster.assignment(index, replicas))
                                .toArray(CreatableReplicaAssignment[]::new)));
    }

    void slowDown(int brokerId) {
        report(brokerId, 500, false, List.of(), List.of());
    }

    void recover(int brokerId) {
        report(brokerId, 1, false, List.of(), List.of());
    }

    /// Stalls the directory with which the broker has registered.
    void stall(int brokerId, PartitionId... leaders) {
        var directory = new StalledDirectory("/data", TestCluster.directory(brokerId), 3_000);
        report(brokerId, 1, false, List.of(directory), List.of(leaders));
    }

    /// Makes the other brokers report that their fetches from one broker fail.
    void cutOff(int brokerId) {
        for (int reporter : alive) {
            var fetchMs = new TreeMap<Integer, Integer>();
            alive.forEach(
                    id -> fetchMs.put(id, id == brokerId ? SlownessReport.NO_RESPONSE_MS : 1));
            fetchMs.remove(reporter);
            reports.put(reporter, new SlownessReport(fetchMs, null, false, List.of(), List.of()));
        }
    }

    void stallMetadata(int brokerId) {
        report(brokerId, 1, true, List.of(), List.of());
    }

    private void report(
            int brokerId,
            int flushMs,
            boolean isMetadataStalled,
            List<StalledDirectory> stalled,
            List<PartitionId> leaders) {
        var flush = new SlownessReport.Flush("/data", flushMs);
        reports.put(
                brokerId,
                new SlownessReport(new TreeMap<>(), flush, isMetadataStalled, stalled, leaders));
    }

    void runFor(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            alive.forEach(id -> heartbeat(id, requireNonNull(reports.get(id)).toBytes()));
            cluster.advance(1_000);
        }
    }

    short heartbeat(int brokerId, byte[] report) {
        var fields = new ArrayList<>(List.of(PrivateTag.SLOWNESS.field(report)));
        if (cooperating.contains(brokerId)) {
            fields.add(PrivateTag.HANDOVER.field(new byte[0]));
        }
        var response = cluster.heartbeat(brokerId, request -> request.unknownTaggedFields(fields));
        handovers.put(
                brokerId,
                HandoverTag.read(PrivateTag.HANDOVER.find(response.unknownTaggedFields())));
        return response.errorCode();
    }

    TopicImage topic(String name) {
        return requireNonNull(cluster.image().topics().topic(name));
    }

    /// Returns the number of partitions of [#TOPIC] that a broker leads.
    long led(int brokerId) {
        return topic(TOPIC).partitions().values().stream()
                .filter(partition -> partition.leader() == brokerId)
                .count();
    }

    int leader(String name) {
        return cluster.partition(name, 0).leader();
    }

    SlownessStatus status() {
        return balancer.status().slowness();
    }

    List<SlownessStatus.State> states() {
        return status().brokers().stream().map(SlownessStatus.Broker::state).toList();
    }
}
