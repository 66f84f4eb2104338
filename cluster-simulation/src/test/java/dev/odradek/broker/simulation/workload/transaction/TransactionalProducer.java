package dev.odradek.broker.simulation.workload.transaction;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.broker.simulation.client.CoordinatorClient.Key;
import dev.odradek.broker.simulation.invariant.AbortCauses;
import dev.odradek.broker.simulation.invariant.CoordinatorFacts;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.ProducerEpochs;
import dev.odradek.broker.simulation.invariant.ProducerEpochs.Baseline;
import dev.odradek.broker.simulation.invariant.Transaction;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.invariant.TransactionOwner;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddOffsetsToTxnResponse;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A consume-transform-produce loop that behaves like Kafka's client. It runs one transaction after
/// another until another producer takes over its transactional ID.
public final class TransactionalProducer {
    private static final int RECORDS_MAX = 4;
    private static final int BATCHES_MAX = 3;
    private static final int INPUT_MAX = 10;
    private static final long PAUSE_MS_MAX = 400;
    private static final long NO_PRODUCER_ID = -1;
    private static final short NO_EPOCH = ProducerEpochs.NO_EPOCH;

    private final int number;
    private final Identity identity;
    private final ClusterClient client;
    private final CoordinatorClient coordinators;
    private final List<TopicPartition> partitions;
    private final History records;
    private final TransactionHistory history;
    private final SplittableRandom random;
    private final Consumer<TransactionalProducer> onFenced;
    private final Map<TopicPartition, Integer> sequences = new TreeMap<>();
    private final Map<TopicPartition, Written> lastWritten = new TreeMap<>();
    private long producerId = NO_PRODUCER_ID;
    private short epoch = NO_EPOCH;
    // The request that gave it the transactional ID, and the latest one that AbortCauses knows.
    private AbortCauses.@Nullable Request init;
    private AbortCauses.@Nullable Request lastRequest;
    private long nextNumber;
    private int committed;
    private boolean stopped;

    private record Written(long value, long offset, long baseOffset) {}

    /// The identity that successive producers share.
    ///
    /// @param hasEpochPerTransaction true for a KIP-890 client, false for a client from before 4.0
    /// @param pausesBeforeEnd whether a producer pauses before it ends a transaction, instead of
    ///   before it begins the next one
    /// @param input the partition whose offsets are committed, in a group named after the
    ///   transactional ID
    public record Identity(
            String transactionalId,
            boolean hasEpochPerTransaction,
            boolean pausesBeforeEnd,
            int timeoutMs,
            TopicPartition input) {
        Key transaction() {
            return new Key(CoordinatorType.TRANSACTION, transactionalId);
        }

        Key group() {
            return new Key(CoordinatorType.GROUP, transactionalId);
        }

        /// Fetches the group's stable offset, which no pending transaction can change.
        void fetchOffset(
                ClusterClient client,
                CoordinatorClient coordinators,
                CoordinatorFacts facts,
                BooleanSupplier awaited,
                LongConsumer onOffset) {
            coordinators.send(
                    group(),
                    new CoordinatorCall<>(
                            Apis.OFFSET_FETCH,
                            () -> offsetFetch(client.topicId(input.topic())),
                            Identity::errorOf),
                    awaited,
                    (coordinator, error, response) -> {
                        if (Exemption.OFFSETS_FROM_REPLACED_COORDINATOR.appliesIf(
                                !facts.isNewestCoordinator(coordinator, transactionalId))) {
                            coordinators.retry(
                                    group(),
                                    () ->
                                            fetchOffset(
                                                    client,
                                                    coordinators,
                                                    facts,
                                                    awaited,
                                                    onOffset));
                            return;
                        }
                        ViolationException.check(
                                error == ErrorCode.NONE,
                                TransactionHistory.OFFSETS_MATCH_OUTPUT,
                                "OffsetFetch for %s returned %s",
                                this,
                                error);
                        onOffset.accept(
                                Math.max(
                                        0,
                                        response.groups()
                                                .getFirst()
                                                .topics()
                                                .getFirst()
                                                .partitions()
                                                .getFirst()
                                                .committedOffset()));
                    });
        }

        private OffsetFetchRequest offsetFetch(Uuid topicId) {
            var topic =
                    new OffsetFetchRequestTopics()
                            .name(input.topic())
                            .topicId(topicId)
                            .partitionIndexes(List.of(input.partition()));
            var group =
                    new OffsetFetchRequestGroup().groupId(transactionalId).topics(List.of(topic));
            return new OffsetFetchRequest().requireStable(true).groups(List.of(group));
        }

        private static short errorOf(OffsetFetchResponse response) {
            var group = response.groups().getFirst();
            return group.errorCode() != ErrorCode.NONE.code()
                    ? group.errorCode()
                    : group.topics().getFirst().partitions().getFirst().errorCode();
        }
    }

