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
/// coordinator's current state, they show a decision after the producer has restarted, and name its
/// partitions.
///
/// @param coordinatorEpoch the leader epoch of their partition before they were read
record CoordinatorHistory(List<Change> changes, int coordinatorEpoch) {
    /// The history of a producer that no coordinator lists.
    static final CoordinatorHistory NONE = new CoordinatorHistory(List.of(), Integer.MAX_VALUE);

    /// The transaction version from which each transaction ends with a new epoch (KIP-890).
    static final int EPOCH_BUMPS_SINCE = 2;

    private static final int RECORD_BYTES_MAX = 16 << 20;

    /// One record.
    ///
    /// @param epoch the producer epoch, or -1 for another producer ID of the transactional ID
    /// @param listed those of the transaction's partitions that are being checked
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

    /// One transaction, as far as the coordinator knows it.
    ///
    /// @param additions the records that have added partitions; not empty
    /// @param idleSinceMs the time of the record before them
    record Attempt(List<Change> additions, @Nullable Change decision, long idleSinceMs) {
        Optional<Change> additionOf(TopicPartition partition) {
            return additions.stream().filter(each -> each.listed.contains(partition)).findFirst();
        }

        /// A client that writes with version 2 keeps its epoch if it sends an older EndTxn.
        boolean bumpsEpochs() {
            return additions.stream().anyMatch(Change::bumpsEpochs)
                    && (decision == null || decision.epoch != additions.getFirst().epoch);
        }

        boolean commits() {
            return decision != null && decision.commits();
        }

        /// Whether one coordinator has begun and decided it, so that no record between is lost.
        boolean isUninterrupted() {
            return decision != null
                    && decision.coordinatorEpoch == additions.getFirst().coordinatorEpoch;
        }
    }

    /// Adds the changes that a batch has for a transactional ID.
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

    /// Whether the changes include all transactions of an epoch that began after a time.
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

    /// Whether the coordinator has yet to complete an attempt.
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

    /// Returns the latest producer epoch, or -1 if there is none.
    int epoch() {
        return changes.isEmpty() ? -1 : changes.getLast().epoch;
    }

    /// Returns the first coordinator epoch that may have ended a producer epoch in this history. A
    /// marker of an earlier coordinator with a later producer epoch stems from a lost decision.
    int coordinatorEpochAfter(short epoch) {
        return changes.stream()
                .filter(each -> each.epoch > epoch)
                .mapToInt(Change::coordinatorEpoch)
                .findFirst()
                .orElse(coordinatorEpoch);
    }

    /// Whether the clock has never been set back.
    boolean isInTimeOrder() {
        return IntStream.range(1, changes.size())
                .allMatch(i -> changes.get(i - 1).timeMs <= changes.get(i).timeMs);
    }
}
