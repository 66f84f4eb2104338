package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.fault.DamagedSegment;
import dev.odradek.broker.simulation.fault.RecordDeletions;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.StoredBatch;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// The operator's mistakes and the damage that hit `__remote_log_metadata`.
final class CatalogFaults {
    private static final String TOPIC = InternalTopics.REMOTE_LOG_METADATA;
    private static final int TIMEOUT_MS = 5_000;
    // With fewer, no finished copy would be left, and so no gap between two.
    private static final int RECORDS_MIN = 6;
    private static final long HIGH_WATERMARK = -1;

    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final ClusterClient client;
    private final SplittableRandom random;

    CatalogFaults(SimCluster cluster, ClusterAdmin admin, ClusterClient client) {
        this.cluster = cluster;
        this.admin = admin;
        this.client = client;
        this.random = cluster.newRandom();
    }

    /// Sends the requests that would make remote records unreadable in Kafka, and must not here.
    ///
    /// @param staysTiered whether some topic is tiered at all times, so that a deletion must fail
    void misuse(boolean staysTiered) {
        admin.alter(TOPIC, Map.of("retention.ms", "500"));
        cluster.state.nodes().forEach(this::deleteRecords);
        addPartition();
        if (staysTiered) {
            admin.deleteTopic(TOPIC);
        }
    }

    private void deleteRecords(ClusterNode node) {
        ledBy(node)
                .forEach(leader ->
                        client.send(
                                ClusterPlan.brokerAddress(node.id),
                                Apis.DELETE_RECORDS,
                                _ ->
                                        RecordDeletions.request(
                                                leader.topicPartition(), HIGH_WATERMARK),
                                _ -> {}));
    }

    private void addPartition() {
        var topic =
                new CreatePartitionsRequest.CreatePartitionsTopic()
                        .name(TOPIC)
                        .count(TierPlan.CATALOG_PARTITIONS + 1)
                        .assignments(null);
        client.send(
                client.anyBroker(),
                Apis.CREATE_PARTITIONS,
                _ -> new CreatePartitionsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)),
                _ -> {});
    }

    /// Cuts the same committed records off all running replicas of the longest partition. Faults of
    /// single machines rarely lose any.
    void shorten() {
        Partition leader =
                cluster.state.nodes().stream()
                        .flatMap(CatalogFaults::ledBy)
                        .max(Comparator.comparingLong(each -> each.log().highWatermark()))
                        .orElse(null);
        if (leader == null || leader.log().highWatermark() < RECORDS_MIN) {
            return;
        }
        long offset = random.nextLong(RECORDS_MIN / 2, leader.log().highWatermark());
        for (ClusterNode node : cluster.state.nodes()) {
            if (node.isServing()
                    && !node.awaitsMaintenance()
                    && !cluster.fleet.hasBrokenDirectory(node)
                    && ReplicaFiles.directory(node, leader.topicPartition())
                            instanceof Path directory) {
                // A cut in an earlier segment would be damage, which keeps the later records.
                List<Path> segments = ReplicaFiles.segments(node.machine.disk(), directory);
                StoredBatch.between(node.machine.disk(), directory, offset, Long.MAX_VALUE).stream()
                        .filter(batch -> batch.file().equals(segments.getLast()))
                        .findFirst()
                        .ifPresent(batch -> cutWithin(batch, node, cluster.durability.of(leader)));
            }
        }
    }

    private void cutWithin(StoredBatch batch, ClusterNode node, PartitionDurability partition) {
        cluster.note("cutting " + batch + " of " + node);
        node.machine.kill();
        node.beforeStart(disk -> {
            DamagedSegment.truncate(disk, batch.file(), batch.end() - 1);
            partition.exposure.onShortened(node.id, batch.baseOffset());
            return true;
        });
        node.start();
    }

    private static Stream<Partition> ledBy(ClusterNode node) {
        return node.partitions().stream()
                .filter(each -> each.isLeader() && each.topicPartition().topic().equals(TOPIC))
                .sorted(Comparator.comparing(Partition::topicPartition));
    }
}
