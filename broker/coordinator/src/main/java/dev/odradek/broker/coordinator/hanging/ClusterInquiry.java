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
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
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
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// The requests about hanging transactions, all of which Kafka's brokers serve too. They are sent
/// one at a time. Each future completes on the queue, and fails if any response is missing.
record ClusterInquiry(BrokerClient client, TaskQueue queue) {
    private static final int PARTITIONS_PER_REQUEST = 100;

    /// Returns the views of the producers that a coordinator lists, by producer ID.
    CompletableFuture<Map<Long, CoordinatorView>> coordinatorsOf(Set<Long> producerIds) {
        var views = new HashMap<Long, CoordinatorView>();
        TopicImage topic = client.image().get().topics().topic(InternalTopics.TRANSACTION_STATE);
        Set<Integer> brokers = topic == null ? Set.of() : byLeader(List.of(topic)).keySet();
        var request = new ListTransactionsRequest().producerIdFilters(List.copyOf(producerIds));
        return inTurn(
                        brokers.iterator(),
                        id ->
                                send(id, Apis.LIST_TRANSACTIONS, request)
                                        .thenCompose(listed -> describe(id, listed, views)))
                .thenApply(_ -> views);
    }

    private CompletableFuture<Void> describe(
            int brokerId, ListTransactionsResponse listed, Map<Long, CoordinatorView> views) {
        check(listed.errorCode(), "ListTransactions on broker " + brokerId);
        List<String> ids =
                listed.transactionStates().stream().map(each -> each.transactionalId()).toList();
        if (ids.isEmpty()) {
            return CompletableFuture.allOf();
        }
        var request =
                new DescribeTransactionsRequest()
                        .transactionalIds(ids)
                        .unknownTaggedFields(List.of(PrivateTag.EPOCH_BUMPS.field(new byte[0])));
        return send(brokerId, Apis.DESCRIBE_TRANSACTIONS, request)
                .thenAccept(response -> {
                    for (var state : response.transactionStates()) {
                        check(state.errorCode(), "DescribeTransactions on broker " + brokerId);
                        views.put(state.producerId(), CoordinatorView.of(brokerId, state));
                    }
                });
    }

    /// Raises the producer's epoch at its coordinator above `epoch`, unless the producer has
    /// changed since the view. No transaction of that epoch can then begin or commit.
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

    /// Returns the states of producers in all partitions of the cluster, by producer ID.
    CompletableFuture<Map<Long, Map<TopicPartition, ActiveProducer>>> statesOf(
            Set<Long> producerIds) {
        var states = new HashMap<Long, Map<TopicPartition, ActiveProducer>>();
        producerIds.forEach(id -> states.put(id, new TreeMap<>()));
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
                                        .thenAccept(response -> collect(response, states)))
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

    private static void collect(
            DescribeProducersResponse response,
            Map<Long, Map<TopicPartition, ActiveProducer>> states) {
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                check(partition.errorCode(), "DescribeProducers for " + id);
                for (var each : partition.activeProducers()) {
                    if (states.get(each.producerId())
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

    /// Runs a step for each item, after that of the previous one has succeeded.
    static <T> CompletableFuture<Void> inTurn(
            Iterator<T> items, Function<T, CompletableFuture<Void>> step) {
        return items.hasNext()
                ? step.apply(items.next()).thenCompose(_ -> inTurn(items, step))
                : CompletableFuture.allOf();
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
            throw new CompletionException(
                    new RequestFailedException(error, request + " returned " + error));
        }
    }
}
