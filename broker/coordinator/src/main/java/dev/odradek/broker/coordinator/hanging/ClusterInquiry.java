package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.log.ActiveProducer;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sends the requests with which a partition leader investigates hanging transactions. It uses only
/// APIs that Kafka's brokers serve too. The requests are sent one at a time, and each future
/// completes on `queue`.
///
/// @param statePartitions maps a transactional ID to its partition of `__transaction_state`
record ClusterInquiry(BrokerClient client, TaskQueue queue, ToIntFunction<String> statePartitions) {
    private static final int PARTITIONS_PER_REQUEST = 100;
    private static final int FETCH_BYTES = 256 * 1024;
    private static final int FETCH_WAIT_MS = 500;

    /// The result of querying all transaction coordinators for some producers.
    ///
    /// @param views the state of each producer that a coordinator lists, by producer ID
    /// @param failures one for each broker whose query has failed, and which may therefore
    ///   coordinate a producer that is missing from `views`
    record Coordinators(Map<Long, CoordinatorView> views, List<RequestFailedException> failures) {}

    /// The result of DescribeProducers for all partitions of the cluster.
    ///
    /// @param byProducer the state of each requested producer ID in the partitions that know it
    /// @param failures the partitions that could not be queried, each with the error
    record ProducerStates(
            Map<Long, Map<TopicPartition, ActiveProducer>> byProducer,
            Map<TopicPartition, RequestFailedException> failures) {
        Map<TopicPartition, ActiveProducer> of(long producerId) {
            return byProducer.getOrDefault(producerId, Map.of());
        }

        /// Returns the timestamp of the last marker whose producer any partition has expired early,
        /// or -1.
        long expiredEarlyUntilMs() {
            return of(ActiveProducer.PLACEHOLDER_ID).values().stream()
                    .mapToLong(ActiveProducer::lastTimestampMs)
                    .reduce(-1, Math::max);
        }
    }

    CompletableFuture<Coordinators> coordinatorsOf(Set<Long> producerIds) {
        var failures = new ArrayList<RequestFailedException>();
        var views = new HashMap<Long, CoordinatorView>();
        TopicImage topic = client.image().get().topics().topic(InternalTopics.TRANSACTION_STATE);
        Set<Integer> brokers = topic == null ? Set.of() : byLeader(List.of(topic)).keySet();
        var request = new ListTransactionsRequest().producerIdFilters(List.copyOf(producerIds));
        return inTurn(
                        brokers.iterator(),
                        id ->
                                send(id, Apis.LIST_TRANSACTIONS, request)
                                        .thenCompose(listed -> describe(id, listed, views))
                                        .exceptionally(onFailure(failures::add)))
                .thenApply(_ -> new Coordinators(views, failures));
    }

    private CompletableFuture<Void> describe(
            int brokerId, ListTransactionsResponse listed, Map<Long, CoordinatorView> views) {
        check(listed.errorCode(), "ListTransactions on broker " + brokerId);
        List<String> ids =
                listed.transactionStates().stream().map(each -> each.transactionalId()).toList();
        if (ids.isEmpty()) {
            return CompletableFuture.allOf();
        }
        var request = new DescribeTransactionsRequest().transactionalIds(ids);
        return send(brokerId, Apis.DESCRIBE_TRANSACTIONS, request)
                .thenAccept(response -> {
                    for (var state : response.transactionStates()) {
                        check(state.errorCode(), "DescribeTransactions on broker " + brokerId);
                        views.put(state.producerId(), CoordinatorView.of(brokerId, state));
                    }
                });
    }

    /// Fences a producer: raises its epoch at the coordinator above `epoch` with InitProducerId
    /// requests, so that no transaction of that epoch can begin or commit. The coordinator rejects
    /// them if the producer's ID or epoch has changed since `view` was read.
    CompletableFuture<Void> fence(CoordinatorView view, short epoch) {
        return inTurn(
                IntStream.rangeClosed(view.epoch(), epoch).iterator(),
                current -> {
                    var request =
                            new InitProducerIdRequest()
                                    .transactionalId(view.transactionalId())
                                    .transactionTimeoutMs(view.timeoutMs())
                                    .producerId(view.producerId())
                                    .producerEpoch(current.shortValue());
                    return send(view.brokerId(), Apis.INIT_PRODUCER_ID, request)
                            .thenAccept(response ->
                                    check(
                                            response.errorCode(),
                                            "InitProducerId on broker " + view.brokerId()));
                });
    }

