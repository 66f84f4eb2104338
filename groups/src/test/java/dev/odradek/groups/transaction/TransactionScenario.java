package dev.odradek.groups.transaction;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioTimers;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One transaction coordinator shard with an in-memory log and a manual clock, in a fake cluster
/// whose marker responses the test controls.
final class TransactionScenario implements TransactionCluster {
    static final TopicPartition P = new TopicPartition("t", 0);
    static final TopicPartition Q = new TopicPartition("u", 3);
    static final int TIMEOUT_MS = 60_000;
    static final int TIMEOUT_MS_MAX = 900_000;
    static final int CHECK_MS = 10_000;
    static final int EXPIRATION_MS = 604_800_000;
    static final int BROKER_WAIT_MS = 100;

    /// A producer ID and epoch, as held by a client.
    record Producer(long id, short epoch) {
        Producer(long id, int epoch) {
            this(id, (short) epoch);
        }
    }

    private record Client(int apiVersion, boolean isThisBroker) implements ClientContext {
        @Override
        public String clientId() {
            return "client";
        }

        @Override
        public String clientHost() {
            return "/127.0.0.1";
        }
    }

    private final TransactionCoordinatorSettings settings =
            new TransactionCoordinatorSettings(
                    TIMEOUT_MS_MAX, CHECK_MS, false, EXPIRATION_MS, 3_600_000, BROKER_WAIT_MS);
    private final OperationTable<TransactionCoordinatorShard> operations =
            TransactionOperations.of(settings);
    private final ScenarioTimers timers = new ScenarioTimers();
    private final ArrayDeque<Runnable> reentries = new ArrayDeque<>();
    private final List<CoordinatorRecord> log = new ArrayList<>();
    private final List<TransactionMarkers> markers = new ArrayList<>();
    private final List<Runnable> pendingMarkers = new ArrayList<>();
    private final List<ProducerIdCallback> pendingProducerIds = new ArrayList<>();
    private final Map<TopicPartition, ErrorCode> markerErrors = new HashMap<>();
    private final ShardCore<TransactionCoordinatorShard> shard;
    private final int coordinatorEpoch;

    /// The wall clock time at timer time zero.
    private long startMs;

    private long producerIds = 1_000;
    private int batches;
    private short transactionVersion;
    private boolean autoCompleteMarkers = true;
    private boolean autoAllocate = true;
    private boolean autoCommit = true;
    private boolean autoAppend = true;
    private @Nullable ErrorCode appendError;
    private @Nullable ErrorCode producerIdError;

    TransactionScenario(int transactionVersion) {
        this(transactionVersion, 0, List.of(), 0, 1_000_000_000_000L);
    }

    /// @param uncommitted the number of uncommitted records at the end of the log
    private TransactionScenario(
            int transactionVersion,
            int coordinatorEpoch,
            List<CoordinatorRecord> initialLog,
            int uncommitted,
            long wallMs) {
        this.startMs = wallMs;
        this.transactionVersion = (short) transactionVersion;
        this.coordinatorEpoch = coordinatorEpoch;
        var undo = new UndoLog();
        var context = new ShardContext(undo, coordinatorEpoch, this::reenter, _ -> {});
        shard =
                new ShardCore<>(
                        new TransactionCoordinatorShard(settings, this, context),
                        undo,
                        timers,
                        TransactionRecordCodec.INSTANCE,
                        new ShardCore.Limits(BatchLimit.ofBytes(100_000), 30_000));
        log.addAll(initialLog);
        for (int i = 0; i < log.size(); i++) {
            if (i >= log.size() - uncommitted) {
                shard.replayUncommitted(i + 1L);
            }
            shard.replay(i, -1, log.get(i));
        }
        autoCommit = uncommitted == 0;
        shard.loaded(wallMs, log.size(), log.size() - uncommitted);
        settle();
    }

    /// Returns a coordinator that has loaded one record of transactional ID `x`.
    static TransactionScenario loading(int transactionVersion, TransactionLogValue value) {
        var record = CoordinatorRecord.of(TransactionMetadata.key("x"), value, 1);
        return new TransactionScenario(transactionVersion, 0, List.of(record), 0, 1_000_000);
    }

