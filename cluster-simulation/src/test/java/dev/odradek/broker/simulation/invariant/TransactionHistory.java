package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// Records the transaction outcomes that producers received and the records that `read_committed`
/// consumers read, and checks the transaction invariants.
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

    private final Map<Long, Transaction> transactionOf = new HashMap<>();
    private final List<Transaction> transactions = new ArrayList<>();
    private final Map<TopicPartition, Long> readTo = new HashMap<>();
    private final Map<String, Short> newestEpochs = new HashMap<>();
    private final Map<Long, Short> epochs = new HashMap<>();
    private final Map<String, Long> committedOffsets = new TreeMap<>();
    private boolean hasLost;

    /// The outcome of a transaction, as far as its producer knows.
    private enum Outcome {
        /// No commit has been requested.
        NONE,
        COMMIT_REQUESTED,
        COMMITTED,
        ABORTED
    }

    /// Values that must be visible either all together or not at all.
    public static final class Transaction {
        private final String transactionalId;
        private final long inputFrom;
        private final long inputTo;
        private final Set<Long> values = new HashSet<>();
        private final Set<Long> read = new HashSet<>();
        private final boolean hasOwnEpoch;
        private Outcome end = Outcome.NONE;
        private boolean precedesLoss;

        private Transaction(
                String transactionalId, boolean hasOwnEpoch, long inputFrom, long inputTo) {
            this.transactionalId = transactionalId;
            this.hasOwnEpoch = hasOwnEpoch;
            this.inputFrom = inputFrom;
            this.inputTo = inputTo;
        }

        public boolean mayBeCommitted() {
            return end == Outcome.COMMIT_REQUESTED || end == Outcome.COMMITTED;
        }

        public void commitRequested() {
            end = Outcome.COMMIT_REQUESTED;
        }

        public void ended(boolean committed) {
            end = committed ? Outcome.COMMITTED : Outcome.ABORTED;
        }

        @Override
        public String toString() {
            return "transaction of %s with %d values, %d read, input from %d to %d, %s"
                    .formatted(
                            transactionalId, values.size(), read.size(), inputFrom, inputTo, end);
        }
    }

    /// Records that a producer began a transaction.
    ///
    /// @param inputFrom the offset of the first input record of the transaction
    /// @param inputTo the input offset that the transaction commits
    public Transaction begun(
            String transactionalId, boolean hasOwnEpoch, long inputFrom, long inputTo) {
        var transaction = new Transaction(transactionalId, hasOwnEpoch, inputFrom, inputTo);
        transactions.add(transaction);
        return transaction;
    }

    /// Records a permitted loss of records, markers or a coordinator's state.
    public void onLoss() {
        hasLost = true;
        transactions.forEach(each -> each.precedesLoss = true);
    }

    /// Whether epochs, sequence numbers and committed offsets may have gone back.
    public boolean mayHaveRegressed() {
        return Exemption.TRANSACTION_STATE_LOST.appliesIf(hasLost);
    }

    private boolean mayShareEpoch(Transaction transaction) {
        return Exemption.TRANSACTIONS_SHARE_AN_EPOCH.appliesIf(hasLost && !transaction.hasOwnEpoch);
    }

    /// Records that a value is about to be written.
    public void writes(Transaction transaction, long value) {
        transaction.values.add(value);
        transactionOf.put(value, transaction);
    }

    public Transaction transactionOf(long value) {
        return Objects.requireNonNull(transactionOf.get(value));
    }

    /// Records that a producer took over a transactional ID, or reinitialized after an error.
    public void initialized(String transactionalId, short epoch) {
        newestEpochs.merge(transactionalId, epoch, (a, b) -> a > b ? a : b);
    }

    /// Returns the newest epoch of a transactional ID, or -1 if it has not been initialized.
    /// Producers with a lower epoch are fenced. No run is long enough to exhaust the epochs of a
    /// producer ID.
    public short newestEpoch(String transactionalId) {
        return newestEpochs.getOrDefault(transactionalId, (short) -1);
    }

    /// Records that a coordinator assigned an epoch to a producer.
    ///
    /// @param before the highest epoch of the producer ID when the request was sent
    public void epochAssigned(String transactionalId, long producerId, short epoch, int before) {
        ViolationException.check(
                epoch > before || mayHaveRegressed(),
                EPOCHS_MONOTONE,
                "%s received epoch %d for producer ID %d, which already had epoch %d",
                transactionalId,
                epoch,
                producerId,
                before);
        epochs.merge(producerId, epoch, (a, b) -> a > b ? a : b);
    }

    /// Returns the highest epoch assigned so far, by producer ID.
    public Map<Long, Short> epochs() {
        return Map.copyOf(epochs);
    }

    @Override
    public void read(TopicPartition partition, long value, long offset) {
        Transaction transaction = transactionOf.get(value);
        if (transaction == null) {
            // The value was written outside a transaction.
            return;
        }
        ViolationException.check(
                transaction.mayBeCommitted() || mayShareEpoch(transaction),
                ABORTED_UNREAD,
                "%s exposes value %x at offset %d of a %s",
                partition,
                value,
                offset,
                transaction);
        transaction.read.add(value);
    }

    @Override
    public void readTo(TopicPartition partition, long offset) {
        readTo.merge(partition, offset, Math::max);
    }

    /// Records the group's committed offset after all transactions have completed.
    public void committedOffset(String transactionalId, long offset) {
        committedOffsets.put(transactionalId, offset);
    }

    /// Returns the number of commits that were acknowledged to producers.
    public long committed() {
        return transactions.stream().filter(each -> each.end == Outcome.COMMITTED).count();
    }

    /// Whether the `read_committed` consumers have caught up with the other consumers.
    public boolean isAllRead(History everything) {
        return everything.isReadBy(readTo);
    }

    /// Checks the complete history. All partitions must have been read from start to end.
    ///
    /// @param mayBeMissing whether a value may have been deleted before it was read
    public void check(LongPredicate mayBeMissing) {
        for (Transaction each : transactions) {
            if (Exemption.TRANSACTION_PRECEDES_LOSS.appliesIf(each.precedesLoss)
                    || mayShareEpoch(each)) {
                continue;
            }
            each.values.removeIf(value -> !each.read.contains(value) && mayBeMissing.test(value));
            ViolationException.check(
                    each.end != Outcome.COMMITTED || !each.read.isEmpty() || each.values.isEmpty(),
                    COMMITTED_READ,
                    "no records are visible of a %s",
                    each);
            ViolationException.check(
                    each.read.isEmpty() || each.read.size() == each.values.size(),
                    WHOLE_OR_NOT_AT_ALL,
                    "only some records are visible of a %s",
                    each);
        }
        if (!mayHaveRegressed()) {
            committedOffsets.forEach(this::checkOffsets);
        }
    }

    /// Checks that each input record went into exactly one visible transaction.
    private void checkOffsets(String transactionalId, long committed) {
        // Several offsets are possible if the records of a commit without a response were deleted.
        Set<Long> next = new TreeSet<>(Set.of(0L));
        for (Transaction each : transactions) {
            if (!each.transactionalId.equals(transactionalId)) {
                continue;
            }
            if (!each.read.isEmpty() || each.end == Outcome.COMMITTED) {
                ViolationException.check(
                        next.contains(each.inputFrom),
                        OFFSETS_MATCH_OUTPUT,
                        "the output for input before offset %s is followed by the output of a %s",
                        next,
                        each);
                next.clear();
                next.add(each.inputTo);
            } else if (each.end == Outcome.COMMIT_REQUESTED
                    && each.values.isEmpty()
                    && next.contains(each.inputFrom)) {
                next.add(each.inputTo);
            }
        }
        ViolationException.check(
                next.contains(committed),
                OFFSETS_MATCH_OUTPUT,
                "%s has output for input before offset %s, but committed offset %d",
                transactionalId,
                next,
                committed);
    }
}
