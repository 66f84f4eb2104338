package dev.odradek.broker.request.cluster;

import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.coordinator.cluster.TopicCreation;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.IsolationPart;
import java.util.List;

/// The broker's handlers that describe topics.
public record TopicHandlers(NodeContext node, TopicCreation creation, IsolationPart isolation)
        implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        MetadataCache cluster = node.metadata().cluster();
        int maxPartitions = node.config().get(NetworkSettings.MAX_REQUEST_PARTITION_SIZE_LIMIT);
        return List.of(
                new MetadataHandler(
                        cluster, node.clusterId(), creation, isolation::withholdsMetadata),
                new DescribeTopicPartitionsHandler(cluster, creation, maxPartitions));
    }
}
