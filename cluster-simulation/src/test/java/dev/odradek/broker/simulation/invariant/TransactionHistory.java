package dev.odradek.broker.simulation.invariant;

import dev.odradek.broker.simulation.invariant.Transaction.Outcome;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// Records the transaction outcomes that producers received and the records that `read_committed`
/// consumers read, and checks the transaction invariants. A permitted loss excuses only the
/// transactions that depend on the lost offsets.
public final class TransactionHistory implements ValueSink {
    static final NamedInvariant WHOLE_OR_NOT_AT_ALL = NamedInvariant.of("TransactionsWhole");
    public static final NamedInvariant ABORTED_UNREAD = NamedInvariant.of("AbortedRecordsUnread");
    public static final NamedInvariant COMMITTED_READ = NamedInvariant.of("CommittedRecordsRead");
    public static final NamedInvariant OFFSETS_MATCH_OUTPUT =
            NamedInvariant.of("OffsetsMatchOutput");
    public static final NamedInvariant FENCED_WRITE_NOTHING =
            NamedInvariant.of("FencedProducersWriteNothing");
    public static final NamedInvariant EPOCHS_MONOTONE =
            NamedInvariant.of("ProducerEpochsMonotone");

    public final ProducerEpochs epochs;
    public final AbortCauses aborts;
    public final CoordinatorFacts facts;

    private final Map<Long, Transaction> transactionOf = new HashMap<>();
    private final List<Transaction> transactions = new ArrayList<>();
    private final List<Transaction> incomplete = new ArrayList<>();
    private final Map<TopicPartition, Long> readTo = new HashMap<>();
    private final Map<String, Long> committedOffsets = new TreeMap<>();
    private long advancedMs;

    public TransactionHistory(CoordinatorFacts facts) {
        this.facts = facts;
        this.epochs = new ProducerEpochs(facts);
        this.aborts = new AbortCauses(facts, epochs);
    }

    /// Records that a producer began a transaction.
    ///
    /// @param inputFrom the offset of the first input record of the transaction
    /// @param inputTo the input offset that the transaction commits
    public Transaction begun(TransactionOwner owner, long inputFrom, long inputTo) {
        var transaction =
                new Transaction(facts, owner, epochs.mayBeReused(owner), inputFrom, inputTo);
        incomplete.forEach(each -> each.onBegun(transaction));
        transactions.add(transaction);
        incomplete.add(transaction);
        return transaction;
    }

    /// Records that a value is about to be written.
    public void writes(Transaction transaction, TopicPartition partition, long value) {
        transaction.writes(partition, value);
        transactionOf.put(value, transaction);
    }

    /// Records that a write was acknowledged. The coordinator admits a transaction only after the
    /// earlier ones of its transactional ID are complete.
    public void written(Transaction transaction) {
        List<Transaction> earlier =
                incomplete.subList(0, Math.max(0, incomplete.indexOf(transaction)));
        List<Transaction> complete =
                earlier.stream().filter(each -> precedes(each.owner, transaction.owner)).toList();
        complete.forEach(Transaction::completed);
        incomplete.removeAll(complete);
    }

    private static boolean precedes(TransactionOwner one, TransactionOwner other) {
        return one.transactionalId().equals(other.transactionalId())
                && one.epoch() <= other.epoch();
    }

    public Transaction transactionOf(long value) {
        return Objects.requireNonNull(transactionOf.get(value));
    }

    /// Records a permitted loss of records, markers or a coordinator's state.
    public void onLoss(TopicPartition partition, long fromOffset) {
        epochs.onLoss(partition);
        transactions.forEach(each -> each.onLoss(partition, fromOffset));
    }

    /// Records that the operator is about to abort a producer's open transaction in a partition.
    public void onOperatorAbort(TopicPartition partition, long producerId, short epoch) {
        transactions.forEach(each -> each.onOperatorAbort(partition, producerId, epoch));
    }