    void setTransactionVersion(int version) {
        transactionVersion = (short) version;
    }

    /// Returns a new coordinator that has loaded this scenario's log.
    TransactionScenario failover() {
        return failover(0);
    }

    TransactionScenario failover(int uncommitted) {
        var next =
                new TransactionScenario(
                        transactionVersion, coordinatorEpoch + 1, log, uncommitted, wallMs());
        next.producerIds = producerIds + 1_000;
        return next;
    }

    private void reenter(ResponseFuture<?> waiting, Consumer<CoordinatorResult> decision) {
        reentries.add(() -> shard.execute(wallMs(), (_, result) -> decision.accept(result)));
    }

    /// Runs pending operations and then appends their records, in the same order as the shard's
    /// real driver.
    private void settle() {
        while (true) {
            Runnable next = reentries.poll();
            if (next != null) {
                next.run();
            } else if (shard.pending().isEmpty() || !autoAppend) {
                return;
            } else if (appendError != null) {
                shard.appendFailed(wallMs(), appendError);
            } else {
                batches++;
                shard.pending().forEach(record -> log.add(decoded(record)));
                shard.appended(wallMs(), log.size() - 1);
                if (autoCommit) {
                    shard.committed(wallMs(), log.size());
                }
            }
        }
    }

    private static CoordinatorRecord decoded(EncodedRecord record) {
        byte[] value = record.value();
        var decoded =
                TransactionRecordCodec.INSTANCE.decode(
                        Unpooled.wrappedBuffer(record.key()),
                        value == null ? null : Unpooled.wrappedBuffer(value));
        if (decoded == null) {
            throw new AssertionError("The shard wrote a record of unknown type");
        }
        return decoded;
    }

    // TransactionCluster implementation.

    @Override
    public short transactionVersion() {
        return transactionVersion;
    }

    @Override
    public int offsetsPartitionOf(String groupId) {
        return groupId.length();
    }

    @Override
    public void nextProducerId(ProducerIdCallback callback) {
        if (!autoAllocate) {
            pendingProducerIds.add(callback);
        } else if (producerIdError == null) {
            callback.onProducerId(producerIds++, ErrorCode.NONE);
        } else {
            callback.onProducerId(-1, producerIdError);
        }
    }

    @Override
    public void writeMarkers(
            TransactionMarkers sent, Consumer<Map<TopicPartition, ErrorCode>> onResponse) {
        markers.add(sent);
        Runnable respond =
                () ->
                        sent.partitions()
                                .forEach(partition ->
                                        onResponse.accept(
                                                Map.of(
                                                        partition,
                                                        markerErrors.getOrDefault(
                                                                partition, ErrorCode.NONE))));
        if (autoCompleteMarkers) {
            respond.run();
        } else {
            pendingMarkers.add(respond);
        }
    }

    // Test controls.

    void setAutoCommit(boolean value) {
        autoCommit = value;
        if (value) {
            commitUntil(log.size());
        }
    }

    void commitUntil(int offset) {
        shard.committed(wallMs(), offset);
        settle();
    }

    /// Sets whether records are appended. While false, they stay pending.
    void setAutoAppend(boolean value) {
        autoAppend = value;
        settle();
    }

    void failAppends(@Nullable ErrorCode error) {
        appendError = error;
    }

    void failProducerIds(@Nullable ErrorCode error) {
        producerIdError = error;
    }

    /// Sets whether producer IDs are allocated. While false, the requests for them stay pending.
    void allocateProducerIds(boolean value) {
        autoAllocate = value;
        if (value) {
            pendingProducerIds.forEach(this::nextProducerId);
            pendingProducerIds.clear();
            settle();
        }
    }

    /// Sets the error that marker writes to the partition return, or NONE for success.
    void setMarkerError(TopicPartition partition, ErrorCode error) {
        markerErrors.put(partition, error);
    }

