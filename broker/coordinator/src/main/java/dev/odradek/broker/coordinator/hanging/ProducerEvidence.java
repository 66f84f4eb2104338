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
    /// A search goes back this much further than the clocks require.
    private static final long MARGIN_MS = 60_000;

    private static final long PREVIOUS_BYTES_MAX = 64 << 20;

    /// The result of a search for markers.
    static final class Markers {
        final List<Ending> endings = new ArrayList<>();
        final Map<TopicPartition, RequestFailedException> failures = new TreeMap<>();
        boolean mayBeDeleted;
    }

    private final ClusterInquiry inquiry;
    private final long producerId;
    private final Map<TopicPartition, LogTail<ProducerTrace>> tails = new HashMap<>();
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
    ///
    /// @param startMs the wall-clock time at which this broker has started
    CompletableFuture<Subject> subjectOf(OpenTransaction open, long startMs) {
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
                            isUnknown,
                            precedesStart && (last == null || last.timestampMs() < startMs)
                                    ? startMs
                                    : Long.MAX_VALUE);
                });
    }

    /// @param checked the partitions of all subjects
    CompletableFuture<CoordinatorHistory> historyOf(
            Subject subject, @Nullable CoordinatorView view, Set<TopicPartition> checked) {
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
        long sinceMs = subject.sinceMs() - HangingRules.SKEW_MS;
        return changes.readUntil(found ->
                        CoordinatorHistory.reachBack(found, subject.producer().epoch(), sinceMs))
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
        short epoch = open.producer().epoch();
        long untilMs = rules.openUntilMs(nowMs);
        // The earlier time is safe if the producer's clock is ahead, or the coordinator's record is
        // from after the loss.
        long fromMs =
                Math.max(
                        0,
                        Math.min(untilMs, Math.max(0, open.producer().lastTimestampMs()))
                                - MARGIN_MS);
        var markers = new Markers();
        var candidates = new TreeMap<>(states);
        candidates.remove(open.partition().topicPartition());
        candidates
                .values()
                .removeIf(each ->
                        each.epoch() < epoch
                                || (each.coordinatorEpoch() < 0
                                        && each.transactionFirstOffset() >= 0));
        return ClusterInquiry.inTurn(
                        candidates.entrySet().iterator(),
                        each -> {
                            TopicPartition id = each.getKey();
                            LogTail<ProducerTrace> tail =
                                    tails.computeIfAbsent(id, _ -> tailOf(id, LogTail.LATEST));
                            return inquiry.offsetAt(id, fromMs)
                                    .thenCompose(offset ->
                                            tail.readUntil(traces ->
                                                    suffice(
                                                            traces,
                                                            epoch,
                                                            rules.unmarkedUntilMs(),
                                                            offset < 0
                                                                    || tail.position() <= offset)))
                                    .thenAccept(traces -> {
                                        markers.endings.addAll(
                                                ProducerTrace.endings(
                                                        id, traces, epoch, rules.bumpsEpochs()));
                                        markers.mayBeDeleted |=
                                                tail.isCutOff()
                                                        && each.getValue().lastTimestampMs()
                                                                > untilMs
                                                        && (traces.isEmpty()
                                                                || traces.getFirst().marker()
                                                                        != null)
                                                        && traces.stream()
                                                                .allMatch(trace ->
                                                                        trace.epoch() > epoch);
                                    })
                                    .exceptionally(
                                            ClusterInquiry.onFailure(
                                                    failure -> markers.failures.put(id, failure)));
                        })
                .thenApply(_ -> markers);
    }

    /// @param hasAllRecent whether all batches with a timestamp in question have been read
    private static boolean suffice(
            List<ProducerTrace> traces, short epoch, long unmarkedUntilMs, boolean hasAllRecent) {
        boolean lacksRecordsOfMarker =
                !traces.isEmpty()
                        && traces.getFirst().marker() != null
                        && traces.getFirst().epoch() <= epoch + 1;
        return (hasAllRecent && !lacksRecordsOfMarker)
                || traces.stream()
                        .anyMatch(each ->
                                each.epoch() < epoch
                                        || (each.epoch() == epoch
                                                && each.marker() != null
                                                && each.timestampMs()
                                                        < unmarkedUntilMs - HangingRules.SKEW_MS));
    }

    private LogTail<ProducerTrace> tailOf(TopicPartition id, long endOffset) {
        return new LogTail<>(
                inquiry,
                id,
                endOffset,
                (batch, traces) -> ProducerTrace.extract(producerId, batch, traces));
    }
}
