package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.List;

/// Handles ListTransactions, which lists the transactional IDs that this node coordinates.
public final class ListTransactionsHandler
        implements RequestHandler<ListTransactionsRequest, ListTransactionsResponse> {
    private final CoordinatorRuntime<?> transactions;

    public ListTransactionsHandler(CoordinatorRuntime<?> transactions) {
        this.transactions = transactions;
    }

    @Override
    public Api<ListTransactionsRequest, ListTransactionsResponse> api() {
        return Apis.LIST_TRANSACTIONS;
    }

    @Override
    public void handle(
            RequestContext context,
            ListTransactionsRequest request,
            Responder<ListTransactionsResponse> reply) {
        reply.collect(transactions.partitions(), _ -> list(context, request, reply));
    }

    private void list(
            RequestContext context,
            ListTransactionsRequest request,
            Responder<ListTransactionsResponse> reply) {
        transactions.submitToAll(
                api(),
                context,
                request,
                listed ->
                        reply.build(
                                listed.stream()
                                        .mapToLong(part -> part.transactionStates().size())
                                        .sum(),
                                () -> reply.send(merge(listed))));
    }

    /// Merges the responses of the coordinator shards, one per partition of the transaction state
    /// topic. If any shard is loading, the whole request fails. A shard that has just moved to
    /// another broker is skipped, because that broker lists its transactional IDs.
    private static ListTransactionsResponse merge(List<ListTransactionsResponse> listed) {
        var response = new ListTransactionsResponse();
        for (ListTransactionsResponse part : listed) {
            if (part.errorCode() == ErrorCode.NONE.code()) {
                response.transactionStates().addAll(part.transactionStates());
                response.unknownStateFilters(part.unknownStateFilters());
            } else if (part.errorCode() != ErrorCode.NOT_COORDINATOR.code()) {
                return part;
            }
        }
        return response;
    }
}
