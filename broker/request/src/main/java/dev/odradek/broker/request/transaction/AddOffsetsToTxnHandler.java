package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.CoordinatorDirectory;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddOffsetsToTxnResponse;
import dev.odradek.wire.message.Apis;

/// Handles AddOffsetsToTxn, which adds a group's partition of the offsets topic to a transaction.
/// The offsets topic must exist first. Otherwise the transaction coordinator would treat the
/// partition as deleted when the transaction ends, and the offsets would never be committed.
public final class AddOffsetsToTxnHandler
        implements RequestHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> {
    private final CoordinatorRuntime<?> transactions;
    private final ClusterTopics topics;
    private final CoordinatorDirectory directory;

    public AddOffsetsToTxnHandler(
            CoordinatorRuntime<?> transactions,
            ClusterTopics topics,
            CoordinatorDirectory directory) {
        this.transactions = transactions;
        this.topics = topics;
        this.directory = directory;
    }

    @Override
    public Api<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> api() {
        return Apis.ADD_OFFSETS_TO_TXN;
    }

    @Override
    public void handle(
            RequestContext context,
            AddOffsetsToTxnRequest request,
            Responder<AddOffsetsToTxnResponse> reply) {
        if (topics.hasPartition(CoordinatorType.GROUP.topic(), 0)) {
            transactions.submit(api(), context, request, reply::send);
        } else {
            directory.createTopic(CoordinatorType.GROUP);
            reply.send(
                    new AddOffsetsToTxnResponse()
                            .errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()));
        }
    }
}