    /// @param partitions the partitions to write to; the list may grow
    /// @param onFenced called when the producer stops because it was replaced or its transaction
    ///   timed out
    public TransactionalProducer(
            int number,
            Identity identity,
            ClusterClient client,
            List<TopicPartition> partitions,
            History records,
            TransactionHistory history,
            SplittableRandom random,
            Consumer<TransactionalProducer> onFenced) {
        this.number = number;
        this.identity = identity;
        this.client = client;
        this.coordinators = new CoordinatorClient(client);
        this.partitions = partitions;
        this.records = records;
        this.history = history;
        this.random = random;
        this.onFenced = onFenced;
    }

    /// Stops the producer's process.
    void stop() {
        stopped = true;
    }

    /// Returns the number of acknowledged commits.
    int committed() {
        return committed;
    }

    /// Takes over the transactional ID and starts running transactions.
    public void begin() {
        initialize(NO_PRODUCER_ID, NO_EPOCH);
    }

    private void initialize(long lastProducerId, short lastEpoch) {
        Baseline baseline = baseline();
        call(
                identity.transaction(),
                new CoordinatorCall<>(
                        Apis.INIT_PRODUCER_ID,
                        () ->
                                new InitProducerIdRequest()
                                        .transactionalId(identity.transactionalId())
                                        .transactionTimeoutMs(identity.timeoutMs())
                                        .producerId(lastProducerId)
                                        .producerEpoch(lastEpoch),
                        InitProducerIdResponse::errorCode),
                response -> {
                    init = lastRequest;
                    take(response.producerId(), response.producerEpoch());
                    baseline.assigned(owner(), true);
                    next();
                },
                error -> {
                    history.aborts.failed(owner(), null, error, Apis.INIT_PRODUCER_ID.key());
                    fenced();
                });
    }

    private void take(long newProducerId, short newEpoch) {
        producerId = newProducerId;
        epoch = newEpoch;
        sequences.clear();
    }

    private TransactionOwner owner() {
        return new TransactionOwner(
                identity.transactionalId(),
                identity.hasEpochPerTransaction(),
                identity.timeoutMs(),
                producerId,
                epoch,
                init);
    }

    private Baseline baseline() {
        return history.epochs.baseline(identity.transactionalId());
    }

    private void next() {
        client.loop()
                .schedule(
                        identity.pausesBeforeEnd() && !partitions.isEmpty()
                                ? 0
                                : random.nextLong(PAUSE_MS_MAX),
                        () -> {
                            if (stopped) {
                                return;
                            }
                            if (partitions.isEmpty()) {
                                next();
                            } else {
                                identity.fetchOffset(
                                        client,
                                        coordinators,
                                        history.facts,
                                        () -> !stopped,
                                        from -> new Work(from).begin());
                            }
                        });
    }

