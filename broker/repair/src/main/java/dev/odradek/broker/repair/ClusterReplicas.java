package dev.odradek.broker.repair;

import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The other replicas according to this broker's metadata.
record ClusterReplicas(NodeContext node, ReplicationPart replication) implements OtherReplicas {
    private static final int TIMEOUT_MS = 10_000;

    @Override
    public List<Source> of(PartitionLog log) {
        var sources = new ArrayList<Source>();
        if (node.image().topics().partition(idOf(log)) instanceof PartitionRegistration partition) {
            var client = BrokerClient.pooled(node, ChannelNames.REPAIR, TIMEOUT_MS);
            partition.replicas().stream()
                    .filter(id -> id != node.nodeId())
                    .map(id -> new BrokerSource(client, id, partition.isr().contains(id), log))
                    .sorted(Comparator.comparing(source -> !source.isInSync()))
                    .forEach(sources::add);
        }
        if (log.config().tiering().enabled()
                && replication.partitions().get(log.topicPartition()) instanceof Partition local) {
            sources.add(new RemoteSource(local));
        }
        return sources;
    }

    @Override
    public List<PartitionRange> givenUp(PartitionLog log) {
        return node.live().current().get(OwnSettings.REPAIR_GIVE_UP).stream()
                .flatMap(text -> PartitionRange.parse(text).stream())
                .filter(range -> range.partition().equals(idOf(log)))
                .toList();
    }

    @Override
    public String commandToGiveUp(PartitionRange range) {

        return "kafka-configs.sh --bootstrap-server %s --alter --entity-type brokers --entity-default --add-config %s=%s"
                .formatted(node.addressForTools(), OwnSettings.REPAIR_GIVE_UP.name(), range);
    }

    static PartitionId idOf(PartitionLog log) {
        return new PartitionId(log.topicId(), log.topicPartition().partition());
    }

    @Override
    public boolean resign(PartitionLog log) {
        return replication.partitions().get(log.topicPartition()) instanceof Partition partition
                && replication.resignations().request(partition);
    }

    @Override
    public boolean startAt(PartitionLog log, long offset) {
        return replication.partitions().get(log.topicPartition()) instanceof Partition partition
                && partition.topicId().equals(log.topicId())
                && partition.deleteRecordsBefore(offset, _ -> {}) == ErrorCode.NONE;
    }
}