    void completeMarkers(boolean value) {
        autoCompleteMarkers = value;
        if (value) {
            List<Runnable> responses = List.copyOf(pendingMarkers);
            pendingMarkers.clear();
            responses.forEach(Runnable::run);
            settle();
        }
    }

    /// Responds twice to every pending marker request, as may happen after a lost connection.
    void completeMarkersTwice() {
        pendingMarkers.addAll(List.copyOf(pendingMarkers));
        completeMarkers(true);
    }

    void setClockBack(long ms) {
        startMs -= ms;
    }

    /// Passes a commit marker to the shard, as if its log contained one.
    void replayMarker(long producerId) {
        shard.execute(wallMs(), (transactions, _) -> transactions.replayMarker(producerId, true));
    }

    void unload() {
        shard.unload(wallMs());
    }

    /// Advances the clock and fires expired timers in order.
    void advance(long ms) {
        timers.advance(
                ms,
                timer -> {
                    shard.onTimer(wallMs(), timer);
                    settle();
                });
    }

    // State for assertions.

    List<CoordinatorRecord> log() {
        return log;
    }

    long wallMs() {
        return startMs + timers.nowMs();
    }

    /// Returns the number of appended batches.
    int batches() {
        return batches;
    }

    /// Returns every attempt to write markers, in order.
    List<TransactionMarkers> markers() {
        return markers;
    }

    TransactionLogValue lastValue() {
        var value = (TransactionLogValue) log.getLast().value();
        if (value == null) {
            throw new AssertionError("The last record is a tombstone");
        }
        return value;
    }

    /// Returns the transaction states in the log, in order.
    List<TransactionState> states() {
        return log.stream()
                .map(record -> (TransactionLogValue) record.value())
                .map(value -> value == null ? null : TransactionState.of(value.transactionStatus()))
                .map(state -> state == null ? TransactionState.DEAD : state)
                .toList();
    }

    // Client requests.

    <Q extends Message, R extends Message> CapturedResponse<R> send(
            Api<Q, R> api, int version, Q request) {
        return send(api, new Client(version, false), request);
    }

    private <Q extends Message, R extends Message> CapturedResponse<R> send(
            Api<Q, R> api, Client client, Q request) {
        int version = client.apiVersion();
        var pending = new CapturedResponse<R>();
        var operation = operations.of(api);
        var future =
                new ResponseFuture<R>() {
                    @Override
                    public void complete(R response) {
                        pending.complete(response);
                    }

                    @Override
                    public void fail(ErrorCode error) {
                        pending.complete(operation.errorResponse(request, version, error));
                    }
                };
        ErrorCode error = operation.check(request, version);
        if (error != ErrorCode.NONE) {
            future.fail(error);
        } else {
            shard.execute(
                    wallMs(),
                    (transactions, result) ->
                            operation.handle(transactions, client, request, future, result));
            settle();
        }
        return pending;
    }

    CapturedResponse<InitProducerIdResponse> sendInit(@Nullable Producer known) {
        var request = new InitProducerIdRequest().transactionalId("x");
        if (known != null) {
            request.producerId(known.id()).producerEpoch(known.epoch());
        } else {
            request.producerId(-1).producerEpoch((short) -1);
        }
        return send(Apis.INIT_PRODUCER_ID, 5, request.transactionTimeoutMs(TIMEOUT_MS));
    }

    Producer init() {
        return producer(sendInit(null));
    }

    static Producer producer(CapturedResponse<InitProducerIdResponse> pending) {
        InitProducerIdResponse response = pending.get();
        if (response.errorCode() != 0) {
            throw new AssertionError(ErrorCode.of(response.errorCode()));
        }
        return new Producer(response.producerId(), response.producerEpoch());
    }

    static ErrorCode error(CapturedResponse<InitProducerIdResponse> pending) {
        return ErrorCode.of(pending.get().errorCode());
    }

    private static List<AddPartitionsToTxnTopic> topics(TopicPartition partition) {
        return List.of(
                new AddPartitionsToTxnTopic()
                        .name(partition.topic())
                        .partitions(List.of(partition.partition())));
    }

