package dev.odradek.broker.coordinator.hanging;

import dev.odradek.broker.coordinator.hanging.CoordinatorHistory.Change;
import dev.odradek.broker.coordinator.hanging.HangingRules.Subject;
import dev.odradek.broker.coordinator.hanging.HangingRules.Verdict;
import dev.odradek.broker.coordinator.hanging.ProducerTrace.Ending;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The evidence about a transaction that is open in producer epoch 5. Unless a test changes that,
/// it is the producer's first one in its partition, and the cluster has several brokers.
final class RulesScenario {
    static final short EPOCH = 5;
    static final int CURRENT_COORDINATOR = 3;
    static final long NOW_MS = 10_000;
    static final TopicPartition OTHER = new TopicPartition("other", 0);

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    boolean bumpsEpochs;
    boolean usesTimestamps;
    boolean isPreviousUnknown;
    long writtenMs;
    long expiredUntilMs = -1;
    long restartMs = Long.MAX_VALUE;

    /// The coordinator epoch of the producer's last marker in the partition, or -1.
    int markedBy = -1;

    /// The coordinator epoch of the records that are logged next.
    int coordinatorEpoch;

    /// Whether the transactions that are logged next include the partition.
    boolean includesPartition = true;

    final List<Ending> endings = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private @Nullable ProducerTrace previous;

    /// Puts a marker of the same producer epoch before the open transaction.
    void previousMarker(long timeMs, int markerCoordinatorEpoch) {
        markedBy = markerCoordinatorEpoch;
        previous = new ProducerTrace(EPOCH, new EndTxnMarker(true, markedBy), timeMs);
    }

    /// Appends a record to the coordinator's log.
    void log(int epoch, TransactionState state, long timeMs) {
        boolean isListed =
                includesPartition && (state == TransactionState.ONGOING || state.isPrepared());
        Set<TopicPartition> listed = isListed ? Set.of(ORDERS) : Set.of();
        changes.add(new Change(epoch, state, listed, bumpsEpochs, timeMs, coordinatorEpoch));
    }

    void assign(long timeMs) {
        log(EPOCH, TransactionState.EMPTY, timeMs);
    }

    void begin(long timeMs) {
        log(EPOCH, TransactionState.ONGOING, timeMs);
    }

    /// Logs the decision and the completion of the transaction that has begun last.
    void end(boolean commits, long timeMs) {
        int epoch = bumpsEpochs ? EPOCH + 1 : EPOCH;
        log(
                epoch,
                commits ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                timeMs);
        log(
                epoch,
                commits ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
                timeMs);
    }

    void markerElsewhere(int epoch, boolean committed, int markerCoordinatorEpoch, long timeMs) {
        endings.add(new Ending(OTHER, (short) epoch, committed, markerCoordinatorEpoch, timeMs));
    }

    HangingRules rules() {
        return new HangingRules(subject(), history(), usesTimestamps);
    }

    boolean hasEnoughHistory() {
        return HangingRules.hasEnoughHistory(subject(), history(), usesTimestamps);
    }

    String byCoordinator() {
        return describe(rules().byCoordinator());
    }

    String byMarkers(TopicPartition... listed) {
        return describe(rules().byMarkers(endings, Set.of(listed)));
    }

    String withoutMarker() {
        return describe(rules().withoutMarker(endings, false, NOW_MS));
    }

    /// Applies all rules, in the order of a [Resolution].
    String verdict() {
        return Stream.of(byCoordinator(), byMarkers())
                .filter(verdict -> !verdict.equals("undecided"))
                .findFirst()
                .orElseGet(this::withoutMarker);
    }

    private Subject subject() {
        var producer = new ActiveProducer(7, EPOCH, 0, writtenMs, markedBy, 9);
        return new Subject(
                ORDERS, producer, previous, isPreviousUnknown, expiredUntilMs, restartMs);
    }

    private CoordinatorHistory history() {
        return new CoordinatorHistory(changes, CURRENT_COORDINATOR);
    }

    private static String describe(@Nullable Verdict verdict) {
        return switch (verdict) {
            case null -> "undecided";
            case Verdict.Known(int epoch) -> "known " + epoch;
            case Verdict.Ended(boolean committed, int epoch, _) ->
                    (committed ? "commit " : "abort ") + epoch;
            case Verdict.Forgotten _ -> "forgotten";
            case Verdict.Unknown _ -> "unknown";
        };
    }
}
