package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Values that must be visible either all together or not at all, and the permitted losses that
/// have affected them.
public final class Transaction {
    private static final long NEVER = Long.MAX_VALUE;

    // How long a leader tries to read the outcome from other logs, from
    // docs/operating/durability.md.
    private static final long RESOLUTION_MS = 30_000;

    final TransactionOwner owner;
    final long inputFrom;
    final long inputTo;
    final long begunMs;
    final Set<Long> values = new HashSet<>();
    final Set<Long> read = new HashSet<>();

    private final CoordinatorFacts facts;
    private final TopicPartition stateLog;
    private final TopicPartition offsetsLog;
    private final int coordinatorEpoch;
    private final boolean isEpochReused;
    // For each log that it writes to, an offset above its records and its marker.
    private final Map<TopicPartition, Long> endsBefore = new HashMap<>();
    private Outcome end = Outcome.NONE;
    private long abortReadMs = NEVER;
    private long markerLostMs = NEVER;
    private boolean isComplete;
    private boolean isInterrupted;
    private boolean hasLostState;
    private boolean hasLostOffset;
    private boolean isAbortedByOperator;
    private boolean hasTwin;

    /// The outcome of a transaction, as far as its producer knows.
    enum Outcome {
        NONE,
        COMMIT_REQUESTED,
        ABORT_REQUESTED,
        COMMITTED,
        ABORTED
    }

    /// @param isEpochReused see [ProducerEpochs#mayBeReused]
    Transaction(
            CoordinatorFacts facts,
            TransactionOwner owner,
            boolean isEpochReused,
            long inputFrom,
            long inputTo) {
        this.facts = facts;
        this.owner = owner;
        this.isEpochReused = isEpochReused;
        this.inputFrom = inputFrom;
        this.inputTo = inputTo;
        this.begunMs = facts.nowMs();
        this.stateLog = facts.logOf(InternalTopics.TRANSACTION_STATE, owner.transactionalId());
        this.offsetsLog = facts.logOf(InternalTopics.GROUP_OFFSETS, owner.transactionalId());
        this.coordinatorEpoch = facts.leaderEpoch(stateLog);
        endsBefore.put(offsetsLog, Long.MAX_VALUE);
    }

    // The producer's steps

    void writes(TopicPartition partition, long value) {
        endsBefore.put(partition, Long.MAX_VALUE);
        values.add(value);
    }

    public void endRequested(boolean commit) {
        end = commit ? Outcome.COMMIT_REQUESTED : Outcome.ABORT_REQUESTED;
    }

    public void ended(boolean committed) {
        end = committed ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    /// Records that all its markers are committed.
    void completed() {
        isComplete = true;
        endsBefore.replaceAll((log, _) -> facts.committed(log));
    }

    /// Records that a consumer has skipped a record as aborted.
    ///
    /// @return whether it is the first one
    boolean abortRead() {
        boolean isFirst = abortReadMs == NEVER;
        abortReadMs = Math.min(abortReadMs, facts.nowMs());
        return isFirst;
    }

    // The outcome

    Outcome outcome() {
        return end;
    }

    public boolean mayBeCommitted() {
        return end == Outcome.COMMIT_REQUESTED || end == Outcome.COMMITTED;
    }

    /// Whether its producer or a consumer has seen it committed.
    boolean isCommitted() {
        return end == Outcome.COMMITTED || !read.isEmpty();
    }

    boolean isAbortRequested() {
        return end == Outcome.ABORT_REQUESTED || end == Outcome.ABORTED;
    }

    boolean hasCoordinatorChanged() {
        return facts.leaderEpoch(stateLog) != coordinatorEpoch;
    }

    // Losses

    void onLoss(TopicPartition log, long fromOffset) {
        if (log.equals(stateLog)) {
            hasLostState = true;
            isInterrupted |= !isComplete;
        } else if (fromOffset < endsBefore.getOrDefault(log, 0L)) {
            if (log.equals(offsetsLog)) {
                hasLostOffset = true;
            } else {
                markerLostMs = Math.min(markerLostMs, facts.nowMs());
            }
        }
    }

    void onOperatorAbort(TopicPartition log, long producerId, short epoch) {
        isAbortedByOperator |=
                producerId == owner.producerId()
                        && epoch == owner.epoch()
                        && endsBefore.containsKey(log);
    }

    /// Notes whether a coordinator that has lost records has given this transaction's epoch to the
    /// producer of a later one, while this one is incomplete.
    void onBegun(Transaction later) {
        if (later.isEpochReused
                && later.owner.producerId() == owner.producerId()
                && later.owner.epoch() == owner.epoch()) {
            hasTwin = true;
            later.hasTwin = true;
        }
    }

    /// Whether the marker of another transaction may decide this one.
    boolean mayShareEpoch() {
        return owner.hasEpochPerTransaction()
                ? hasTwin
                : isEpochReused || isInterrupted || markerLostMs != NEVER;
    }

    /// Whether no log may have its outcome any more. A lost marker alone is not enough, because the
    /// leader must then take the outcome from the coordinator's log.
    private boolean mayHaveLostOutcome() {
        return isInterrupted || (markerLostMs != NEVER && (hasLostState || isEpochReused));
    }

    private boolean mayBeGivenUp() {
        return isAbortedByOperator
                || (abortReadMs != NEVER && abortReadMs - markerLostMs >= RESOLUTION_MS);
    }

    /// Whether its partitions may disagree about its outcome.
    boolean mayBeTorn() {
        return mayHaveLostOutcome() || mayShareEpoch() || mayBeGivenUp();
    }

    /// Like [#mayBeTorn], for a check that would otherwise fail.
    boolean isExcused() {
        return Exemption.TRANSACTION_OUTCOME_LOST.appliesIf(mayHaveLostOutcome())
                || Exemption.TRANSACTIONS_SHARE_AN_EPOCH.appliesIf(mayShareEpoch())
                || Exemption.HANGING_TRANSACTION_GIVEN_UP.appliesIf(mayBeGivenUp());
    }

    /// Whether its group may have another offset than its outcome implies.
    boolean mayHaveLostOffset() {
        return hasLostOffset || mayBeTorn();
    }

    @Override
    public String toString() {
        return "transaction of %s since %d ms with %d values, %d read, input from %d to %d, %s"
                .formatted(owner, begunMs, values.size(), read.size(), inputFrom, inputTo, end);
    }
}
