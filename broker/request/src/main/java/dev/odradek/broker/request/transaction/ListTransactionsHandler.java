package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.AllShardsHandler;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.PatternSearches;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsResponse.TransactionState;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Handles ListTransactions, which lists the transactional IDs that this node coordinates.
public final class ListTransactionsHandler
        extends AllShardsHandler<ListTransactionsRequest, ListTransactionsResponse> {
    private final PatternSearches patterns;

    public ListTransactionsHandler(CoordinatorRuntime<?> transactions, PatternSearches patterns) {
        super(Apis.LIST_TRANSACTIONS, transactions);
        this.patterns = patterns;
    }

    @Override
    protected void filter(
            ListTransactionsRequest request,
            List<ListTransactionsResponse> parts,
            Consumer<List<ListTransactionsResponse>> onFiltered) {
        String regex = request.transactionalIdPattern();
        if (regex == null || regex.isEmpty()) {
            onFiltered.accept(parts);
            return;
        }
        List<String> ids =
                parts.stream()
                        .flatMap(part -> part.transactionStates().stream())
                        .map(TransactionState::transactionalId)
                        .toList();
        patterns.search(regex, ids, result -> onFiltered.accept(matching(parts, result)));
    }

    private static List<ListTransactionsResponse> matching(
            List<ListTransactionsResponse> parts, PatternSearches.Result result) {
        return switch (result) {
            case PatternSearches.Found(Set<String> ids) -> {
                for (ListTransactionsResponse part : parts) {
                    part.transactionStates()
                            .removeIf(each -> !ids.contains(each.transactionalId()));
                }
                yield parts;
            }
            case PatternSearches.Rejected _ -> error(ErrorCode.INVALID_REGULAR_EXPRESSION);
            case PatternSearches.Aborted _ -> error(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        };
    }

    private static List<ListTransactionsResponse> error(ErrorCode error) {
        return List.of(new ListTransactionsResponse().errorCode(error.code()));
    }

    @Override
    protected short errorCode(ListTransactionsResponse part) {
        return part.errorCode();
    }

    @Override
    protected int entries(ListTransactionsResponse part) {
        return part.transactionStates().size();
    }

    @Override
    protected ListTransactionsResponse merge(List<ListTransactionsResponse> parts) {
        var response = new ListTransactionsResponse();
        for (ListTransactionsResponse part : parts) {
            response.transactionStates().addAll(part.transactionStates());
            response.unknownStateFilters(part.unknownStateFilters());
        }
        return response;
    }
}
