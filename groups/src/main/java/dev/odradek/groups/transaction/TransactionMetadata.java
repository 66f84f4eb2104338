package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.coordinator.TransactionLogValue.PartitionsSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What is known of a transactional id. Never changes once it is given out: each transition makes
/// another one.
///
/// Source: Kafka 4.3.1 TransactionMetadata and TransactionLog.
final class TransactionMetadata {
    static final long NO_PRODUCER_ID = -1;
    static final short NO_EPOCH = -1;

    /// The highest epoch that a producer is given. One more is left, to fence it.
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    /// The `transaction.version` from which each transaction has an epoch of its own (KIP-890).
    static final short EPOCH_BUMP_SINCE = 2;

    private static final int TAGGED_FIELDS_SINCE = 1;
    private static final long NOT_STARTED = -1;

    private long producerId;
    private long previousProducerId = NO_PRODUCER_ID;
    private long nextProducerId = NO_PRODUCER_ID;
    private long startedAtMs = NOT_STARTED;
    private long updatedAtMs;
    private int timeoutMs;
    private short producerEpoch = NO_EPOCH;
    private short lastProducerEpoch = NO_EPOCH;
    private short clientVersion;
    private TransactionState state = TransactionState.EMPTY;
    private Set<TopicPartition> partitions = Set.of();

    private TransactionMetadata(long producerId) {
        this.producerId = producerId;
    }

    /// Of an id that nobody has used yet. It has no epoch until [#initialized].
    static TransactionMetadata unused(long producerId) {
        return new TransactionMetadata(producerId);
    }

    static TransactionMetadata of(TransactionLogValue value) {
        TransactionState state = TransactionState.of(value.transactionStatus());
        Invariant.check(state != null, "no transaction state is %d", value.transactionStatus());
        var read = new TransactionMetadata(value.producerId());
        read.previousProducerId = value.previousProducerId();
        read.nextProducerId = value.nextProducerId();
        read.startedAtMs = value.transactionStartTimestampMs();
        read.updatedAtMs = value.transactionLastUpdateTimestampMs();
        read.timeoutMs = value.transactionTimeoutMs();
        read.producerEpoch = value.producerEpoch();
        read.clientVersion = value.clientTransactionVersion();
        read.state = state == null ? TransactionState.EMPTY : state;
        List<PartitionsSchema> topics = value.transactionPartitions();
        if (topics != null && !topics.isEmpty()) {
            var partitions = new LinkedHashSet<TopicPartition>();
            for (PartitionsSchema topic : topics) {
                topic.partitionIds()
                        .forEach(id -> partitions.add(new TopicPartition(topic.topic(), id)));
            }
            read.partitions = Collections.unmodifiableSet(partitions);
        }
        return read;
    }

    /// @param transactionVersion the cluster's `transaction.version`, which says how much is
    ///   written
    CoordinatorRecord toRecord(String transactionalId, short transactionVersion) {
        var value =
                new TransactionLogValue()
                        .producerId(producerId)
                        .producerEpoch(producerEpoch)
                        .transactionTimeoutMs(timeoutMs)
                        .transactionStatus(state.id())
                        .transactionLastUpdateTimestampMs(updatedAtMs)
                        .transactionStartTimestampMs(startedAtMs)
                        .transactionPartitions(
                                state == TransactionState.EMPTY ? null : partitionsByTopic());
        boolean isTagged = transactionVersion >= TAGGED_FIELDS_SINCE;
        if (isTagged) {
            value.previousProducerId(previousProducerId)
                    .nextProducerId(nextProducerId)
                    .clientTransactionVersion(clientVersion);
        }
        return CoordinatorRecord.of(key(transactionalId), value, isTagged ? 1 : 0);
    }

    static TransactionLogKey key(String transactionalId) {
        return new TransactionLogKey().transactionalId(transactionalId);
    }

    // Transitions.

    /// A producer begins or goes on.
    ///
    /// @param epoch that it gets
    /// @param lastEpoch that it had, by which it is known if it asks again; -1 for none
    TransactionMetadata initialized(short epoch, short lastEpoch, int newTimeoutMs, long nowMs) {
        TransactionMetadata next = next(TransactionState.EMPTY, nowMs);
        next.producerEpoch = epoch;
        next.lastProducerEpoch = lastEpoch;
        next.timeoutMs = newTimeoutMs;
        next.startedAtMs = NOT_STARTED;
        next.partitions = Set.of();
        return next;
    }

    /// As [#initialized], under another producer id, since the epochs of this one are used up.
    TransactionMetadata rotated(long newProducerId, short lastEpoch, int newTimeoutMs, long nowMs) {
        TransactionMetadata next = initialized((short) 0, lastEpoch, newTimeoutMs, nowMs);
        next.producerId = newProducerId;
        return next;
    }