    private boolean mayHaveForgottenSequence(TopicPartition partition) {
        return Exemption.LAST_BATCH_MISSING.appliesIf(
                        lastWritten.get(partition) instanceof Written last
                                && records.mayBeMissing(partition, last.value, last.offset))
                || Exemption.LAST_BATCH_DAMAGED.appliesIf(
                        lastWritten.get(partition) instanceof Written previous
                                && records.missing()
                                        .wasDamagedOnLeader(
                                                partition,
                                                offset -> offset == previous.baseOffset));
    }

    private void fenced() {
        stopped = true;
        onFenced.accept(this);
    }

    /// @param onError called with a non-retriable error
    private <Q extends Message, R extends Message> void call(
            Key key,
            CoordinatorCall<Q, R> request,
            Consumer<R> onDone,
            Consumer<ErrorCode> onError) {
        short requestEpoch = epoch;
        Baseline baseline = baseline();
        coordinators.send(
                key,
                key.equals(identity.transaction()) ? tracked(request) : request,
                () -> !stopped,
                (_, error, response) -> {
                    if (error == ErrorCode.NONE) {
                        baseline.succeeded(this, requestEpoch, request.api().key());
                        onDone.accept(response);
                    } else {
                        onError.accept(error);
                    }
                });
    }

    /// Reports each attempt that could abort a later transaction to [AbortCauses].
    private <Q extends Message, R extends Message> CoordinatorCall<Q, R> tracked(
            CoordinatorCall<Q, R> call) {
        boolean isInit = call.api().key() == Apis.INIT_PRODUCER_ID.key();
        if (!isInit && identity.hasEpochPerTransaction()) {
            return call;
        }
        return new CoordinatorCall<>(
                call.api(),
                () -> {
                    lastRequest = history.aborts.sent(identity.transactionalId(), isInit);
                    return call.request().get();
                },
                response -> {
                    short error = call.error().apply(response);
                    Objects.requireNonNull(lastRequest).responded(ErrorCode.of(error));
                    return error;
                });
    }

    @Override
    public String toString() {
        return "producer %d of %s, id %d epoch %d".formatted(number, identity, producerId, epoch);
    }

    /// One transaction.
    private final class Work {
        private final long inputTo;
        private final Transaction transaction;
        private final boolean commits = random.nextInt(5) != 0;
        private final Map<TopicPartition, Integer> batchesLeft = new TreeMap<>();
        private boolean failed;

        // Like Kafka's client, it keeps the timestamp of a batch when it retries.
        private final Map<ClientBatch, Long> timestamps = new HashMap<>();

        Work(long inputFrom) {
            this.inputTo = inputFrom + random.nextLong(1, INPUT_MAX);
            this.transaction = history.begun(owner(), inputFrom, inputTo);
        }

        void begin() {
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) {
                batchesLeft.put(
                        partitions.get(random.nextInt(partitions.size())),
                        1 + random.nextInt(BATCHES_MAX));
            }
            if (identity.hasEpochPerTransaction()) {
                write();
            } else {
                call(
                        identity.transaction(),
                        new CoordinatorCall<>(
                                Apis.ADD_PARTITIONS_TO_TXN,
                                () ->
                                        new AddPartitionsToTxnRequest()
                                                .v3AndBelowTransactionalId(
                                                        identity.transactionalId())
                                                .v3AndBelowProducerId(producerId)
                                                .v3AndBelowProducerEpoch(epoch)
                                                .v3AndBelowTopics(
                                                        batchesLeft.keySet().stream()
                                                                .map(Work::topic)
                                                                .toList()),
                                Work::errorOf),
                        _ -> write(),
                        error -> fail(error, Apis.ADD_PARTITIONS_TO_TXN.key()));
            }
        }

        private static AddPartitionsToTxnTopic topic(TopicPartition partition) {
            return new AddPartitionsToTxnTopic()
                    .name(partition.topic())
                    .partitions(List.of(partition.partition()));
        }

