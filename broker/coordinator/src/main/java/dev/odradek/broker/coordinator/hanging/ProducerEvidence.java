package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.coordinator.hanging.CoordinatorHistory.Change;
import dev.odradek.broker.coordinator.hanging.HangingRules.Subject;
import dev.odradek.broker.coordinator.hanging.ProducerTrace.Ending;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Reads the logs that may show whether one producer's open transactions were committed or aborted:
/// their own partitions, the coordinator's log, and the producer's other partitions. If the
/// producer has open transactions in several partitions, they share what has been read.
@OwnedBy("the queue of its inquiry")
final class ProducerEvidence {
    /// A search for markers starts at least this long before the earliest timestamp that the open
    /// transaction's marker can have, to allow for inaccurate clocks.
    private static final long MARGIN_MS = 60_000;

    private static final long PREVIOUS_BYTES_MAX = 64 << 20;

    /// The result of searching other partitions for a producer's transaction markers: the markers
    /// found, the partitions that could not be read, and whether a marker may have been deleted.
    static final class Markers {
        final List<Ending> endings = new ArrayList<>();
        final Map<TopicPartition, RequestFailedException> failures = new TreeMap<>();
        boolean mayBeDeleted;
    }

    private record TimeLookup(TopicPartition partition, long timestampMs) {}

    private final ClusterInquiry inquiry;
    private final long producerId;
    private final Map<TopicPartition, LogTail<ProducerTrace>> tails = new HashMap<>();
    private final Map<TimeLookup, CompletableFuture<Long>> offsets = new HashMap<>();
    private @Nullable LogTail<Change> changes;
    private int coordinatorEpoch;

    ProducerEvidence(ClusterInquiry inquiry, long producerId) {
        this.inquiry = inquiry;
        this.producerId = producerId;
    }

    /// Returns the leader epoch of the producer's `__transaction_state` partition, or 0 if that
    /// partition has not been read.
    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    /// Reads the partition of an open transaction backward to find the producer's previous marker,
    /// and returns what that partition shows about the transaction.
    CompletableFuture<Subject> subjectOf(OpenTransaction open, Resolution.Limits limits) {
        long startMs = limits.startMs();
        ActiveProducer producer = open.producer();
        TopicPartition id = open.partition().topicPartition();
        boolean precedesStart =
                TransactionHolds.isInherited(open.partition(), producer)
                        && producer.lastTimestampMs() < startMs;
        long expiredEarlyUntilMs =
                open.partition().log().activeProducer(ActiveProducer.PLACEHOLDER_ID)
                                instanceof ActiveProducer placeholder
                        ? placeholder.lastTimestampMs()
                        : -1;
        LogTail<ProducerTrace> tail =
                tailOf(id, producer.coordinatorEpoch() < 0 ? 0 : producer.transactionFirstOffset());
        return tail.readUntil(traces -> !traces.isEmpty() || tail.bytesRead() > PREVIOUS_BYTES_MAX)
                .thenApply(traces -> {
                    ProducerTrace last = traces.isEmpty() ? null : traces.getLast();
                    boolean hasEpoch = last != null && last.epoch() == producer.epoch();
                    ProducerTrace previous =
                            last != null && hasEpoch && last.marker() != null ? last : null;
                    boolean isUnknown =
                            last == null
                                    ? producer.coordinatorEpoch() >= 0
                                    : hasEpoch && previous == null;
                    return new Subject(
                            id,
                            producer,
                            previous,
                            isUnknown || tail.isCompacted(),
                            limits.expiredUntilMs(expiredEarlyUntilMs),
                            precedesStart && (last == null || last.timestampMs() < startMs)
                                    ? startMs
                                    : Long.MAX_VALUE);
                });
    }

    /// Reads the producer's records in `__transaction_state` backward, as far as needed, and
    /// returns the rules that decide the open transaction from them.
    ///
    /// @param view the producer's state at its coordinator, or null if no coordinator lists it
    /// @param checked all partitions in which an open transaction of this producer is being checked
    CompletableFuture<HangingRules> rulesFor(
            Subject subject,
            @Nullable CoordinatorView view,
            Set<TopicPartition> checked,
            boolean usesTimestamps) {
        return historyOf(subject, view, checked, usesTimestamps)
                .thenApply(history -> new HangingRules(subject, history, usesTimestamps));
    }

    private CompletableFuture<CoordinatorHistory> historyOf(
            Subject subject,
            @Nullable CoordinatorView view,
            Set<TopicPartition> checked,
            boolean usesTimestamps) {
        if (view == null) {
            return CompletableFuture.completedFuture(CoordinatorHistory.NONE);
        }
        if (changes == null) {
            TopicPartition id = inquiry.statePartitionOf(view.transactionalId());
            coordinatorEpoch = inquiry.leaderEpochOf(id);
            changes =
                    new LogTail<>(
                            inquiry,
                            id,
                            LogTail.LATEST,
                            (batch, found) ->
                                    CoordinatorHistory.extract(view, checked, batch, found));
        }
        return changes.readUntil(found ->
                        HangingRules.hasEnoughHistory(
                                subject,
                                new CoordinatorHistory(found, coordinatorEpoch),
                                usesTimestamps))
                .thenApply(found -> new CoordinatorHistory(found, coordinatorEpoch));
    }