    /// Returns the states of producers in all partitions of the cluster.
    CompletableFuture<ProducerStates> statesOf(Set<Long> producerIds) {
        var states = new ProducerStates(new HashMap<>(), new TreeMap<>());
        if (producerIds.isEmpty()) {
            return CompletableFuture.completedFuture(states);
        }
        producerIds.forEach(id -> states.byProducer.put(id, new TreeMap<>()));
        states.byProducer.put(ActiveProducer.PLACEHOLDER_ID, new TreeMap<>());
        var requests = new ArrayList<Map.Entry<Integer, List<TopicPartition>>>();
        byLeader(client.image().get().topics().byId().values())
                .forEach((leader, partitions) ->
                        partitions.stream()
                                .gather(Gatherers.windowFixed(PARTITIONS_PER_REQUEST))
                                .forEach(some -> requests.add(Map.entry(leader, some))));
        return inTurn(
                        requests.iterator(),
                        each ->
                                send(
                                                each.getKey(),
                                                Apis.DESCRIBE_PRODUCERS,
                                                producersRequest(each.getValue()))
                                        .thenAccept(response -> collect(response, states))
                                        .exceptionally(
                                                onFailure(failure ->
                                                        each.getValue()
                                                                .forEach(id ->
                                                                        states.failures.put(
                                                                                id, failure)))))
                .thenApply(_ -> states);
    }

    private static DescribeProducersRequest producersRequest(List<TopicPartition> partitions) {
        var topics = new LinkedHashMap<String, TopicRequest>();
        for (TopicPartition id : partitions) {
            topics.computeIfAbsent(id.topic(), name -> new TopicRequest().name(name))
                    .partitionIndexes()
                    .add(id.partition());
        }
        return new DescribeProducersRequest().topics(List.copyOf(topics.values()));
    }

