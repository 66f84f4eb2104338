package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.TransactionSupport;
import dev.odradek.broker.coordinator.TransactionalWrite;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.produce.TransactionVerifier;
import dev.odradek.groups.shard.AppendErrors;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import dev.odradek.wire.message.TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition;
import dev.odradek.wire.message.TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic;
import dev.odradek.wire.record.BatchLayout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Handles TxnOffsetCommit, which commits offsets in a transaction after verifying it with the
/// transaction coordinator. Source: Kafka 4.3.1 KafkaApis; KIP-447, KIP-890.
public final class TxnOffsetCommitHandler
        implements RequestHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> {
    /// The first version that may receive COORDINATOR_LOAD_IN_PROGRESS. Older producers treat that
    /// error as fatal (KAFKA-7296).
    private static final int LOADING_KNOWN_SINCE = 2;

    private final CoordinatorRuntime<?> groups;
    private final ClusterTopics topics;
    private final PartitionLookup lookup;
    private final TransactionVerifier verifier;

    public TxnOffsetCommitHandler(
            CoordinatorRuntime<?> groups,
            ClusterTopics topics,
            PartitionLookup lookup,
            TransactionVerifier verifier) {
        this.groups = groups;
        this.topics = topics;
        this.lookup = lookup;
        this.verifier = verifier;
    }

    @Override
    public Api<TxnOffsetCommitRequest, TxnOffsetCommitResponse> api() {
        return Apis.TXN_OFFSET_COMMIT;
    }

    @Override
    public void handle(
            RequestContext context,
            TxnOffsetCommitRequest request,
            Responder<TxnOffsetCommitResponse> reply) {
        Map<String, TxnOffsetCommitResponseTopic> topicResponses = removeUnknownPartitions(request);
        if (request.topics().isEmpty()) {
            reply.send(
                    new TxnOffsetCommitResponse().topics(new ArrayList<>(topicResponses.values())));
            return;
        }
        commit(
                context,
                request,
                response -> {
                    for (TxnOffsetCommitResponseTopic topic : response.topics()) {
                        topic.partitions().forEach(each -> forVersion(each, context.apiVersion()));
                        topicResponses.merge(
                                topic.name(),
                                topic,
                                (a, b) -> {
                                    a.partitions().addAll(b.partitions());
                                    return a;
                                });
                    }
                    reply.send(response.topics(new ArrayList<>(topicResponses.values())));
                });
    }

    /// Removes the partitions that do not exist from the request, and returns them as error entries
    /// for the response.
    private Map<String, TxnOffsetCommitResponseTopic> removeUnknownPartitions(
            TxnOffsetCommitRequest request) {
        var unknown = new LinkedHashMap<String, TxnOffsetCommitResponseTopic>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            topic.partitions()
                    .removeIf(partition -> {
                        int index = partition.partitionIndex();
                        if (topics.hasPartition(topic.name(), index)) {
                            return false;
                        }
                        unknown.computeIfAbsent(
                                        topic.name(),
                                        name -> new TxnOffsetCommitResponseTopic().name(name))
                                .partitions()
                                .add(
                                        new TxnOffsetCommitResponsePartition()
                                                .partitionIndex(index)
                                                .errorCode(
                                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                                                                .code()));
                        return true;
                    });
        }
        request.topics().removeIf(topic -> topic.partitions().isEmpty());
        return unknown;
    }

    private void commit(
            RequestContext context,
            TxnOffsetCommitRequest request,
            Consumer<TxnOffsetCommitResponse> onResponse) {
        Consumer<ErrorCode> reject =
                error -> onResponse.accept(api().errorReply(request, context.apiVersion(), error));
        String groupId = request.groupId();
        if (groupId.isEmpty()) {
            reject.accept(ErrorCode.INVALID_GROUP_ID);
            return;
        }
        int index = groups.partitionFor(groupId);
        if (!(lookup.find(Uuid.ZERO, InternalTopics.GROUP_OFFSETS, index, false)
                instanceof PartitionLookup.Found(Partition partition))) {
            reject.accept(ErrorCode.NOT_COORDINATOR);
            return;
        }
        long producerId = request.producerId();
        short epoch = request.producerEpoch();
        var support = TransactionSupport.ofTxnOffsetCommit(context.apiVersion());
        verifier.verify(
                new ClientTransaction(request.transactionalId(), producerId, epoch, support),
                Map.of(partition, BatchLayout.NO_SEQUENCE),
                context.loop(),
                starts -> {
                    for (VerificationStart start : starts.values()) {
                        if (start instanceof VerificationStart.Rejected(var rejection)) {
                            reject.accept(AppendErrors.toClient(rejection.error()));
                        } else {
                            groups.submitInTransaction(
                                    api(),
                                    context,
                                    request,
                                    new TransactionalWrite(producerId, epoch, start.guard()),
                                    onResponse);
                        }
                    }
                });
    }

    private static void forVersion(TxnOffsetCommitResponsePartition partition, short version) {
        if (version < LOADING_KNOWN_SINCE
                && partition.errorCode() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()) {
            partition.errorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        }
    }
}