    /// Searches the producer's other partitions for the markers that may have ended a transaction
    /// that is still open in one partition.
    ///
    /// @param states the producer's state in each partition that has one
    CompletableFuture<Markers> markersOf(
            OpenTransaction open,
            HangingRules rules,
            Map<TopicPartition, ActiveProducer> states,
            long nowMs) {
        var search = new MarkerSearch(open.producer(), rules, nowMs);
        var candidates = new TreeMap<>(states);
        candidates.remove(open.partition().topicPartition());
        candidates.values().removeIf(search::excludes);
        return ClusterInquiry.inTurn(
                        candidates.entrySet().iterator(),
                        each -> search.read(each.getKey(), each.getValue()))
                .thenApply(_ -> search.found);
    }

    /// Searches other partitions for the commit or abort markers of one open transaction.
    private final class MarkerSearch {
        private final Markers found = new Markers();
        private final short epoch;
        private final boolean bumpsEpochs;
        private final long openUntilMs;
        // The earliest timestamp that the open transaction's marker can have. Older markers belong
        // to the producer's earlier transactions.
        private final long markerMsMin;
        private final long fromMs;

        MarkerSearch(ActiveProducer producer, HangingRules rules, long nowMs) {
            this.epoch = producer.epoch();
            this.bumpsEpochs = rules.bumpsEpochs();
            this.openUntilMs = rules.openUntilMs(nowMs);
            this.markerMsMin = rules.unmarkedUntilMs() - HangingRules.SKEW_MS;
            // Search for markers from the producer's last write, or from the last time at which the
            // transaction is known to have been open, whichever is earlier. The producer's clock
            // may be ahead, and the coordinator's timestamp may date from after it lost records.
            long earlierMs = Math.min(openUntilMs, Math.max(0, producer.lastTimestampMs()));
            // Round down the timestamp at which the search for markers starts, so that the searches
            // for a producer's open transactions in different partitions can share their
            // ListOffsets results.
            this.fromMs = Math.max(0, earlierMs / MARGIN_MS - 1) * MARGIN_MS;
        }

        /// Whether a partition need not be read, because the producer's state there shows that it
        /// has no marker of the open transaction.
        boolean excludes(ActiveProducer state) {
            boolean isOpen = state.transactionFirstOffset() >= 0;
            boolean hasMarker = state.coordinatorEpoch() >= 0;
            boolean endedEarlier =
                    hasMarker && state.epoch() == epoch && state.lastTimestampMs() < markerMsMin;
            return state.epoch() < epoch || (isOpen ? !hasMarker : endedEarlier);
        }

        CompletableFuture<Void> read(TopicPartition id, ActiveProducer state) {
            LogTail<ProducerTrace> tail =
                    tails.computeIfAbsent(id, _ -> tailOf(id, LogTail.LATEST));
            return offsets.computeIfAbsent(
                            new TimeLookup(id, fromMs), _ -> inquiry.offsetAt(id, fromMs))
                    .thenCompose(offset -> tail.readUntil(traces -> suffice(traces, tail, offset)))
                    .thenAccept(traces -> {
                        found.endings.addAll(ProducerTrace.endings(id, traces, epoch, bumpsEpochs));
                        found.mayBeDeleted |= tail.isCutOff() && mayFollowMarker(traces, state);
                    })
                    .exceptionally(ClusterInquiry.onFailure(e -> found.failures.put(id, e)));
        }

        /// Whether a partition has been read far enough backward to have found any marker of the
        /// open transaction, together with the records that the marker ends.
        ///
        /// @param fromOffset the first offset whose timestamp is recent enough for that marker, or
        ///   -1 if all records are older
        private boolean suffice(List<ProducerTrace> traces, LogTail<?> tail, long fromOffset) {
            boolean hasAllRecent = fromOffset < 0 || tail.position() <= fromOffset;
            boolean lacksRecordsOfMarker =
                    !traces.isEmpty()
                            && traces.getFirst().marker() != null
                            && traces.getFirst().epoch() <= epoch + 1;
            return (hasAllRecent && !lacksRecordsOfMarker)
                    || traces.stream().anyMatch(this::isEarlier);
        }

        private boolean isEarlier(ProducerTrace trace) {
            return trace.epoch() < epoch
                    || (trace.epoch() == epoch
                            && trace.marker() != null
                            && trace.timestampMs() < markerMsMin);
        }

        /// Whether the open transaction's marker may have been below another partition's log start
        /// offset, before all of the producer's batches that remain there.
        private boolean mayFollowMarker(List<ProducerTrace> traces, ActiveProducer state) {
            return state.lastTimestampMs() > openUntilMs
                    && (traces.isEmpty() || traces.getFirst().marker() != null)
                    && traces.stream().allMatch(each -> each.epoch() > epoch);
        }
    }

    private LogTail<ProducerTrace> tailOf(TopicPartition id, long endOffset) {
        return new LogTail<>(
                inquiry,
                id,
                endOffset,
                (batch, traces) -> ProducerTrace.extract(producerId, batch, traces));
    }
}