    @Override
    public void read(TopicPartition partition, long value, long offset) {
        Transaction transaction = transactionOf.get(value);
        if (transaction == null) {
            // The value was written outside a transaction.
            return;
        }
        ViolationException.check(
                transaction.mayBeCommitted()
                        || Exemption.TRANSACTIONS_SHARE_AN_EPOCH.appliesIf(
                                transaction.mayShareEpoch()),
                ABORTED_UNREAD,
                "%s exposes value %x at offset %d of a %s",
                partition,
                value,
                offset,
                transaction);
        transaction.read.add(value);
    }

    @Override
    public void skipped(TopicPartition partition, long value, long offset) {
        if (transactionOf.get(value) instanceof Transaction transaction) {
            aborts.skipped(transaction, partition, offset);
        }
    }

    @Override
    public void readTo(TopicPartition partition, long offset) {
        if (offset > readTo.getOrDefault(partition, -1L)) {
            readTo.put(partition, offset);
            advancedMs = facts.nowMs();
        }
    }

    /// Returns the time at which a `read_committed` consumer last reached a new offset.
    public long advancedMs() {
        return advancedMs;
    }

    /// Records the group's committed offset after all transactions have completed.
    public void committedOffset(String transactionalId, long offset) {
        committedOffsets.put(transactionalId, offset);
    }

    /// Returns the number of commits that were acknowledged to producers.
    public long committed() {
        return transactions.stream().filter(each -> each.outcome() == Outcome.COMMITTED).count();
    }

    /// Whether the `read_committed` consumers have caught up with the other consumers.
    public boolean isAllRead(History everything) {
        return everything.isReadBy(readTo);
    }

    /// Checks the complete history. All partitions must have been read from start to end.
    ///
    /// @param mayBeMissing whether a value may have been deleted or lost before it was read
    public void check(LongPredicate mayBeMissing) {
        for (Transaction each : transactions) {
            if (each.mayBeCommitted() || each.isCommitted()) {
                each.values.removeIf(
                        value -> !each.read.contains(value) && mayBeMissing.test(value));
            }
            ViolationException.check(
                    !each.isCommitted() || each.read.equals(each.values) || each.isExcused(),
                    each.read.isEmpty() ? COMMITTED_READ : WHOLE_OR_NOT_AT_ALL,
                    "%s records are visible of a %s",
                    each.read.isEmpty() ? "no" : "only some",
                    each);
        }
        committedOffsets.forEach(this::checkOffsets);
        aborts.check();
    }

    /// Checks that each input record went into exactly one visible transaction. After a loss, the
    /// input may be read again from any offset that was committed before.
    private void checkOffsets(String transactionalId, long committed) {
        // Several offsets are possible if the records of a commit without a response were deleted.
        Set<Long> next = new TreeSet<>(Set.of(0L));
        Set<Long> ever = new TreeSet<>(next);
        boolean followsLoss = false;
        for (Transaction each : transactions) {
            if (!each.owner.transactionalId().equals(transactionalId)) {
                continue;
            }
            if (each.isCommitted() && each.mayBeCommitted()) {
                ViolationException.check(
                        next.contains(each.inputFrom)
                                || Exemption.COMMITTED_OFFSETS_LOST.appliesIf(
                                        followsLoss && ever.contains(each.inputFrom)),
                        OFFSETS_MATCH_OUTPUT,
                        "the output for input before offset %s is followed by the output of a %s",
                        next,
                        each);
                next.clear();
                next.add(each.inputTo);
                followsLoss = false;
            } else if (each.outcome() == Outcome.COMMIT_REQUESTED
                    && each.values.isEmpty()
                    && next.contains(each.inputFrom)) {
                next.add(each.inputTo);
            }
            followsLoss |= each.mayHaveLostOffset();
            if (each.mayBeCommitted()
                    || (each.mayHaveLostOffset() && !each.owner.hasEpochPerTransaction())) {
                ever.add(each.inputTo);
            }
        }
        ViolationException.check(
                next.contains(committed)
                        || Exemption.COMMITTED_OFFSETS_LOST.appliesIf(
                                followsLoss && ever.contains(committed)),
                OFFSETS_MATCH_OUTPUT,
                "%s has output for input before offset %s, but committed offset %d",
                transactionalId,
                next,
                committed);
    }
}