        /// Returns the error that failed the request. The other partitions report
        /// `OPERATION_NOT_ATTEMPTED`.
        private static short errorOf(AddPartitionsToTxnResponse response) {
            for (var topic : response.resultsByTopicV3AndBelow()) {
                short error = topic.resultsByPartition().getFirst().partitionErrorCode();
                if (error != ErrorCode.NONE.code()
                        && error != ErrorCode.OPERATION_NOT_ATTEMPTED.code()) {
                    return error;
                }
            }
            return ErrorCode.NONE.code();
        }

        private void write() {
            List.copyOf(batchesLeft.keySet()).forEach(this::writeNext);
        }

        private void writeNext(TopicPartition partition) {
            int count = 1 + random.nextInt(RECORDS_MAX);
            long firstValue = History.value(number, nextNumber);
            for (int i = 0; i < count; i++) {
                history.writes(transaction, partition, firstValue + i);
            }
            nextNumber += count;
            int sequence = sequences.getOrDefault(partition, 0);
            sequences.put(partition, sequence + count);
            send(
                    partition,
                    new ClientBatch(
                            identity.transactionalId(),
                            producerId,
                            epoch,
                            sequence,
                            firstValue,
                            count));
        }

        private void send(TopicPartition partition, ClientBatch batch) {
            if (stopped || failed) {
                return;
            }
            ClusterClient.Leader leader = client.leader(partition);
            if (leader == null) {
                retry(partition, batch);
                return;
            }
            Baseline baseline = baseline();
            client.send(
                    leader.address(),
                    Apis.PRODUCE,
                    _ ->
                            batch.request(
                                    partition,
                                    client.topicId(partition.topic()),
                                    timestamps.computeIfAbsent(batch, _ -> client.timestampMs())),
                    outcome -> {
                        if (outcome instanceof PeerOutcome.Responded<ProduceResponse> responded) {
                            var result =
                                    responded
                                            .response()
                                            .responses()
                                            .getFirst()
                                            .partitionResponses()
                                            .getFirst();
                            onResponse(
                                    partition,
                                    batch,
                                    ErrorCode.of(result.errorCode()),
                                    result.baseOffset(),
                                    baseline);
                        } else if (random.nextInt(10) == 0) {
                            // Simulates the expiry of the batch's delivery timeout.
                            abort();
                        } else {
                            retry(partition, batch);
                        }
                    });
        }

        private void retry(TopicPartition partition, ClientBatch batch) {
            client.refresh();
            client.loop().schedule(ClusterClient.BACKOFF_MS, () -> send(partition, batch));
        }

        private void onResponse(
                TopicPartition partition,
                ClientBatch batch,
                ErrorCode error,
                long offset,
                Baseline baseline) {
            if (error == ErrorCode.NONE) {
                baseline.succeeded(TransactionalProducer.this, batch.producerEpoch(), batch);
                for (int i = 0; i < batch.count(); i++) {
                    records.acknowledged(partition, batch.firstValue() + i, offset + i);
                }
                if (!stopped && !failed) {
                    history.written(transaction);
                    lastWritten.put(
                            partition,
                            new Written(
                                    batch.firstValue() + batch.count() - 1,
                                    offset + batch.count() - 1,
                                    offset));
                    written(partition);
                }
            } else if (error.retriable()) {
                retry(partition, batch);
            } else if (error != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
                fail(error, partition);
            } else {
                ViolationException.check(
                        mayHaveForgottenSequence(partition)
                                || Exemption.EPOCH_ASSIGNED_AGAIN.appliesIf(
                                        history.epochs.mayBeReused(owner())),
                        History.SEQUENCES_GAPLESS,
                        "%s returned %s for %s",
                        partition,
                        error,
                        batch);
                abort();
            }
        }

