package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.coordinator.hanging.HangingRules.Verdict;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.transaction.TransactionMarkers;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes one attempt to end some open transactions by the [HangingRules]. It queries their
/// coordinators, reads the coordinators' logs, searches all partitions for markers if necessary,
/// and writes the missing markers.
///
/// The order matters. If a coordinator's log shows a producer as fenced, a search that starts
/// afterward sees every marker of that producer.
@OwnedBy("the queue of its inquiry")
final class Resolution {
    private static final Logger log = LoggerFactory.getLogger(Resolution.class);

    private static final Verdict MARKER_NOT_COPIED =
            new Verdict.Unknown(
                    "its records are in remote storage, but its marker is not. To commit or abort it, use odradek-restore.sh");

    /// The settings and times that apply to one attempt to end hanging transactions.
    ///
    /// @param timeoutMsMax `transaction.max.timeout.ms`
    /// @param mayBeHidden whether an authorizer may hide transactional IDs from this broker
    /// @param expirationMs `producer.id.expiration.ms`
    /// @param startMs the wall-clock time at which this broker has started
    /// @param nowMs the wall-clock time at which the check begins
    record Limits(
            long timeoutMsMax, boolean mayBeHidden, long expirationMs, long startMs, long nowMs) {
        /// Returns the time up to which a partition may have forgotten the producer of a marker.
        ///
        /// @param earlyUntilMs the timestamp of its [ActiveProducer#PLACEHOLDER_ID], or -1
        long expiredUntilMs(long earlyUntilMs) {
            long expiredMs = nowMs - expirationMs;
            return earlyUntilMs < 0
                    ? expiredMs
                    : Math.max(expiredMs, earlyUntilMs + HangingRules.SKEW_MS);
        }
    }

    /// The open transactions that one attempt at resolution could not end.
    ///
    /// @param unresolved the hanging transactions that stay open, each with the reason
    /// @param failed the transactions for which a request or a log read has failed
    /// @param fenced the transactions whose producers this attempt has tried to fence, so that the
    ///   next one can abort them
    record Result(
            Map<OpenTransaction, String> unresolved,
            Set<OpenTransaction> failed,
            List<OpenTransaction> fenced) {
        Result() {
            this(new LinkedHashMap<>(), new LinkedHashSet<>(), new ArrayList<>());
        }
    }

    /// An open transaction whose outcome its coordinator's log does not show, so that other
    /// partitions must be searched for its markers.
    private record Undecided(OpenTransaction open, HangingRules rules) {}

    private final ClusterInquiry inquiry;
    private final TransactionHolds holds;
    private final BiConsumer<OpenTransaction, TransactionEnd> markers;
    private final MarkerSender sender;
    private final Limits limits;
    private final List<OpenTransaction> transactions;
    private final Map<Long, ProducerEvidence> evidence = new HashMap<>();
    private final Map<Long, Set<TopicPartition>> partitions = new HashMap<>();
    private final List<Undecided> undecided = new ArrayList<>();
    private final Set<Long> fencedProducers = new HashSet<>();
    private final Result result = new Result();
    private ClusterInquiry.Coordinators coordinators =
            new ClusterInquiry.Coordinators(Map.of(), List.of());

    /// @param markers writes a marker to the partition of an open transaction. If the write fails,
    ///   the transaction stays open until the next attempt to resolve it
    /// @param sender sends abort markers to the producer's other partitions, on any broker
    Resolution(
            ClusterInquiry inquiry,
            TransactionHolds holds,
            BiConsumer<OpenTransaction, TransactionEnd> markers,
            MarkerSender sender,
            Limits limits,
            List<OpenTransaction> transactions) {
        this.inquiry = inquiry;
        this.holds = holds;
        this.markers = markers;
        this.sender = sender;
        this.limits = limits;
        this.transactions = transactions;
        transactions.forEach(each -> partitionsOf(each).add(each.partition().topicPartition()));
    }

    /// Determines the outcome of each open transaction, and starts writing the missing commit or
    /// abort markers.
    ///
    /// @return a future that fails only because of a bug; failed requests are part of the result
    CompletableFuture<Result> run() {
        return inquiry.coordinatorsOf(producersOf(transactions.stream()))
                .thenAccept(found -> coordinators = found)
                .thenCompose(_ ->
                        ClusterInquiry.inTurn(
                                transactions.iterator(),
                                each -> step(each, () -> readHistory(each))))
                .thenCompose(
                        _ -> inquiry.statesOf(producersOf(undecided.stream().map(Undecided::open))))
                .thenCompose(states ->
                        ClusterInquiry.inTurn(
                                undecided.iterator(),
                                each -> step(each.open, () -> searchMarkers(each, states))))
                .thenApply(_ -> result);
    }

