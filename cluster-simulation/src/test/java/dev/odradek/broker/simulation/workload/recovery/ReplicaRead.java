package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.invariant.Durability;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.RecordSink;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.RecordCursor;
import java.util.Map;
import java.util.TreeMap;

/// Fetches all committed records of one replica of the recovered cluster, as a consumer does.
final class ReplicaRead implements RecordSink {
    private final ClusterNode node;
    private final Partition replica;
    private final Durability durability;
    private final PartitionReader reader;
    private final Map<Long, Long> values = new TreeMap<>();
    private final boolean hasHistory;
    private long position;

    ReplicaRead(ClusterNode node, Partition replica, ClusterClient client, Durability durability) {
        TopicPartition name = replica.topicPartition();
        this.node = node;
        this.replica = replica;
        this.durability = durability;
        this.reader = new PartitionReader(name, client, this, false, durability);
        this.hasHistory = ClusterPlan.TOPICS.contains(name.topic());
        long committed = durability.committed(replica.topicId(), name.partition());
        client.loop()
                .execute(() ->
                        reader.readReplica(
                                ClusterPlan.brokerAddress(node.id),
                                () -> replica.log().logStartOffset(),
                                committed));
    }

    @Override
    public void read(TopicPartition partition, RecordCursor record) {
        if (hasHistory) {
            values.put(record.offset(), record.buffer().getLong(record.valueAt()));
        }
    }

    @Override
    public void readTo(TopicPartition partition, long offset) {
        position = offset;
    }

    /// Whether everything is read, a late reassignment has removed the replica, or it awaits one.
    boolean isDone() {
        return reader.isDone()
                || !node.partitions().contains(replica)
                || durability.awaitsReplacement(replica.log());
    }

    void check(History history) {
        if (hasHistory && reader.isDone()) {
            history.checkReplica(replica.topicPartition(), node.toString(), values);
        }
    }

    @Override
    public String toString() {
        return "%s on %s at offset %d".formatted(replica.log(), node, position);
    }
}
