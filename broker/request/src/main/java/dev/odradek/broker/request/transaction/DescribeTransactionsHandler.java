package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import java.util.List;

/// Handles DescribeTransactions, which describes transactions by transactional ID.
public final class DescribeTransactionsHandler
        implements RequestHandler<DescribeTransactionsRequest, DescribeTransactionsResponse> {
    private final CoordinatorRuntime<?> transactions;

    public DescribeTransactionsHandler(CoordinatorRuntime<?> transactions) {
        this.transactions = transactions;
    }

    @Override
    public Api<DescribeTransactionsRequest, DescribeTransactionsResponse> api() {
        return Apis.DESCRIBE_TRANSACTIONS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeTransactionsRequest request,
            Responder<DescribeTransactionsResponse> reply) {
        reply.collect(
                request.transactionalIds(),
                ids -> describe(context, request.transactionalIds(ids), reply));
    }

    private void describe(
            RequestContext context,
            DescribeTransactionsRequest request,
            Responder<DescribeTransactionsResponse> reply) {
        var parts =
                request.transactionalIds().stream()
                        .map(id ->
                                new DescribeTransactionsRequest()
                                        .transactionalIds(List.of(id))
                                        .unknownTaggedFields(request.unknownTaggedFields()))
                        .toList();
        transactions.submitEach(
                api(),
                context,
                parts,
                described -> {
                    var response = new DescribeTransactionsResponse();
                    described.forEach(
                            part -> response.transactionStates().addAll(part.transactionStates()));
                    reply.send(response);
                });
    }
}
