package dev.odradek.broker.request.transaction;

import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.coordinator.CoordinatorHandler;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.coordinator.cluster.ImageTopics;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.request.produce.TransactionVerifier;
import dev.odradek.wire.message.Apis;
import java.util.List;

/// The handlers of idempotent and transactional producers, and of transaction markers.
public record TransactionHandlers(
        NodeContext node,
        ReplicationPart replication,
        CoordinatorsPart coordinators,
        TransactionVerifier verifier)
        implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        CoordinatorRuntime<?> transactions = coordinators.transactions();
        var topics = new ImageTopics(node.metadata().cluster());
        int timeoutMs = node.config().get(NodeSettings.REQUEST_TIMEOUT_MS);
        return List.of(
                new InitProducerIdHandler(coordinators.producerIds(), transactions),
                new AddPartitionsToTxnHandler(transactions, topics),
                new AddOffsetsToTxnHandler(transactions, topics, coordinators.topicCreation()),
                new TxnOffsetCommitHandler(
                        coordinators.groups(), topics, replication.lookup(), verifier),
                new CoordinatorHandler<>(Apis.END_TXN, transactions),
                new WriteTxnMarkersHandler(coordinators.markers(), timeoutMs),
                new DescribeTransactionsHandler(transactions),
                new ListTransactionsHandler(transactions, coordinators.patterns()));
    }
}
