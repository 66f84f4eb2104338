package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.invariant.Durability;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.DeleteRecordsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/// Deletes records with DeleteRecords. Only records that the plain consumer has read are deleted,
/// so the invariants of `History` still apply.
public final class RecordDeletions implements Workload {
    private static final long GAP_MS_MAX = 2_000;
    private static final int RECORDS_MAX = 10;
    private static final long SMALL_STEP_GAP_MS_MAX = 100;
    private static final int TIMEOUT_MS = 500;

    private final ClusterClient client;
    private final Topics topics;
    private final Durability durability;
    private final ToLongFunction<TopicPartition> offsets;
    private final SplittableRandom random;
    private final long gapMsMax;
    private final int extraRecordsMax;
    private boolean isStopped;

    /// @param offsets returns the offset up to which a partition may be deleted
    public RecordDeletions(
            SimCluster cluster, Topics topics, ToLongFunction<TopicPartition> offsets) {
        this(cluster, topics, offsets, GAP_MS_MAX, RECORDS_MAX);
    }

    private RecordDeletions(
            SimCluster cluster,
            Topics topics,
            ToLongFunction<TopicPartition> offsets,
            long gapMsMax,
            int extraRecordsMax) {
        this.client = cluster.newClient();
        this.topics = topics;
        this.durability = cluster.durability;
        this.offsets = offsets;
        this.gapMsMax = cluster.setup.scaledMs(gapMsMax);
        this.extraRecordsMax = extraRecordsMax;
        this.random = cluster.newRandom();
    }

    /// Deletes about the older half of the records.
    public static RecordDeletions ofReadRecords(SimCluster cluster, Topics topics) {
        return new RecordDeletions(
                cluster, topics, partition -> topics.history.readTo(partition) / 2);
    }

    /// Deletes one record at a time, so that brokers checkpoint many log start offsets.
    public static RecordDeletions inSmallSteps(SimCluster cluster, Topics topics) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        return new RecordDeletions(
                cluster,
                topics,
                partition ->
                        offsets.merge(
                                partition,
                                0L,
                                (last, _) -> Math.min(last + 1, topics.history.readTo(partition))),
                SMALL_STEP_GAP_MS_MAX,
                1);
    }

    /// Deletes nothing in a third of the runs, because a deletion can hide a skipped record.
    @Override
    public void begin() {
        if (random.nextInt(3) > 0) {
            scheduleNext();
        }
    }

    @Override
    public void end() {
        isStopped = true;
    }

    private void scheduleNext() {
        client.loop().schedule(random.nextLong(gapMsMax), this::deleteSome);
    }

    private void deleteSome() {
        if (isStopped) {
            return;
        }
        List<TopicPartition> partitions = topics.partitions();
        if (!partitions.isEmpty()) {
            TopicPartition partition = partitions.get(random.nextInt(partitions.size()));

            delete(
                    partition,
                    Math.min(
                            offsets.applyAsLong(partition) + random.nextInt(extraRecordsMax),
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
        Runnable onDeleted = durability.onDeleteRecords(partition, offset);
        client.send(
                leader.address(),
                Apis.DELETE_RECORDS,
                _ -> request(partition, offset),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<DeleteRecordsResponse> responded
                            && responded
                                            .response()
                                            .topics()
                                            .getFirst()
                                            .partitions()
                                            .getFirst()
                                            .errorCode()
                                    == ErrorCode.NONE.code()) {
                        onDeleted.run();
                    } else {
                        client.refresh();
                    }
                });
    }

    public static DeleteRecordsRequest request(TopicPartition partition, long offset) {
        var topic = new DeleteRecordsTopic().name(partition.topic());
        topic.partitions()
                .add(
                        new DeleteRecordsPartition()
                                .partitionIndex(partition.partition())
                                .offset(offset));
        return new DeleteRecordsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic));
    }
}