        private void written(TopicPartition partition) {
            int left = Objects.requireNonNull(batchesLeft.get(partition)) - 1;
            if (left > 0) {
                batchesLeft.put(partition, left);
                writeNext(partition);
                return;
            }
            batchesLeft.remove(partition);
            if (batchesLeft.isEmpty()) {
                if (identity.hasEpochPerTransaction()) {
                    commitOffsets();
                } else {
                    addOffsets();
                }
            }
        }

        private void addOffsets() {
            call(
                    identity.transaction(),
                    new CoordinatorCall<>(
                            Apis.ADD_OFFSETS_TO_TXN,
                            () ->
                                    new AddOffsetsToTxnRequest()
                                            .transactionalId(identity.transactionalId())
                                            .producerId(producerId)
                                            .producerEpoch(epoch)
                                            .groupId(identity.transactionalId()),
                            AddOffsetsToTxnResponse::errorCode),
                    _ -> commitOffsets(),
                    error -> fail(error, Apis.ADD_OFFSETS_TO_TXN.key()));
        }

        private void commitOffsets() {
            call(
                    identity.group(),
                    new CoordinatorCall<>(
                            Apis.TXN_OFFSET_COMMIT, this::offsetCommit, Work::errorOf),
                    _ -> onOffsetsCommitted(),
                    error -> fail(error, Apis.TXN_OFFSET_COMMIT.key()));
        }

        private void onOffsetsCommitted() {
            if (!identity.pausesBeforeEnd()) {
                end(commits);
                return;
            }
            client.loop()
                    .schedule(
                            random.nextLong(PAUSE_MS_MAX),
                            () -> {
                                if (!stopped) {
                                    end(commits);
                                }
                            });
        }

        private TxnOffsetCommitRequest offsetCommit() {
            var partition =
                    new TxnOffsetCommitRequestPartition()
                            .partitionIndex(identity.input().partition())
                            .committedOffset(inputTo);
            var topic =
                    new TxnOffsetCommitRequestTopic()
                            .name(identity.input().topic())
                            .topicId(client.topicId(identity.input().topic()))
                            .partitions(List.of(partition));
            return new TxnOffsetCommitRequest()
                    .transactionalId(identity.transactionalId())
                    .groupId(identity.transactionalId())
                    .producerId(producerId)
                    .producerEpoch(epoch)
                    .topics(List.of(topic));
        }

        private static short errorOf(TxnOffsetCommitResponse response) {
            return response.topics().getFirst().partitions().getFirst().errorCode();
        }

        /// Handles an error after which the transaction can no longer be committed.
        ///
        /// @param of the API or the partition that has returned it
        private void fail(ErrorCode error, Object of) {
            if (failed || stopped) {
                return;
            }
            history.aborts.failed(owner(), transaction, error, of);
            if (error == ErrorCode.PRODUCER_FENCED) {
                fenced();
            } else {
                abort();
            }
        }

        private void abort() {
            if (!failed && !stopped) {
                failed = true;
                end(false);
            }
        }

        private void end(boolean commit) {
            transaction.endRequested(commit);
            Baseline baseline = baseline();
            call(
                    identity.transaction(),
                    new CoordinatorCall<>(
                            Apis.END_TXN,
                            () ->
                                    new EndTxnRequest()
                                            .transactionalId(identity.transactionalId())
                                            .producerId(producerId)
                                            .producerEpoch(epoch)
                                            .committed(commit),
                            EndTxnResponse::errorCode),
                    response -> {
                        transaction.ended(commit);
                        committed += commit ? 1 : 0;
                        if (identity.hasEpochPerTransaction()) {
                            take(response.producerId(), response.producerEpoch());
                            baseline.assigned(owner(), false);
                            next();
                        } else if (failed) {
                            // Bumps the epoch, because some batches may still be in flight.
                            initialize(producerId, epoch);
                        } else {
                            next();
                        }
                    },
                    error -> {
                        history.aborts.failed(owner(), transaction, error, Apis.END_TXN.key());
                        fenced();
                    });
        }
    }
}
