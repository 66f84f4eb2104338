package dev.odradek.broker.request.produce;

import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.coordinator.AddPartitionsToTxnSender;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.format.RecordValidator;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.wire.message.Apis;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The Produce handler, and the verification of transactional writes that it shares with
/// TxnOffsetCommit.
public final class ProduceHandlers implements NodePart {
    private static final int VERIFICATION_VERSION = 5;

    private final TransactionVerifier verifier;
    private final NewProducerThrottle produce;

    /// @param validator null on a broker without a schema registry
    public ProduceHandlers(
            NodeContext node,
            ReplicationPart replication,
            PartitionIoPart io,
            CoordinatorsPart coordinators,
            @Nullable RecordValidator validator) {
        CoordinatorRuntime<?> transactions = coordinators.transactions();
        var sender =
                new AddPartitionsToTxnSender(
                        node.nodeId(),
                        node.interBrokerListener(),
                        node::image,
                        transactions::partitionFor,
                        node.peers(),
                        node.config().get(NodeSettings.REQUEST_TIMEOUT_MS),
                        (request, onResponse) ->
                                transactions.submitLocal(
                                        Apis.ADD_PARTITIONS_TO_TXN,
                                        VERIFICATION_VERSION,
                                        request,
                                        onResponse));
        var leaders = new CurrentLeaders(node.metadata().cluster(), replication.lookup());
        this.verifier =
                new TransactionVerifier(
                        sender, coordinators.transactionGate(), node.clock(), node.live()::current);
        var handler =
                new ProduceHandler(
                        replication.lookup(), io.appender(), leaders, verifier, validator);
        this.produce =
                new NewProducerThrottle(
                        handler, replication.lookup(), replication.logs().producerBudget());
    }

    public TransactionVerifier verifier() {
        return verifier;
    }

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        return List.of(produce);
    }
}
