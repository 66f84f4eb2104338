package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.coordinator.TransactionLogValue.PartitionsSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The state of a transactional ID. Immutable once published: each transition creates a new
/// instance.
///
/// Source: Kafka 4.3.1 TransactionMetadata and TransactionLog.
final class TransactionMetadata {
    static final long NO_PRODUCER_ID = -1;
    static final short NO_EPOCH = -1;

    /// The highest epoch given to a producer. `Short.MAX_VALUE` is reserved for fencing that
    /// producer.
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    /// The `transaction.version` from which the epoch is bumped with every transaction (KIP-890).
    static final short EPOCH_BUMP_SINCE = 2;

    private static final int TAGGED_FIELDS_SINCE = 1;
    private static final long NOT_STARTED = -1;

    /// The tag of `LastProducerEpoch`, which Kafka adds to the value after 4.4 (KAFKA-20357).
    /// Earlier releases skip it.
    private static final int LAST_PRODUCER_EPOCH_TAG = 4;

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

    /// Returns the state of a new transactional ID. It has no epoch until [#initialized].
    static TransactionMetadata unused(long producerId) {
        return new TransactionMetadata(producerId);
    }

    static TransactionMetadata of(TransactionLogValue value) {
        TransactionState state = TransactionState.of(value.transactionStatus());
        Invariant.check(state != null, "unknown transaction state %d", value.transactionStatus());
        var read = new TransactionMetadata(value.producerId());
        read.previousProducerId = value.previousProducerId();
        read.nextProducerId = value.nextProducerId();
        read.startedAtMs = value.transactionStartTimestampMs();
        read.updatedAtMs = value.transactionLastUpdateTimestampMs();
        read.timeoutMs = value.transactionTimeoutMs();
        read.producerEpoch = value.producerEpoch();
        read.lastProducerEpoch = lastProducerEpochOf(value);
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

    private static short lastProducerEpochOf(TransactionLogValue value) {
        for (RawTaggedField field : value.unknownTaggedFields()) {
            if (field.tag() == LAST_PRODUCER_EPOCH_TAG && field.data().length == Short.BYTES) {
                return ByteBuffer.wrap(field.data()).getShort();
            }
        }
        return NO_EPOCH;
    }

    /// @param transactionVersion the cluster's `transaction.version`, which determines the record
    ///   version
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
            if (lastProducerEpoch != NO_EPOCH) {
                byte[] epoch = ByteBuffer.allocate(Short.BYTES).putShort(lastProducerEpoch).array();
                value.unknownTaggedFields(
                        List.of(new RawTaggedField(LAST_PRODUCER_EPOCH_TAG, epoch)));
            }
        }
        return CoordinatorRecord.of(key(transactionalId), value, isTagged ? 1 : 0);
    }

    static TransactionLogKey key(String transactionalId) {
        return new TransactionLogKey().transactionalId(transactionalId);
    }

    // Transitions

    /// Returns the state after InitProducerId.
    ///
    /// @param epoch the producer's new epoch
    /// @param lastEpoch the producer's previous epoch, by which a retry is recognized; -1 for none
    TransactionMetadata initialized(short epoch, short lastEpoch, int newTimeoutMs, long nowMs) {
        TransactionMetadata next = next(TransactionState.EMPTY, nowMs);
        next.producerEpoch = epoch;
        next.lastProducerEpoch = lastEpoch;
        next.timeoutMs = newTimeoutMs;
        next.startedAtMs = NOT_STARTED;
        next.partitions = Set.of();
        return next;
    }

    /// Like [#initialized], with a new producer ID because the epochs of the current one are
    /// exhausted.
    TransactionMetadata rotated(long newProducerId, short lastEpoch, int newTimeoutMs, long nowMs) {
        TransactionMetadata next = initialized((short) 0, lastEpoch, newTimeoutMs, nowMs);
        next.producerId = newProducerId;
        return next;
    }

    /// Returns the state with these partitions added, starting a transaction if none is open.
    ///
    /// @param version the `transaction.version` that the client supports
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

    /// Returns the PrepareCommit or PrepareAbort state.
    ///
    /// @param version see [#withPartitions]; from version 2 on, the producer epoch is bumped
    /// @param newProducerId the next producer ID if the epochs are exhausted, otherwise -1
    TransactionMetadata prepared(boolean committed, short version, long newProducerId, long nowMs) {
        TransactionMetadata next =
                next(
                        committed
                                ? TransactionState.PREPARE_COMMIT
                                : TransactionState.PREPARE_ABORT,
                        nowMs);
        if (version >= EPOCH_BUMP_SINCE) {
            next.producerEpoch = nextEpoch();
            next.lastProducerEpoch = producerEpoch;
        }
        if (state != TransactionState.ONGOING) {
            next.startedAtMs = nowMs;
        }
        next.nextProducerId = newProducerId;
        next.clientVersion = version;
        return next;
    }

    /// Like [#prepared], for a coordinator-initiated abort at a `transaction.version` without
    /// per-transaction epoch bumps. Bumps the epoch to fence the producer.
    TransactionMetadata fenced(long nowMs) {
        TransactionMetadata next = prepared(false, (short) 0, NO_PRODUCER_ID, nowMs);
        next.producerEpoch = nextEpoch();
        next.lastProducerEpoch = NO_EPOCH;
        return next;
    }

    /// Returns the state after all markers have been written.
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

    /// Whether a state may follow this one. A decision is final, an open transaction keeps its
    /// partitions until it is decided, and the producer epoch decreases only with a new producer
    /// ID.
    boolean canTransitionTo(TransactionMetadata next) {
        boolean keepsProducer =
                next.producerId == producerId && next.producerEpoch >= producerEpoch;
        return switch (state) {
            case PREPARE_COMMIT -> next.state == TransactionState.COMPLETE_COMMIT;
            case PREPARE_ABORT -> next.state == TransactionState.COMPLETE_ABORT;
            case ONGOING ->
                    keepsProducer
                            && (next.state == TransactionState.ONGOING || next.state.isPrepared())
                            && next.partitions.containsAll(partitions);
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT, DEAD, PREPARE_EPOCH_FENCE ->
                    switch (next.state) {
                        case EMPTY -> keepsProducer || isEpochExhausted();
                        case ONGOING, PREPARE_ABORT -> keepsProducer;
                        default -> false;
                    };
        };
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

    /// Returns the next epoch. It saturates at the maximum, because an epoch must never decrease.
    private short nextEpoch() {
        return producerEpoch == Short.MAX_VALUE ? producerEpoch : (short) (producerEpoch + 1);
    }

    // Accessors

    long producerId() {
        return producerId;
    }

    /// Returns the producer ID before the last state transition. It differs from [#producerId] only
    /// if that transition replaced the ID.
    long previousProducerId() {
        return previousProducerId;
    }

    /// Returns the error for a request whose producer ID is not [#producerId]. An ID that was just
    /// replaced because its epochs were exhausted gets PRODUCER_FENCED, as an earlier epoch would.
    ErrorCode errorForOtherId(long otherId) {
        return isPreviousId(otherId)
                ? ErrorCode.PRODUCER_FENCED
                : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }

    /// Whether this state has a later epoch or producer ID than a request.
    boolean hasReplaced(long requestId, short requestEpoch) {
        return requestId == producerId ? requestEpoch < producerEpoch : isPreviousId(requestId);
    }

    private boolean isPreviousId(long id) {
        return id != NO_PRODUCER_ID && id == previousProducerId;
    }

    short producerEpoch() {
        return producerEpoch;
    }

    /// Returns the previous epoch if it belonged to the same producer, otherwise -1. Persisted from
    /// `transaction.version` 1 on.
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

    /// Returns the partitions grouped by topic, as in the log and in DescribeTransactions.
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

    /// Returns the start time of the latest transaction, or -1 if none has started since the last
    /// InitProducerId.
    long startedAtMs() {
        return startedAtMs;
    }

    long updatedAtMs() {
        return updatedAtMs;
    }

    /// Returns the `transaction.version` that the client used when partitions were last added or
    /// the transaction was last ended.
    short clientVersion() {
        return clientVersion;
    }

    @Override
    public String toString() {
        return "%s (producer %d, epoch %d, %d partitions)"
                .formatted(state.stateName(), producerId, producerEpoch, partitions.size());
    }
}
