package dev.odradek.broker.load;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.DiskVolume;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A DescribeLogDirs response, matched with the metadata.
///
/// @param logs the replicas that the metadata assigns to the broker, without future logs
record DescribedBroker(SortedMap<Uuid, DirectoryLoad> directories, List<PolledLog> logs) {

    record PolledLog(
            TopicPartition name,
            PartitionId partition,
            PartitionRegistration registration,
            long sizeBytes) {}

    static DescribedBroker of(
            ClusterImage image, BrokerRegistration broker, DescribeLogDirsResponse response) {
        List<DescribeLogDirsResult> online =
                response.results().stream()
                        .filter(each -> each.errorCode() == ErrorCode.NONE.code())
                        .sorted(Comparator.comparing(DescribeLogDirsResult::logDir))
                        .toList();
        List<List<PolledLog>> logs =
                online.stream().map(each -> logs(image, broker.id(), each)).toList();
        List<@Nullable Uuid> ids = directoryIds(broker, logs);
        var directories = new ArrayList<DirectoryLoads.Measured>();
        // A replica that is just moving between directories may be listed in both.
        var distinct = new LinkedHashMap<PartitionId, PolledLog>();
        for (int i = 0; i < online.size(); i++) {
            DescribeLogDirsResult directory = online.get(i);
            directories.add(
                    new DirectoryLoads.Measured(
                            ids.get(i),
                            directory.logDir(),
                            new DiskVolume(
                                    directory.totalBytes(),
                                    directory.usableBytes(),
                                    0,
                                    Disk.UNKNOWN_DEVICE),
                            logs.get(i).stream().mapToLong(log -> log.sizeBytes()).sum()));
            logs.get(i).forEach(log -> distinct.put(log.partition(), log));
        }
        return new DescribedBroker(
                DirectoryLoads.of(directories, !broker.directories().isEmpty()),
                List.copyOf(distinct.values()));
    }

    private static List<PolledLog> logs(
            ClusterImage image, int brokerId, DescribeLogDirsResult directory) {
        var logs = new ArrayList<PolledLog>();
        for (DescribeLogDirsTopic described : directory.topics()) {
            TopicImage topic = image.topics().topic(described.name());
            if (topic == null) {
                continue;
            }
            for (DescribeLogDirsPartition log : described.partitions()) {
                PartitionRegistration registration = topic.partition(log.partitionIndex());
                if (registration != null
                        && registration.replicas().contains(brokerId)
                        && !log.isFutureKey()) {
                    var id = new PartitionId(topic.id(), log.partitionIndex());
                    logs.add(
                            new PolledLog(
                                    new TopicPartition(topic.name(), log.partitionIndex()),
                                    id,
                                    registration,
                                    Math.max(0, log.partitionSize())));
                }
            }
        }
        return logs;
    }

    /// Returns the ID of each directory, because DescribeLogDirs has only paths. A directory has
    /// the ID to which the metadata assigns most of its replicas. Empty directories get the
    /// remaining IDs in order; a mix-up among them is harmless, because such a broker chooses the
    /// directories of its replicas itself.
    private static List<@Nullable Uuid> directoryIds(
            BrokerRegistration broker, List<List<PolledLog>> logsByDirectory) {
        var unused = new TreeSet<>(broker.directories());
        var ids = new ArrayList<@Nullable Uuid>();
        for (List<PolledLog> logs : logsByDirectory) {
            var votes = new TreeMap<Uuid, Integer>();
            for (PolledLog log : logs) {
                Uuid assigned = log.registration().directory(broker.id());
                if (assigned != null && unused.contains(assigned)) {
                    votes.merge(assigned, 1, Integer::sum);
                }
            }
            Uuid id = null;
            if (!votes.isEmpty()) {
                id = Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
                unused.remove(id);
            }
            ids.add(id);
        }
        ids.replaceAll(id -> id == null ? unused.pollFirst() : id);
        return ids;
    }
}