    private static void collect(DescribeProducersResponse response, ProducerStates states) {
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                ErrorCode error = ErrorCode.of(partition.errorCode());
                if (error != ErrorCode.NONE) {
                    states.failures.put(
                            id,
                            new RequestFailedException(
                                    error, "DescribeProducers for " + id + " returned " + error));
                }
                for (var each : partition.activeProducers()) {
                    if (states.byProducer.get(each.producerId())
                            instanceof Map<TopicPartition, ActiveProducer> own) {
                        own.put(
                                id,
                                new ActiveProducer(
                                        each.producerId(),
                                        (short) each.producerEpoch(),
                                        each.lastSequence(),
                                        each.lastTimestamp(),
                                        each.coordinatorEpoch(),
                                        each.currentTxnStartOffset()));
                    }
                }
            }
        }
    }

    TopicPartition statePartitionOf(String transactionalId) {
        return new TopicPartition(
                InternalTopics.TRANSACTION_STATE, statePartitions.applyAsInt(transactionalId));
    }

    /// Returns a partition's leader epoch from this broker's metadata, or -1 if the partition is
    /// deleted.
    int leaderEpochOf(TopicPartition id) {
        return registrationOf(id) instanceof PartitionRegistration known ? known.leaderEpoch() : -1;
    }

    private int leaderOf(TopicPartition id) {
        return registrationOf(id) instanceof PartitionRegistration known
                ? known.leader()
                : PartitionRegistration.NO_LEADER;
    }

    private @Nullable PartitionRegistration registrationOf(TopicPartition id) {
        return client.image().get().topics().partition(id.topic(), id.partition());
    }

    /// Returns the offset that ListOffsets finds for a timestamp, or -1 if all records are older.
    CompletableFuture<Long> offsetAt(TopicPartition id, long timestampMs) {
        var partition =
                new ListOffsetsPartition()
                        .partitionIndex(id.partition())
                        .currentLeaderEpoch(leaderEpochOf(id))
                        .timestamp(timestampMs);
        var topic = new ListOffsetsTopic().name(id.topic()).partitions(List.of(partition));
        var request =
                new ListOffsetsRequest()
                        .replicaId(-1)
                        .timeoutMs(client.timeoutMs())
                        .topics(List.of(topic));
        return send(leaderOf(id), Apis.LIST_OFFSETS, request)
                .thenApply(response -> {
                    var result = response.topics().getFirst().partitions().getFirst();
                    check(result.errorCode(), "ListOffsets for " + id);
                    return result.offset();
                });
    }

    /// Returns some batches from an offset on, as a `read_uncommitted` consumer receives them.
    CompletableFuture<ByteBuf> fetch(TopicPartition id, long offset) {
        TopicImage known = client.image().get().topics().topic(id.topic());
        var partition =
                new FetchPartition()
                        .partition(id.partition())
                        .currentLeaderEpoch(leaderEpochOf(id))
                        .fetchOffset(offset)
                        .partitionMaxBytes(FETCH_BYTES);
        var topic =
                new FetchTopic()
                        .topic(id.topic())
                        .topicId(known == null ? Uuid.ZERO : known.id())
                        .partitions(List.of(partition));
        var request =
                new FetchRequest()
                        .maxBytes(FETCH_BYTES)
                        .minBytes(1)
                        .maxWaitMs(FETCH_WAIT_MS)
                        .sessionEpoch(-1)
                        .topics(List.of(topic));
        return send(leaderOf(id), Apis.FETCH, request)
                .thenApply(response -> {
                    check(response.errorCode(), "Fetch from " + id);
                    // A throttled Fetch response has no partitions, so treat it as an empty read.
                    if (response.responses().isEmpty()) {
                        return Unpooled.EMPTY_BUFFER;
                    }
                    var result = response.responses().getFirst().partitions().getFirst();
                    check(result.errorCode(), "Fetch from " + id);
                    return BufferedRecords.bufferOf(result.records());
                });
    }

    private static Map<Integer, List<TopicPartition>> byLeader(Collection<TopicImage> topics) {
        var led = new TreeMap<Integer, List<TopicPartition>>();
        for (TopicImage topic : topics) {
            topic.partitions()
                    .forEach((index, partition) ->
                            led.computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
                                    .add(new TopicPartition(topic.name(), index)));
        }
        return led;
    }

    /// Runs an asynchronous step for each item, one after another. The first failure skips the
    /// remaining items, and fails the returned future.
    static <T> CompletableFuture<Void> inTurn(
            Iterator<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> done = CompletableFuture.allOf();
        while (items.hasNext()) {
            T item = items.next();
            done = done.thenCompose(_ -> step.apply(item));
        }
        return done;
    }

    /// Returns a handler for [CompletableFuture#exceptionally] that passes a
    /// [RequestFailedException] to `action` and lets the future succeed. Any other exception is a
    /// bug, and is thrown again.
    static Function<Throwable, @Nullable Void> onFailure(Consumer<RequestFailedException> action) {
        return thrown -> {
            if (!(thrown.getCause() instanceof RequestFailedException failure)) {
                throw new CompletionException(thrown);
            }
            action.accept(failure);
            return null;
        };
    }

    static CompletionException failure(ErrorCode error, String reason) {
        return new CompletionException(new RequestFailedException(error, reason));
    }

    private <Q extends Message, R extends Message> CompletableFuture<R> send(
            int brokerId, Api<Q, R> api, Q request) {
        var result = new CompletableFuture<R>();
        Consumer<RequestFailedException> fail =
                failure -> queue.tryExecute(() -> result.completeExceptionally(failure));
        if (brokerId == PartitionRegistration.NO_LEADER) {
            fail.accept(
                    new RequestFailedException(
                            ErrorCode.LEADER_NOT_AVAILABLE, "a partition has no leader"));
        } else {
            client.send(
                    brokerId,
                    api,
                    request,
                    response -> queue.tryExecute(() -> result.complete(response)),
                    fail);
        }
        return result;
    }

    private static void check(short errorCode, String request) {
        ErrorCode error = ErrorCode.of(errorCode);
        if (error != ErrorCode.NONE) {
            throw failure(error, request + " returned " + error);
        }
    }
}
