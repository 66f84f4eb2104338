package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.groups.transaction.TransactionMarkers;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the [HangingRules] once to some open transactions: queries their coordinators, fences
/// the producers of the forgotten ones, searches all partitions for their markers, and aborts those
/// that have none.
@OwnedBy("the queue of its inquiry")
final class Resolution {
    private static final Logger log = LoggerFactory.getLogger(HangingTransactionMonitor.class);

    /// @param timeoutMsMax `transaction.max.timeout.ms`
    /// @param mayBeHidden whether an authorizer may hide transactional IDs from this broker
    /// @param expiredMs partitions forget a producer that last wrote before this wall-clock time
    record Limits(long timeoutMsMax, boolean mayBeHidden, long expiredMs) {}

    /// @param unresolved the transactions that need an operator, each with the reason
    /// @param isComplete false if nothing is known about the others
    record Result(Map<OpenTransaction, String> unresolved, boolean isComplete) {}

    private final ClusterInquiry inquiry;
    private final MarkerSender markers;
    private final Limits limits;
    private final List<OpenTransaction> transactions;
    private final Map<OpenTransaction, CoordinatorView> forgotten = new LinkedHashMap<>();
    private final Map<OpenTransaction, String> unresolved = new LinkedHashMap<>();

    Resolution(
            ClusterInquiry inquiry,
            MarkerSender markers,
            Limits limits,
            List<OpenTransaction> transactions) {
        this.inquiry = inquiry;
        this.markers = markers;
        this.limits = limits;
        this.transactions = transactions;
    }

    /// @return fails only for a bug
    CompletableFuture<Result> run() {
        return inquiry.coordinatorsOf(producersOf(transactions))
                .thenAccept(views ->
                        transactions.stream()
                                .filter(OpenTransaction::isStillOpen)
                                .forEach(each ->
                                        judge(each, views.get(each.producer().producerId()))))
                // The first search spares producers a needless fence. Only the second is final.
                .thenCompose(_ -> searchMarkers())
                .thenCompose(_ -> dropChanged())
                .thenCompose(_ ->
                        ClusterInquiry.inTurn(
                                oneOfEachProducer().iterator(),
                                each ->
                                        inquiry.fence(
                                                each.getValue(), each.getKey().producer().epoch())))
                .thenCompose(_ -> searchMarkers())
                .thenAccept(states ->
                        oneOfEachProducer()
                                .forEach(each -> abort(each.getKey().producer(), states)))
                .thenApply(_ -> new Result(unresolved, true))
                .exceptionally(this::onFailure);
    }

    private void judge(OpenTransaction open, @Nullable CoordinatorView view) {
        if (view == null) {
            if (!limits.mayBeHidden() || isLate(open)) {
                unresolved.put(open, "no coordinator lists its producer");
            }
            return;
        }
        switch (HangingRules.decide(
                open.partition().topicPartition(), open.producer().epoch(), open.openMs(), view)) {
            case KNOWN -> {}
            case PENDING -> {
                if (isLate(open)) {
                    unresolved.put(open, "its coordinator does not know it");
                }
            }
            case UNKNOWN_OUTCOME -> unresolved.put(open, "its coordinator may have ended it");
            case FORGOTTEN -> forgotten.put(open, view);
        }
    }

    /// A search takes a while, and a fence would abort a transaction that has begun meanwhile.
    private CompletableFuture<Void> dropChanged() {
        return forgotten.isEmpty()
                ? CompletableFuture.allOf()
                : inquiry.coordinatorsOf(producersOf(forgotten.keySet()))
                        .thenAccept(views ->
                                forgotten
                                        .values()
                                        .removeIf(view ->
                                                !view.equals(views.get(view.producerId()))));
    }

    private boolean isLate(OpenTransaction open) {
        return open.openMs() > limits.timeoutMsMax();
    }

    /// Keeps in `forgotten` only the transactions that cannot have a marker anywhere.
    private CompletableFuture<Map<Long, Map<TopicPartition, ActiveProducer>>> searchMarkers() {
        if (forgotten.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return inquiry.statesOf(producersOf(forgotten.keySet()))
                .thenApply(states -> {
                    forgotten.forEach((open, view) -> {
                        var own = Objects.requireNonNull(states.get(view.producerId())).values();
                        if (open.producer().lastTimestampMs() <= limits.expiredMs()
                                || HangingRules.mayHaveEnded(
                                        open.producer().epoch(), view.bumpsEpochs(), own)) {
                            unresolved.put(
                                    open,
                                    "its coordinator has forgotten it, and it may have ended in another partition");
                        }
                    });
                    forgotten.keySet().removeAll(unresolved.keySet());
                    return states;
                });
    }

    private Collection<Map.Entry<OpenTransaction, CoordinatorView>> oneOfEachProducer() {
        var byProducer = new TreeMap<Long, Map.Entry<OpenTransaction, CoordinatorView>>();
        forgotten.forEach((open, view) -> byProducer.put(view.producerId(), Map.entry(open, view)));
        return byProducer.values();
    }

    /// Aborts a transaction in all its partitions, because their leaders cannot tell the fence from
    /// a commit. A marker that fails leaves its transaction to the next check.
    private void abort(
            ActiveProducer producer, Map<Long, Map<TopicPartition, ActiveProducer>> states) {
        Objects.requireNonNull(states.get(producer.producerId()))
                .forEach((id, state) -> {
                    if (state.epoch() == producer.epoch() && state.transactionFirstOffset() >= 0) {
                        log.warn(
                                "Aborting the transaction of producer {} at offset {} of {}: it has timed out, its coordinator has forgotten it, and no partition has a marker of it",
                                state.producerId(),
                                state.transactionFirstOffset(),
                                id);
                        markers.write(
                                new TransactionMarkers(
                                        state.producerId(),
                                        state.epoch(),
                                        Math.max(0, state.coordinatorEpoch()),
                                        false,
                                        (short) 0,
                                        List.of(id)),
                                _ -> {});
                    }
                });
    }

    private Result onFailure(Throwable failure) {
        if (!(failure.getCause() instanceof RequestFailedException request)) {
            throw new CompletionException(failure);
        }
        // A coordinator that cannot be reached may still end the others.
        forgotten
                .keySet()
                .forEach(each ->
                        unresolved.putIfAbsent(
                                each,
                                "its coordinator has forgotten it, and a further check failed because "
                                        + request.reason()));
        return new Result(unresolved, false);
    }

    private static Set<Long> producersOf(Collection<OpenTransaction> transactions) {
        return transactions.stream()
                .map(each -> each.producer().producerId())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
