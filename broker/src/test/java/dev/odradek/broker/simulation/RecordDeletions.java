package dev.odradek.broker.simulation;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import java.util.List;
import java.util.SplittableRandom;

/// Moves log start offsets into the records that share groups have in flight, as retention does
/// when a group falls behind. Only records that the plain consumer has read are deleted, so the
/// invariants of [History] still apply.
final class RecordDeletions {
    private static final long GAP_MS_MAX = 2_000;
    private static final int RECORDS_MAX = 10;
    private static final int TIMEOUT_MS = 500;

    private final ClusterClient client;
    private final Topics topics;
    private final Durability durability;
    private final List<ShareGroupHistory> groups;
    private final SplittableRandom random;
    private boolean isStopped;

    /// @param groups a live view of the share groups, which is not empty once the workload has
    ///   started
    RecordDeletions(
            ClusterClient client,
            Topics topics,
            Durability durability,
            List<ShareGroupHistory> groups,
            SplittableRandom random) {
        this.client = client;
        this.topics = topics;
        this.durability = durability;
        this.groups = groups;
        this.random = random;
    }

    /// Deletes nothing in a third of the runs, because a deletion can hide a skipped record.
    void begin() {
        if (random.nextInt(3) > 0) {
            scheduleNext();
        }
    }

    void end() {
        isStopped = true;
    }

    private void scheduleNext() {
        client.loop().schedule(random.nextLong(GAP_MS_MAX), this::deleteSome);
    }

    private void deleteSome() {
        if (isStopped) {
            return;
        }
        List<TopicPartition> partitions = topics.partitions();
        if (!partitions.isEmpty()) {
            TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
            long firstOpen =
                    groups.get(random.nextInt(groups.size())).of(partition).firstUnsettled();
            delete(
                    partition,
                    Math.min(
                            firstOpen + random.nextInt(RECORDS_MAX),
                            topics.history.readTo(partition)));
        }
        scheduleNext();
    }

    private void delete(TopicPartition partition, long offset) {
        ClusterClient.Leader leader = client.leader(partition);
        if (leader == null) {
            client.refresh();
            return;
        }
        topics.discardBefore(partition, offset);
        durability.onDeleteRecords(partition, offset);
        client.send(
                leader.address(),
                Apis.DELETE_RECORDS,
                _ -> request(partition, offset),
                _ -> client.refresh());
    }

    static DeleteRecordsRequest request(TopicPartition partition, long offset) {
        var topic = new DeleteRecordsTopic().name(partition.topic());
        topic.partitions()
                .add(
                        new DeleteRecordsPartition()
                                .partitionIndex(partition.partition())
                                .offset(offset));
        return new DeleteRecordsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic));
    }
}
