package dev.odradek.broker.coordinator.hanging;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.transaction.TransactionRecordCodec;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The latest records of a producer in `__transaction_state`, oldest first. Unlike the
/// coordinator's current state, they still show whether a transaction was committed or aborted, and
/// in which partitions, after the producer has restarted.
///
/// @param coordinatorEpoch the leader epoch of that `__transaction_state` partition just before the
///   records were read
record CoordinatorHistory(List<Change> changes, int coordinatorEpoch) {
    /// The empty history of a producer ID that ListTransactions finds at no coordinator.
    static final CoordinatorHistory NONE = new CoordinatorHistory(List.of(), Integer.MAX_VALUE);

    /// The transaction version from which each transaction ends with a new epoch (KIP-890).
    static final int EPOCH_BUMPS_SINCE = 2;

    private static final int RECORD_BYTES_MAX = 16 << 20;

    /// One record of a transactional ID in `__transaction_state`.
    ///
    /// @param epoch the producer epoch, or -1 if the record has another producer ID than the one
    ///   that is being checked
    /// @param listed the record's partitions, reduced to those with an open transaction that is
    ///   being checked
    /// @param bumpsEpochs whether the client gets a new epoch with every transaction (KIP-890)
    /// @param coordinatorEpoch the leader epoch in which the record was written
    record Change(
            int epoch,
            TransactionState state,
            Set<TopicPartition> listed,
            boolean bumpsEpochs,
            long timeMs,
            int coordinatorEpoch) {
        boolean isComplete() {
            return state == TransactionState.COMPLETE_COMMIT
                    || state == TransactionState.COMPLETE_ABORT;
        }

        boolean commits() {
            return state == TransactionState.PREPARE_COMMIT;
        }
    }

    /// One transaction, as the coordinator's log shows it.
    ///
    /// @param additions its Ongoing records, each of which has added partitions; not empty
    /// @param decision its PrepareCommit or PrepareAbort record, or null if the log has none
    /// @param idleSinceMs the time of the producer's last record before the transaction began, or
    ///   `Long.MIN_VALUE` if none was read
    record Attempt(List<Change> additions, @Nullable Change decision, long idleSinceMs) {
        Optional<Change> additionOf(TopicPartition partition) {
            return additions.stream().filter(each -> each.listed.contains(partition)).findFirst();
        }

        /// Whether the transaction ends with a new producer epoch (KIP-890). A client that produces
        /// with transaction version 2 still keeps its epoch if it sends an older version of EndTxn.
        boolean bumpsEpochs() {
            return additions.stream().anyMatch(Change::bumpsEpochs)
                    && (decision == null || decision.epoch != additions.getFirst().epoch);
        }

        boolean commits() {
            return decision != null && decision.commits();
        }

        /// Whether the transaction began and was decided in the same coordinator epoch. No failover
        /// can then have lost a record in between, such as an earlier decision.
        boolean isUninterrupted() {
            return decision != null
                    && decision.coordinatorEpoch == additions.getFirst().coordinatorEpoch;
        }
    }

    /// Decodes a batch of `__transaction_state`, and appends the records of the transactional ID in
    /// `view` to `changes`.
    ///
    /// @param checked the only partitions to keep from each record's partition list
    static void extract(
            CoordinatorView view,
            Set<TopicPartition> checked,
            RecordBatchView batch,
            List<Change> changes) {
        if (batch.isControl()) {
            return;
        }
        try (var cursor = new RecordCursor(RECORD_BYTES_MAX)) {
            cursor.open(batch);
            while (cursor.next()) {
                if (cursor.key() instanceof ByteBuf bytes
                        && TransactionRecordCodec.INSTANCE.decode(bytes, cursor.value())
                                instanceof
                                CoordinatorRecord(
                                        TransactionLogKey key,
                                        TransactionLogValue value,
                                        _)
                        && key.transactionalId().equals(view.transactionalId())
                        && TransactionState.of(value.transactionStatus())
                                instanceof TransactionState state) {
                    changes.add(
                            new Change(
                                    value.producerId() == view.producerId()
                                            ? value.producerEpoch()
                                            : -1,
                                    state,
                                    listedIn(value, checked),
                                    value.clientTransactionVersion() >= EPOCH_BUMPS_SINCE,
                                    value.transactionLastUpdateTimestampMs(),
                                    batch.partitionLeaderEpoch()));
                }
            }
        }
    }