    /// The transaction, a new one unless one is open, has these partitions, too.
    ///
    /// @param version `transaction.version` that the client knows
    TransactionMetadata withPartitions(
            Collection<TopicPartition> added, short version, long nowMs) {
        TransactionMetadata next = next(TransactionState.ONGOING, nowMs);
        if (state != TransactionState.ONGOING) {
            next.startedAtMs = nowMs;
        }
        var all = new LinkedHashSet<>(partitions);
        all.addAll(added);
        next.partitions = Collections.unmodifiableSet(all);
        next.clientVersion = version;
        return next;
    }

    /// It is decided how the transaction ends.
    ///
    /// @param version as for [#withPartitions]; from 2 on the producer goes on with another epoch
    /// @param newProducerId that it goes on with instead when this was the last epoch; else -1
    TransactionMetadata prepared(boolean committed, short version, long newProducerId, long nowMs) {
        TransactionMetadata next =
                next(
                        committed
                                ? TransactionState.PREPARE_COMMIT
                                : TransactionState.PREPARE_ABORT,
                        nowMs);
        if (version >= EPOCH_BUMP_SINCE) {
            next.producerEpoch = epochAbove();
            next.lastProducerEpoch = producerEpoch;
        }
        if (state != TransactionState.ONGOING) {
            next.startedAtMs = nowMs;
        }
        next.nextProducerId = newProducerId;
        next.clientVersion = version;
        return next;
    }

    /// As [#prepared] for an abort that the producer did not ask for, in a cluster where it would
    /// keep its epoch: it is fenced.
    TransactionMetadata fenced(long nowMs) {
        TransactionMetadata next = prepared(false, (short) 0, NO_PRODUCER_ID, nowMs);
        next.producerEpoch = epochAbove();
        next.lastProducerEpoch = NO_EPOCH;
        return next;
    }

    /// All partitions have their markers.
    TransactionMetadata completed(long nowMs) {
        TransactionMetadata next =
                next(
                        state == TransactionState.PREPARE_COMMIT
                                ? TransactionState.COMPLETE_COMMIT
                                : TransactionState.COMPLETE_ABORT,
                        nowMs);
        if (clientVersion >= EPOCH_BUMP_SINCE && nextProducerId != NO_PRODUCER_ID) {
            next.producerId = nextProducerId;
            next.producerEpoch = 0;
        }
        next.nextProducerId = NO_PRODUCER_ID;
        next.partitions = Set.of();
        return next;
    }

    private TransactionMetadata next(TransactionState newState, long nowMs) {
        var next = new TransactionMetadata(producerId);
        next.previousProducerId = producerId;
        next.nextProducerId = nextProducerId;
        next.startedAtMs = startedAtMs;
        next.updatedAtMs = nowMs;
        next.timeoutMs = timeoutMs;
        next.producerEpoch = producerEpoch;
        next.lastProducerEpoch = lastProducerEpoch;
        next.clientVersion = clientVersion;
        next.state = newState;
        next.partitions = partitions;
        return next;
    }

    /// An epoch never goes back, so the highest stays.
    private short epochAbove() {
        return producerEpoch == Short.MAX_VALUE ? producerEpoch : (short) (producerEpoch + 1);
    }

    // What it says.

    long producerId() {
        return producerId;
    }

    /// That of the state before this one.
    long previousProducerId() {
        return previousProducerId;
    }

    /// The error for a request whose producer id is not [#producerId]. The id that was just
    /// replaced because its epochs were exhausted is fenced, like any earlier epoch.
    ErrorCode errorForOtherId(long otherId) {
        return otherId != NO_PRODUCER_ID && otherId == previousProducerId
                ? ErrorCode.PRODUCER_FENCED
                : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }

    short producerEpoch() {
        return producerEpoch;
    }

    /// The epoch that the producer had before this one, if it was the same producer; else -1. Not
    /// in the log.
    short lastProducerEpoch() {
        return lastProducerEpoch;
    }

    boolean isEpochExhausted() {
        return producerEpoch >= LAST_EPOCH;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    TransactionState state() {
        return state;
    }

    Set<TopicPartition> partitions() {
        return partitions;
    }

    /// The same as the log and DescribeTransactions have them.
    List<PartitionsSchema> partitionsByTopic() {
        Map<String, PartitionsSchema> topics = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(),
                            topic ->
                                    new PartitionsSchema()
                                            .topic(topic)
                                            .partitionIds(new ArrayList<>()))
                    .partitionIds()
                    .add(partition.partition());
        }
        return new ArrayList<>(topics.values());
    }

    /// -1 before the first transaction.
    long startedAtMs() {
        return startedAtMs;
    }

    long updatedAtMs() {
        return updatedAtMs;
    }

    /// The `transaction.version` that the client knew when it last changed something.
    short clientVersion() {
        return clientVersion;
    }
}
