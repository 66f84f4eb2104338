package dev.odradek.broker.load;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionTraffic;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/// Measures this broker. Partitions count their traffic from the first sample until [#close].
@OwnedBy("the load thread")
final class LocalSampler {
    private static final class Replica {
        final PartitionTraffic traffic = new PartitionTraffic();
        final ReplicaMeter meter = new ReplicaMeter();
        long appendedBytes;
        long readBytes;
    }

    private final int brokerId;
    private final Partitions partitions;
    private final LogDirectories logs;
    private Map<Partition, Replica> replicas = Map.of();

    LocalSampler(int brokerId, Partitions partitions, LogDirectories logs) {
        this.brokerId = brokerId;
        this.partitions = partitions;
        this.logs = logs;
    }

    /// Waits briefly for a directory that has just stalled, and then uses its previous figures.
    ///
    /// @param image an image that the partitions already reflect
    LoadSample sample(ClusterImage image, long nowMs) {
        var current = new HashMap<Partition, Replica>();
        var reports = new ArrayList<ReplicaReport>();
        for (Partition partition : partitions.all()) {
            var id = new PartitionId(partition.topicId(), partition.topicPartition().partition());
            PartitionRegistration registration = image.topics().partition(id);
            if (registration == null) {
                continue;
            }
            Replica replica = replicas.get(partition);
            if (replica == null) {
                replica = new Replica();
                partition.countTrafficIn(replica.traffic);
            }
            long appendedBytes = replica.traffic.appendedBytes();
            long readBytes = replica.traffic.readBytes();
            replica.meter.update(
                    registration,
                    brokerId,
                    appendedBytes - replica.appendedBytes,
                    readBytes - replica.readBytes,
                    nowMs);
            replica.appendedBytes = appendedBytes;
            replica.readBytes = readBytes;
            current.put(partition, replica);
            reports.add(replica.meter.report(id, partition.log().sizeBytes()));
        }
        replicas = current;
        return new LoadSample(directories(image), ReplicaTable.EMPTY.with(reports));
    }

    private SortedMap<Uuid, DirectoryLoad> directories(ClusterImage image) {
        var online = new ArrayList<DirectoryLoads.Measured>();
        for (Path path : logs.paths()) {
            if (!logs.isOffline(path)) {
                online.add(
                        new DirectoryLoads.Measured(
                                logs.directoryId(path), path.toString(), logs.volume(path), 0));
            }
        }
        BrokerRegistration own = image.broker(brokerId);
        return DirectoryLoads.of(online, own != null && !own.directories().isEmpty());
    }

    void close() {
        partitions.all().forEach(partition -> partition.countTrafficIn(PartitionTraffic.UNCOUNTED));
        replicas = Map.of();
    }
}