    private static Set<TopicPartition> listedIn(
            TransactionLogValue value, Set<TopicPartition> checked) {
        var topics = value.transactionPartitions();
        if (topics == null) {
            return Set.of();
        }
        return topics.stream()
                .flatMap(topic ->
                        topic.partitionIds().stream()
                                .map(index -> new TopicPartition(topic.topic(), index)))
                .filter(checked::contains)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Whether a producer's records from `__transaction_state` go back far enough to include every
    /// transaction of a producer epoch that began after `sinceMs`.
    static boolean reachBack(List<Change> changes, short epoch, long sinceMs) {
        return changes.stream()
                .anyMatch(each ->
                        each.epoch < epoch
                                || (each.epoch == epoch
                                        && (each.state == TransactionState.EMPTY
                                                || (each.isComplete()
                                                        && (each.bumpsEpochs
                                                                || each.timeMs < sinceMs)))));
    }

    /// Returns the transactions that have begun in a producer epoch.
    List<Attempt> attemptsIn(short epoch) {
        var attempts = new ArrayList<Attempt>();
        var additions = new ArrayList<Change>();
        long idleSinceMs = Long.MIN_VALUE;
        for (Change each : changes) {
            if (each.state == TransactionState.ONGOING && each.epoch == epoch) {
                additions.add(each);
                continue;
            }
            if (!additions.isEmpty()) {
                attempts.add(
                        new Attempt(
                                List.copyOf(additions),
                                each.state.isPrepared() ? each : null,
                                idleSinceMs));
                additions.clear();
            }
            idleSinceMs = each.timeMs;
        }
        if (!additions.isEmpty()) {
            attempts.add(new Attempt(additions, null, idleSinceMs));
        }
        return attempts;
    }

    /// Whether the coordinator has not finished a transaction yet: it is still ongoing, or is
    /// decided but has no CompleteCommit or CompleteAbort record.
    boolean isInProgress(Attempt attempt) {
        int last =
                changes.lastIndexOf(
                        Objects.requireNonNullElse(attempt.decision, attempt.additions.getLast()));
        return changes.stream().skip(last + 1L).allMatch(each -> each.state.isPrepared());
    }

    /// Whether the coordinator has an unfinished transaction in a producer epoch that includes a
    /// partition.
    boolean isInProgress(short epoch, TopicPartition partition) {
        List<Attempt> attempts = attemptsIn(epoch);
        if (attempts.isEmpty()) {
            // Compaction may have left only the transaction's PrepareCommit or PrepareAbort record.
            return changes.size() == 1
                    && epoch() >= epoch
                    && epoch() <= epoch + 1
                    && changes.getFirst().listed().contains(partition);
        }
        return isInProgress(attempts.getLast())
                && attempts.getLast().additionOf(partition).isPresent();
    }

    /// Returns the producer epoch of the latest `__transaction_state` record, or -1 if there is
    /// none or it has another producer ID.
    int epoch() {
        return changes.isEmpty() ? -1 : changes.getLast().epoch;
    }

    /// Returns the coordinator epoch in which the producer first got an epoch above `epoch`, or the
    /// current coordinator epoch if `__transaction_state` shows no such bump. A marker with a
    /// producer epoch above `epoch` from an earlier coordinator epoch stems from a commit or abort
    /// that the coordinator's log has lost.
    int coordinatorEpochAfter(short epoch) {
        return changes.stream()
                .filter(each -> each.epoch > epoch)
                .mapToInt(Change::coordinatorEpoch)
                .findFirst()
                .orElse(coordinatorEpoch);
    }

    /// Whether the timestamps of the producer's `__transaction_state` records never decrease, and
    /// so show no sign of a coordinator's clock being set back.
    boolean isInTimeOrder() {
        return IntStream.range(1, changes.size())
                .allMatch(i -> changes.get(i - 1).timeMs <= changes.get(i).timeMs);
    }
}