    /// Runs one step in resolving an open transaction, unless the transaction has ended meanwhile.
    /// A failed request to a broker is recorded for this transaction, and does not affect the
    /// others.
    private CompletableFuture<Void> step(
            OpenTransaction open, Supplier<CompletableFuture<Void>> step) {
        return CompletableFuture.allOf()
                .thenCompose(_ -> open.isStillOpen() ? step.get() : CompletableFuture.allOf())
                .exceptionally(ClusterInquiry.onFailure(failure -> onFailure(open, failure)));
    }

    private CompletableFuture<Void> readHistory(OpenTransaction open) {
        CoordinatorView view = viewOf(open);
        if (view == null) {
            if (!coordinators.failures().isEmpty()) {
                throw new CompletionException(coordinators.failures().getFirst());
            }
            if (open.isRemote()) {
                // It has ended once, so not even a hidden coordinator will end it again.
                apply(open, MARKER_NOT_COPIED);
                return CompletableFuture.allOf();
            }
            holds.onUncheckable(open);
        }
        boolean isRunning =
                view == null ? limits.mayBeHidden() && !isLate(open) : view.mayEnd(open);
        if (isRunning && !holds.isAwaited(open.partition(), open.producer().producerId())) {
            return CompletableFuture.allOf();
        }
        Set<TopicPartition> checked = partitionsOf(open);
        ProducerEvidence logs = evidenceOf(open);
        return logs.subjectOf(open, limits)
                .thenCompose(
                        subject -> logs.rulesFor(subject, view, checked, holds.usesTimestamps()))
                .thenAccept(rules -> {
                    if (rules.byCoordinator() instanceof Verdict verdict) {
                        apply(open, unlessDamaged(open, verdict));
                    } else {
                        undecided.add(new Undecided(open, rules));
                    }
                });
    }

    private CompletableFuture<Void> searchMarkers(
            Undecided each, ClusterInquiry.ProducerStates states) {
        OpenTransaction open = each.open;
        Map<TopicPartition, ActiveProducer> own = states.of(open.producer().producerId());
        return evidenceOf(open)
                .markersOf(open, each.rules, own, limits.nowMs())
                .thenCompose(found -> {
                    found.failures.putAll(states.failures());
                    Verdict verdict =
                            unlessDamaged(open, judge(each, found, states.expiredEarlyUntilMs()));
                    if (verdict instanceof Verdict.Forgotten && !each.rules.isFenced()) {
                        return fence(open, Objects.requireNonNull(viewOf(open)));
                    }
                    apply(open, verdict);
                    if (verdict instanceof Verdict.Forgotten
                            && each.rules.isForgottenEverywhere(found.endings)) {
                        abortElsewhere(open, own);
                    }
                    return CompletableFuture.allOf();
                });
    }

    private Verdict judge(
            Undecided each, ProducerEvidence.Markers found, long expiredEarlyUntilMs) {
        CoordinatorView view = viewOf(each.open);
        Set<TopicPartition> listed = view == null ? Set.of() : view.partitions();
        if (each.rules.byMarkers(found.endings, listed) instanceof Verdict verdict) {
            return verdict;
        }
        if (view == null) {
            return new Verdict.Unknown("no coordinator lists its producer");
        }
        boolean mayHaveExpired =
                each.rules.openUntilMs(limits.nowMs())
                        <= limits.expiredUntilMs(expiredEarlyUntilMs);
        Verdict verdict =
                each.rules.withoutMarker(
                        found.endings, found.mayBeDeleted || mayHaveExpired, limits.nowMs());
        if (verdict instanceof Verdict.Known) {
            // The coordinator will end the transaction, so only failed reads of that transaction's
            // own partitions count. An unrelated partition that is offline must not delay the
            // coordinator's markers.
            found.failures.keySet().retainAll(listed);
        }
        if (!found.failures.isEmpty()) {
            throw new CompletionException(found.failures.values().iterator().next());
        }
        return verdict instanceof Verdict.Forgotten && each.open.isRemote()
                ? MARKER_NOT_COPIED
                : verdict;
    }

    /// The outcome of the first of two transactions must not end the second.
    private static Verdict unlessDamaged(OpenTransaction open, Verdict verdict) {
        boolean writesMarker =
                verdict instanceof Verdict.Ended || verdict instanceof Verdict.Forgotten;
        return writesMarker
                        && open.partition()
                                .log()
                                .repair()
                                .mayHideMarkerOf(open.producer().producerId())
                ? new Verdict.Unknown(
                        "a damaged batch between its records may be a marker. Repair the log first")
                : verdict;
    }

    private void apply(OpenTransaction open, Verdict verdict) {
        switch (verdict) {
            case Verdict.Known(int epoch) -> holds.onKnown(open, epoch);
            case Verdict.Ended(boolean committed, int epoch, String reason) ->
                    end(open, committed, epoch, reason);
            case Verdict.Forgotten() -> abortForgotten(open);
            case Verdict.Unknown(String reason) -> {
                holds.onHanging(open);
                result.unresolved.put(open, reason);
            }
        }
    }

