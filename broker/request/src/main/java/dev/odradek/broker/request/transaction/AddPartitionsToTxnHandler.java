package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.AddPartitionsToTxnMessages;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;

/// Handles AddPartitionsToTxn, sent by a client for its own transaction or by a broker for many
/// transactions. The partitions of a transaction are added all together or not at all.
public final class AddPartitionsToTxnHandler
        implements RequestHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> {
    private final CoordinatorRuntime<?> transactions;
    private final ClusterTopics topics;

    public AddPartitionsToTxnHandler(CoordinatorRuntime<?> transactions, ClusterTopics topics) {
        this.transactions = transactions;
        this.topics = topics;
    }

    @Override
    public Api<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> api() {
        return Apis.ADD_PARTITIONS_TO_TXN;
    }

    @Override
    public void handle(
            RequestContext context,
            AddPartitionsToTxnRequest request,
            Responder<AddPartitionsToTxnResponse> reply) {
        if (context.apiVersion() < AddPartitionsToTxnMessages.FROM_BROKERS_SINCE) {
            if (allExist(AddPartitionsToTxnMessages.partitions(request.v3AndBelowTopics()))) {
                transactions.submit(api(), context, request, reply::send);
            } else {
                reply.send(unknown(context, request));
            }
            return;
        }
        var response = new AddPartitionsToTxnResponse();
        List<AddPartitionsToTxnRequest> known = new ArrayList<>();
        for (AddPartitionsToTxnTransaction each : request.transactions()) {
            var part = new AddPartitionsToTxnRequest().transactions(List.of(each));
            if (allExist(AddPartitionsToTxnMessages.partitions(each.topics()))) {
                known.add(part);
            } else {
                response.resultsByTransaction()
                        .addAll(unknown(context, part).resultsByTransaction());
            }
        }
        transactions.submitEach(
                api(),
                context,
                known,
                parts -> {
                    parts.forEach(part ->
                            response.resultsByTransaction().addAll(part.resultsByTransaction()));
                    reply.send(response);
                });
    }

    private boolean allExist(List<TopicPartition> partitions) {
        return partitions.stream().allMatch(this::exists);
    }

    private boolean exists(TopicPartition partition) {
        return topics.hasPartition(partition.topic(), partition.partition());
    }

    private AddPartitionsToTxnResponse unknown(
            RequestContext context, AddPartitionsToTxnRequest request) {
        return AddPartitionsToTxnMessages.response(
                request,
                context.apiVersion(),
                partition ->
                        exists(partition)
                                ? ErrorCode.OPERATION_NOT_ATTEMPTED
                                : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
}