    CapturedResponse<AddPartitionsToTxnResponse> sendAdd(
            int version, Producer producer, TopicPartition partition) {
        return send(
                Apis.ADD_PARTITIONS_TO_TXN,
                version,
                new AddPartitionsToTxnRequest()
                        .v3AndBelowTransactionalId("x")
                        .v3AndBelowProducerId(producer.id())
                        .v3AndBelowProducerEpoch(producer.epoch())
                        .v3AndBelowTopics(topics(partition)));
    }

    /// Sends AddPartitionsToTxn as the local broker does on behalf of a producer.
    CapturedResponse<AddPartitionsToTxnResponse> sendAddFromLocalBroker(
            Producer producer, boolean verifyOnly, TopicPartition partition) {
        return sendAddFromLocalBroker(new Client(5, true), producer, verifyOnly, partition);
    }

    /// Sends AddPartitionsToTxn as another broker.
    CapturedResponse<AddPartitionsToTxnResponse> sendAddFromRemoteBroker(
            Producer producer, TopicPartition partition) {
        return sendAddFromLocalBroker(new Client(5, false), producer, false, partition);
    }

    CapturedResponse<AddPartitionsToTxnResponse> sendVerification(
            int apiVersion, Producer producer, TopicPartition partition) {
        return sendAddFromLocalBroker(new Client(apiVersion, false), producer, true, partition);
    }

    private CapturedResponse<AddPartitionsToTxnResponse> sendAddFromLocalBroker(
            Client broker, Producer producer, boolean verifyOnly, TopicPartition partition) {
        return send(
                Apis.ADD_PARTITIONS_TO_TXN,
                broker,
                new AddPartitionsToTxnRequest()
                        .transactions(
                                List.of(
                                        new AddPartitionsToTxnTransaction()
                                                .transactionalId("x")
                                                .producerId(producer.id())
                                                .producerEpoch(producer.epoch())
                                                .verifyOnly(verifyOnly)
                                                .topics(topics(partition)))));
    }

    static ErrorCode added(CapturedResponse<AddPartitionsToTxnResponse> pending) {
        AddPartitionsToTxnResponse response = pending.get();
        var topics =
                response.resultsByTransaction().isEmpty()
                        ? response.resultsByTopicV3AndBelow()
                        : response.resultsByTransaction().getFirst().topicResults();
        return ErrorCode.of(topics.getFirst().resultsByPartition().getFirst().partitionErrorCode());
    }

    ErrorCode add(Producer producer, TopicPartition partition) {
        return added(
                transactionVersion >= 2
                        ? sendAddFromLocalBroker(producer, false, partition)
                        : sendAdd(3, producer, partition));
    }

    CapturedResponse<EndTxnResponse> sendEnd(int version, Producer producer, boolean committed) {
        return send(
                Apis.END_TXN,
                version,
                new EndTxnRequest()
                        .transactionalId("x")
                        .producerId(producer.id())
                        .producerEpoch(producer.epoch())
                        .committed(committed));
    }

    /// @return the producer ID and epoch for the next transaction
    Producer end(Producer producer, boolean committed) {
        EndTxnResponse response =
                sendEnd(transactionVersion >= 2 ? 5 : 4, producer, committed).get();
        if (response.errorCode() != 0) {
            throw new AssertionError(ErrorCode.of(response.errorCode()));
        }
        return transactionVersion >= 2
                ? new Producer(response.producerId(), response.producerEpoch())
                : producer;
    }

    ErrorCode endError(int version, Producer producer, boolean committed) {
        return ErrorCode.of(sendEnd(version, producer, committed).get().errorCode());
    }

    DescribeTransactionsResponse.TransactionState describe(String transactionalId) {
        return send(
                        Apis.DESCRIBE_TRANSACTIONS,
                        0,
                        new DescribeTransactionsRequest()
                                .transactionalIds(List.of(transactionalId)))
                .get()
                .transactionStates()
                .getFirst();
    }

    String state() {
        return describe("x").transactionState();
    }
}
