package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.before;
import static dev.odradek.broker.security.acl.Rule.cluster;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.filterResponse;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.since;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.IDEMPOTENT_WRITE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.TWO_PHASE_COMMIT;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;
import static dev.odradek.metadata.ResourceType.TRANSACTIONAL_ID;
import static dev.odradek.wire.AddPartitionsToTxnMessages.FROM_BROKERS_SINCE;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.AddPartitionsToTxnMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListTransactionsResponse;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.HashSet;
import java.util.Set;

/// Rules for idempotent producers and transactions.
final class TransactionRules {
    private static final int TXN_OFFSET_COMMIT_IDS_SINCE = 6;

    private TransactionRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.INIT_PRODUCER_ID,
                when(
                        "transactional producer",
                        request(WRITE, TRANSACTIONAL_ID, InitProducerIdRequest::transactionalId)),
                when(
                        "producer with two-phase commit",
                        request(
                                TWO_PHASE_COMMIT,
                                TRANSACTIONAL_ID,
                                q -> q.enable2Pc() ? q.transactionalId() : null)),
                when(
                        "idempotent producer; any one topic suffices",
                        orOnCluster(
                                IDEMPOTENT_WRITE,
                                Rule.of(
                                        WRITE,
                                        TOPIC,
                                        Effect.REQUEST,
                                        TransactionRules::idempotentProducer))));
        table.broker(
                Apis.ADD_PARTITIONS_TO_TXN,
                before(
                        FROM_BROKERS_SINCE,
                        request(
                                WRITE,
                                TRANSACTIONAL_ID,
                                AddPartitionsToTxnRequest::v3AndBelowTransactionalId)),
                before(
                        FROM_BROKERS_SINCE,
                        Rule.of(WRITE, TOPIC, Effect.EACH, TransactionRules::addPartitions)),
                when("used only by brokers", since(FROM_BROKERS_SINCE, cluster(CLUSTER_ACTION))));
        table.broker(
                Apis.ADD_OFFSETS_TO_TXN,
                request(WRITE, TRANSACTIONAL_ID, AddOffsetsToTxnRequest::transactionalId),
                request(READ, GROUP, AddOffsetsToTxnRequest::groupId));
        table.broker(
                Apis.TXN_OFFSET_COMMIT,
                request(WRITE, TRANSACTIONAL_ID, TxnOffsetCommitRequest::transactionalId),
                request(READ, GROUP, TxnOffsetCommitRequest::groupId),
                eachWithin(
                        READ,
                        TOPIC,
                        TxnOffsetCommitRequest::topics,
                        (checked, topic) ->
                                checked.topicName(
                                        TXN_OFFSET_COMMIT_IDS_SINCE, topic.topicId(), topic.name()),
                        TxnOffsetCommitResponse::topics));
        table.broker(
                Apis.END_TXN, request(WRITE, TRANSACTIONAL_ID, EndTxnRequest::transactionalId));
        table.broker(Apis.WRITE_TXN_MARKERS, orOnCluster(ALTER, cluster(CLUSTER_ACTION)));
        table.broker(
                Apis.DESCRIBE_TRANSACTIONS,
                each(
                        DESCRIBE,
                        TRANSACTIONAL_ID,
                        DescribeTransactionsRequest::transactionalIds,
                        id -> id,
                        DescribeTransactionsResponse::transactionStates),
                Rule.of(DESCRIBE, TOPIC, Effect.FILTER, TransactionRules::describedTopics));
        table.broker(
                Apis.LIST_TRANSACTIONS,
                filterResponse(
                        DESCRIBE,
                        TRANSACTIONAL_ID,
                        ListTransactionsResponse::transactionStates,
                        state -> state.transactionalId()));
    }

    /// Permission to write to any topic implies permission to write idempotently (KIP-679).
    private static void idempotentProducer(
            CheckedRequest<InitProducerIdRequest, InitProducerIdResponse> request) {
        if (request.message().transactionalId() == null && !request.isAllowedOnAny(WRITE, TOPIC)) {
            request.reject(CLUSTER.authorizationError());
        }
    }

    /// Partitions are added atomically: if one topic is denied, no partition is added.
    private static void addPartitions(
            CheckedRequest<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> request) {
        Set<String> denied = new HashSet<>();
        for (AddPartitionsToTxnTopic topic : request.message().v3AndBelowTopics()) {
            if (InternalTopics.isInternal(topic.name())
                    || !request.isAllowed(WRITE, TOPIC, topic.name())) {
                denied.add(topic.name());
            }
        }
        if (denied.isEmpty()) {
            return;
        }
        var topics = request.cluster().image().topics();
        request.respondWith(
                AddPartitionsToTxnMessages.response(
                        request.message(),
                        request.version(),
                        partition -> {
                            if (denied.contains(partition.topic())) {
                                return TOPIC.authorizationError();
                            }
                            return topics.partition(partition.topic(), partition.partition())
                                            == null
                                    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                                    : ErrorCode.OPERATION_NOT_ATTEMPTED;
                        }));
    }

    private static void describedTopics(
            CheckedRequest<DescribeTransactionsRequest, DescribeTransactionsResponse> request) {
        request.onResponse(response ->
                response.transactionStates()
                        .forEach(state ->
                                state.topics()
                                        .removeIf(topic ->
                                                !request.isAllowed(
                                                        DESCRIBE,
                                                        TOPIC,
                                                        topic.topic(),
                                                        Purpose.FILTER))));
    }
}
