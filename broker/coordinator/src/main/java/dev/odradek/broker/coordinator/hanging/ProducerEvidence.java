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

/// Reads the logs that may show the outcome of one producer's open transactions. Their partitions
/// share the reads.
@OwnedBy("the queue of its inquiry")
final class ProducerEvidence {
    /// A search goes back at least this much further than the clocks require.
    private static final long MARGIN_MS = 60_000;

    private static final long PREVIOUS_BYTES_MAX = 64 << 20;

    /// The result of a search for markers.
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

    /// Returns the epoch of the coordinator whose log was read, or 0.
    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    /// Finds the marker that precedes a transaction in its own partition.
    CompletableFuture<Subject> subjectOf(OpenTransaction open, Resolution.Limits limits) {
        long startMs = limits.startMs();
        ActiveProducer producer = open.producer();
        TopicPartition id = open.partition().topicPartition();
        boolean precedesStart =
                TransactionHolds.isInherited(open.partition(), producer)
                        && producer.lastTimestampMs() < startMs;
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
                            limits.nowMs() - limits.expirationMs(),
                            precedesStart && (last == null || last.timestampMs() < startMs)
                                    ? startMs
                                    : Long.MAX_VALUE);
                });
    }

    /// @param checked the partitions of all subjects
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

    /// Searches the other partitions for the markers that may have ended a transaction.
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

    /// The search for the markers of one transaction.
    private final class MarkerSearch {
        private final Markers found = new Markers();
        private final short epoch;
        private final boolean bumpsEpochs;
        private final long openUntilMs;
        // An earlier marker belongs to an earlier transaction.
        private final long markerMsMin;
        private final long fromMs;

        MarkerSearch(ActiveProducer producer, HangingRules rules, long nowMs) {
            this.epoch = producer.epoch();
            this.bumpsEpochs = rules.bumpsEpochs();
            this.openUntilMs = rules.openUntilMs(nowMs);
            this.markerMsMin = rules.unmarkedUntilMs() - HangingRules.SKEW_MS;
            // The earlier time is safe if the producer's clock is ahead, or the coordinator's
            // record is from after the loss.
            long earlierMs = Math.min(openUntilMs, Math.max(0, producer.lastTimestampMs()));
            // Rounded down, so that the searches for all partitions share their lookups.
            this.fromMs = Math.max(0, earlierMs / MARGIN_MS - 1) * MARGIN_MS;
        }

        /// Whether the producer's state in a partition shows that the marker is not there.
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

        /// @param fromOffset the first offset with a timestamp in question, or -1 if there is none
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

        /// Whether the transaction's marker may have preceded all remaining traces.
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
