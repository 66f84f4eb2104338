package dev.odradek.broker.request.produce;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.TransactionSupport;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.producer.ProducerStateError;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.record.BatchValidator;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/// Verifies the transactional batches of a Produce request before they are appended.
///
/// Source: Kafka 4.3.1 ReplicaManager.handleProduceAppend.
final class TransactionalProduce {
    private static final VerificationStart NOT_NEEDED = new VerificationStart.NotNeeded();

    /// The result for a partition that moved to this broker after the verification began.
    private static final VerificationStart NOT_HERE =
            new VerificationStart.Rejected(
                    new ProducerStateError(
                            ErrorCode.NOT_LEADER_OR_FOLLOWER,
                            "this broker was not the leader of the partition"));

    private static final VerificationStart MIXED =
            new VerificationStart.Rejected(
                    new ProducerStateError(
                            ErrorCode.INVALID_PRODUCER_ID_MAPPING,
                            "the request has transactional records of several producers"));

    private static final VerificationStart FAILED =
            new VerificationStart.Rejected(
                    new ProducerStateError(
                            ErrorCode.NOT_ENOUGH_REPLICAS,
                            "the transaction could not be verified"));

    private static final BugLog bugs =
            new BugLog(LoggerFactory.getLogger(TransactionalProduce.class));

    private final PartitionLookup lookup;
    private final TransactionVerifier verifier;

    TransactionalProduce(PartitionLookup lookup, TransactionVerifier verifier) {
        this.lookup = lookup;
        this.verifier = verifier;
    }

    /// Verifies a request that has transactional batches. Called on the connection's event loop.
    ///
    /// @param append called on that loop with each partition's verification guard or the error that
    ///   prevents the append; must not throw
    void verify(
            RequestContext context,
            ProduceRequest request,
            Consumer<Function<Partition, VerificationStart>> append) {
        try {
            begin(context, request, append);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("verifying a transaction", bug);
            append.accept(_ -> FAILED);
        }
    }

    private void begin(
            RequestContext context,
            ProduceRequest request,
            Consumer<Function<Partition, VerificationStart>> onVerified) {
        var firstSequences = new LinkedHashMap<Partition, Integer>();
        List<Partition> others = new ArrayList<>();
        RecordBatchView first = null;
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                if (!(ProduceHandler.find(lookup, context, topic, data.index())
                        instanceof PartitionLookup.Found(Partition partition))) {
                    continue;
                }
                ByteBuf records = ProduceHandler.buffer(data.records());
                if (records == null
                        || !BatchValidator.hasTransactionalFlag(records)
                        || InternalTopics.isInternal(partition.topicPartition().topic())) {
                    others.add(partition);
                    continue;
                }
                var batch = new RecordBatchView().wrap(records, records.readerIndex());
                if (!batch.hasProducerId()) {
                    others.add(partition);
                    continue;
                }
                if (first == null) {
                    first = batch;
                } else if (first.producerId() != batch.producerId()
                        || first.producerEpoch() != batch.producerEpoch()) {
                    onVerified.accept(_ -> MIXED);
                    return;
                }
                firstSequences.put(partition, batch.baseSequence());
            }
        }
        String transactionalId = request.transactionalId();
        if (first == null || transactionalId == null) {
            onVerified.accept(_ -> NOT_NEEDED);
            return;
        }
        var transaction =
                new ClientTransaction(
                        transactionalId,
                        first.producerId(),
                        first.producerEpoch(),
                        TransactionSupport.ofProduce(context.apiVersion()));
        verifier.verify(
                transaction,
                firstSequences,
                context.connection(),
                starts -> {
                    starts.replaceAll((_, start) -> toProducer(start, transaction));
                    others.forEach(partition -> starts.put(partition, NOT_NEEDED));
                    onVerified.accept(partition -> starts.getOrDefault(partition, NOT_HERE));
                });
    }

    /// Translates coordinator errors, which producers do not expect in a Produce response. Source:
    /// Kafka 4.3.1 ReplicaManager.handleProduceAppend.
    private static VerificationStart toProducer(
            VerificationStart start, ClientTransaction transaction) {
        if (!(start instanceof VerificationStart.Rejected(ProducerStateError rejection))) {
            return start;
        }
        return switch (rejection.error()) {
            case NETWORK_EXCEPTION,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR ->
                    asRetriable(rejection);
            case CONCURRENT_TRANSACTIONS ->
                    transaction.brokerAddsPartitions() ? start : asRetriable(rejection);
            default -> start;
        };
    }

    /// Returns NOT_ENOUGH_REPLICAS, after which every producer retries the batch without first
    /// looking for another leader.
    private static VerificationStart asRetriable(ProducerStateError rejection) {
        return new VerificationStart.Rejected(
                new ProducerStateError(ErrorCode.NOT_ENOUGH_REPLICAS, rejection.detail()));
    }
}
