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
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles TxnOffsetCommit, which commits offsets in a transaction after verifying it with the
/// transaction coordinator. Source: Kafka 4.4.0 KafkaApis; KIP-447, KIP-890, KIP-1319.
public final class TxnOffsetCommitHandler
        implements RequestHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> {
    /// The first version that may receive COORDINATOR_LOAD_IN_PROGRESS. Older producers treat that
    /// error as fatal (KAFKA-7296).
    private static final int LOADING_KNOWN_SINCE = 2;

    private static final int TOPIC_IDS_SINCE = 6;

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
        List<TxnOffsetCommitResponseTopic> entries = resolve(context, request);
        if (request.topics().isEmpty()) {
            reply.send(merge(entries, context.apiVersion()));
            return;
        }
        commit(
                context,
                request,
                response -> {
                    entries.addAll(response.topics());
                    reply.send(merge(entries, context.apiVersion()));
                });
    }

    /// Adds the names of topics that are identified by ID, and removes the partitions that do not
    /// exist from the request.
    ///
    /// @return the error entries for the removed partitions
    private List<TxnOffsetCommitResponseTopic> resolve(
            RequestContext context, TxnOffsetCommitRequest request) {
        var missing = new ArrayList<TxnOffsetCommitResponseTopic>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            String name = nameOf(context, topic);
            ErrorCode error =
                    name == null
                            ? ErrorCode.UNKNOWN_TOPIC_ID
                            : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            topic.name(name == null ? "" : name);
            var errors =
                    new TxnOffsetCommitResponseTopic().name(topic.name()).topicId(topic.topicId());
            topic.partitions()
                    .removeIf(partition -> {
                        int index = partition.partitionIndex();
                        if (name != null && topics.hasPartition(name, index)) {
                            return false;
                        }
                        errors.partitions()
                                .add(
                                        new TxnOffsetCommitResponsePartition()
                                                .partitionIndex(index)
                                                .errorCode(error.code()));
                        return true;
                    });
            if (!errors.partitions().isEmpty()) {
                missing.add(errors);
            }
        }
        request.topics().removeIf(topic -> topic.partitions().isEmpty());
        return missing;
    }

    /// Returns null for an unknown topic ID.
    private @Nullable String nameOf(RequestContext context, TxnOffsetCommitRequestTopic topic) {
        if (context.apiVersion() < TOPIC_IDS_SINCE) {
            return topic.name();
        }
        return context.mayResolve(topic.topicId()) ? topics.nameOf(topic.topicId()) : null;
    }

    /// Builds a response in which each topic appears once, with all of its partitions.
    private static TxnOffsetCommitResponse merge(
            List<TxnOffsetCommitResponseTopic> entries, short version) {
        Map<Object, TxnOffsetCommitResponseTopic> merged = new LinkedHashMap<>();
        for (TxnOffsetCommitResponseTopic topic : entries) {
            topic.partitions().forEach(each -> forVersion(each, version));
            merged.merge(
                    version < TOPIC_IDS_SINCE ? topic.name() : topic.topicId(),
                    topic,
                    (a, b) -> {
                        a.partitions().addAll(b.partitions());
                        return a;
                    });
        }
        return new TxnOffsetCommitResponse().topics(new ArrayList<>(merged.values()));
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
                context.connection(),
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