    private void abortForgotten(OpenTransaction open) {
        end(
                open,
                false,
                open.producer().epoch(),
                "its coordinator has forgotten it, its producer is fenced, and no partition has its commit");
    }

    /// Aborts a transaction that its coordinator has forgotten in the other partitions where it is
    /// open. If their leaders run Kafka, or Odradek up to 1.1.0, they would otherwise make its
    /// records part of the producer's next transaction.
    private void abortElsewhere(OpenTransaction open, Map<TopicPartition, ActiveProducer> states) {
        Set<TopicPartition> handled = partitionsOf(open);
        states.forEach((id, state) -> {
            if (state.epoch() == open.producer().epoch()
                    && state.transactionFirstOffset() >= 0
                    && handled.add(id)) {
                log.warn(
                        "Aborting the transaction of producer {} at offset {} of {}, together with the {}",
                        state.producerId(),
                        state.transactionFirstOffset(),
                        id,
                        open);
                sender.write(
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

    /// Bumps the epoch of a producer whose open transaction the coordinator has forgotten, so that
    /// the next [Resolution] can abort the transaction. Does nothing while the producer may still
    /// commit it, unless a produce request or marker is already waiting for the transaction to end.
    private CompletableFuture<Void> fence(OpenTransaction open, CoordinatorView view) {
        holds.onHanging(open);
        if (!open.isAwaited() && (view.isInProgress() || open.openMs() < view.timeoutMs())) {
            if (isLate(open)) {
                result.unresolved.put(open, "its coordinator does not know it");
            }
            return CompletableFuture.allOf();
        }
        result.fenced.add(open);
        if (!fencedProducers.add(view.producerId())) {
            return CompletableFuture.allOf();
        }
        CoordinatorMoment.HANGING_PRODUCER_FENCING.reach();
        // Query the coordinator again before fencing the producer. The search for markers took a
        // while, and fencing would abort a new transaction that the producer has begun meanwhile.
        return inquiry.coordinatorsOf(Set.of(view.producerId()))
                .thenCompose(now ->
                        open.isUnchanged() && view.equals(now.views().get(view.producerId()))
                                ? inquiry.fence(view, open.producer().epoch())
                                : CompletableFuture.allOf());
    }

    private void end(OpenTransaction open, boolean committed, int epoch, String reason) {
        if (!holds.startMarking(open)) {
            return;
        }
        log.warn("{} the {}: {}", committed ? "Committing" : "Aborting", open, reason);
        ActiveProducer producer = open.producer();
        int coordinatorEpoch = Math.max(0, producer.coordinatorEpoch());
        if (epoch == producer.epoch()) {
            // Give the marker the current coordinator epoch. With an older one, [HangingRules]
            // would later mistake this marker, by its timestamp, for that of a later transaction in
            // the same producer epoch.
            coordinatorEpoch = Math.max(coordinatorEpoch, evidenceOf(open).coordinatorEpoch());
        }
        CoordinatorMoment.HANGING_TRANSACTION_ENDING.reach();
        markers.accept(
                open,
                new TransactionEnd(
                        producer.producerId(),
                        (short) epoch,
                        new EndTxnMarker(committed, coordinatorEpoch),
                        epoch > producer.epoch() ? CoordinatorHistory.EPOCH_BUMPS_SINCE : 0));
    }

    private void onFailure(OpenTransaction open, RequestFailedException failure) {
        result.failed.add(open);
        holds.onFailed(open);
        if (!failure.error().retriable() && failure.error() != ErrorCode.BROKER_NOT_AVAILABLE) {
            holds.onUncheckable(open);
        }
        // Report the transaction as unresolved only if its coordinator has responded, and will not
        // end it. A coordinator that cannot be reached may still end it.
        if (viewOf(open) instanceof CoordinatorView view
                && (!view.mayEnd(open) || holds.isHanging(open))) {
            result.unresolved.put(open, "a check failed because " + failure.reason());
        }
    }

    private boolean isLate(OpenTransaction open) {
        return open.openMs() > limits.timeoutMsMax();
    }

    private @Nullable CoordinatorView viewOf(OpenTransaction open) {
        return coordinators.views().get(open.producer().producerId());
    }

    /// Returns the mutable set of partitions in which this [Resolution] examines or aborts a
    /// transaction of the producer of `open`.
    private Set<TopicPartition> partitionsOf(OpenTransaction open) {
        return partitions.computeIfAbsent(open.producer().producerId(), _ -> new HashSet<>());
    }

    private ProducerEvidence evidenceOf(OpenTransaction open) {
        return evidence.computeIfAbsent(
                open.producer().producerId(), id -> new ProducerEvidence(inquiry, id));
    }

    private static Set<Long> producersOf(Stream<OpenTransaction> transactions) {
        return transactions
                .map(each -> each.producer().producerId())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
