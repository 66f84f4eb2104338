package dev.odradek.broker.coordinator.hanging;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Two brokers that serve the requests of a [ClusterInquiry] from logs that the test has written.
/// The code under test runs on broker 1, and broker 2 is the transaction coordinator. Requests take
/// no time.
final class ClusterAfterLoss implements AutoCloseable {
    /// The wall-clock time at which the test begins.
    static final long START_MS = 1_000_000;

    /// The usual timestamp of the open transaction's records.
    static final long WRITTEN_MS = 900_000;

    static final int STATE_PARTITION = 49;

    private static final String LISTENER = "PLAINTEXT";
    private static final int BATCHES_PER_FETCH = 50;
    private static final Api<?, ?>[] APIS = {
        Apis.LIST_TRANSACTIONS,
        Apis.DESCRIBE_TRANSACTIONS,
        Apis.INIT_PRODUCER_ID,
        Apis.DESCRIBE_PRODUCERS,
        Apis.LIST_OFFSETS,
        Apis.FETCH,
        Apis.WRITE_TXN_MARKERS
    };

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final TaskQueue queue = tasks.queue("inquiry", 1_000);
    final Partitions hosted = new Partitions();
    final TestCluster metadata;
    final PeerChannels channels;
    final ClusterInquiry inquiry;
    final ProducerCoordinator coordinator;

    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1_000));
    private final TestLogs storage = TestLogs.inMemory(tasks);
    private final Map<TopicPartition, ProducerLog> logs = new HashMap<>();
    private final List<Message> requests = new ArrayList<>();
    private Consumer<Message> interceptor = _ -> {};
    private int negotiated;

    ClusterAfterLoss() {
        this((_, _) -> new MetadataCache());
    }

    /// @param cache opens the cache that receives the metadata images
    ClusterAfterLoss(BiFunction<Clock, SimTasks, MetadataCache> cache) {
        clock.skewWallMs(START_MS - SimClock.WALL_START_MS);
        var stateTopic = new Uuid(1, 2);
        metadata =
                new TestCluster(cache.apply(clock, tasks))
                        .broker(1, LISTENER)
                        .broker(2, LISTENER)
                        .topic(TestLogs.TOPIC, TestLogs.TOPIC_ID)
                        .topic(InternalTopics.TRANSACTION_STATE, stateTopic)
                        .partition(stateTopic, STATE_PARTITION, 2, List.of(2));
        channels = new PeerChannels(peers, clock, 1);
        var client =
                new BrokerClient(
                        metadata.view()::image,
                        LISTENER,
                        (_, address) -> channels.channel("test", address),
                        30_000);
        inquiry = new ClusterInquiry(client, queue, _ -> STATE_PARTITION);
        coordinator =
                new ProducerCoordinator(
                        open(InternalTopics.TRANSACTION_STATE, STATE_PARTITION), clock);
    }

    /// Creates a partition that broker 1 leads.
    ProducerLog local() {
        ProducerLog log = ledBy(1);
        hosted.add(log.partition);
        return log;
    }

    ProducerLog ledBy(int leader) {
        int index = logs.size() - 1;
        metadata.partition(TestLogs.TOPIC_ID, index, leader, List.of(1, 2));
        return open(TestLogs.TOPIC, index);
    }

    private ProducerLog open(String topic, int index) {
        var log = new ProducerLog(storage.partition(topic, index, LogConfig.defaults()));
        logs.put(log.id(), log);
        return log;
    }

    /// Passes each response of a type to `change` before it is sent. Replaces the previous call.
    <R extends Message> void intercept(Class<R> type, Consumer<R> change) {
        interceptor =
                response -> {
                    if (type.isInstance(response)) {
                        change.accept(type.cast(response));
                    }
                };
    }

    /// Makes DescribeProducers fail for one partition.
    void failDescribeProducers(ProducerLog log, ErrorCode error) {
        intercept(
                DescribeProducersResponse.class,
                response ->
                        response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .filter(each -> each.partitionIndex() == log.id().partition())
                                .forEach(each ->
                                        each.errorCode(error.code()).activeProducers(List.of())));
    }

    void stopIntercepting() {
        interceptor = _ -> {};
    }

    <Q extends Message> List<Q> requests(Class<Q> type) {
        return requests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    void runForMs(long durationMs) {
        var isOver = new AtomicBoolean();
        queue.schedule(durationMs, () -> isOver.set(true));
        tasks.runUntil(() -> !serve() && isOver.get(), durationMs);
        do {
            tasks.runDue();
        } while (serve());
    }

    <T> T await(CompletableFuture<T> future) {
        runForMs(0);
        assertThat(future).isDone();
        return future.join();
    }

    /// Awaits a future that must fail because of a request, and returns the error.
    ErrorCode awaitError(CompletableFuture<?> future) {
        runForMs(0);
        return ((RequestFailedException) future.exceptionNow()).error();
    }

    /// Responds to the requests that have arrived, and returns whether there were any.
    private boolean serve() {
        boolean hasServed = false;
        for (int i = 0; i < peers.connectAttempts(); i++) {
            FakePeers.Link link = peers.get(i);
            while (link.pendingRequests() > 0) {
                hasServed = true;
                if (i == negotiated) {
                    negotiated++;
                    link.negotiateVersions(12, APIS);
                } else {
                    FakePeers.Received received = link.next();
                    Message response = respondTo(received.read(received.api()));
                    interceptor.accept(response);
                    link.respond(received, response);
                }
            }
        }
        return hasServed;
    }

    private Message respondTo(Message received) {
        requests.add(received);
        assertThat(requests.size()).as("the number of requests").isLessThan(2_000);
        return switch (received) {
            case ListTransactionsRequest request -> coordinator.list(request);
            case DescribeTransactionsRequest _ -> coordinator.describe();
            case InitProducerIdRequest request -> coordinator.init(request);
            case DescribeProducersRequest request -> describeProducers(request);
            case ListOffsetsRequest request -> listOffsets(request.topics().getFirst());
            case FetchRequest request -> fetch(request.topics().getFirst());
            case WriteTxnMarkersRequest request -> writeMarkers(request);
            default -> throw new AssertionError(received);
        };
    }

    private DescribeProducersResponse describeProducers(DescribeProducersRequest request) {
        var response = new DescribeProducersResponse();
        for (var topic : request.topics()) {
            var described = new DescribeProducersResponse.TopicResponse().name(topic.name());
            response.topics().add(described);
            for (int index : topic.partitionIndexes()) {
                var partition =
                        new DescribeProducersResponse.PartitionResponse().partitionIndex(index);
                described.partitions().add(partition);
                for (var each : log(topic.name(), index).partition.log().activeProducers()) {
                    partition
                            .activeProducers()
                            .add(
                                    new DescribeProducersResponse.ProducerState()
                                            .producerId(each.producerId())
                                            .producerEpoch(each.epoch())
                                            .lastSequence(each.lastSequence())
                                            .lastTimestamp(each.lastTimestampMs())
                                            .coordinatorEpoch(each.coordinatorEpoch())
                                            .currentTxnStartOffset(each.transactionFirstOffset()));
                }
            }
        }
        return response;
    }

    private ListOffsetsResponse listOffsets(ListOffsetsRequest.ListOffsetsTopic topic) {
        var wanted = topic.partitions().getFirst();
        PartitionLog log = log(topic.name(), wanted.partitionIndex()).partition.log();
        long offset;
        if (wanted.timestamp() < 0) {
            offset =
                    wanted.timestamp() == LogTail.LATEST
                            ? log.logEndOffset()
                            : log.logStartOffset();
        } else {
            var found = log.offsetForTimestamp(wanted.timestamp());
            offset = found == null ? -1 : found.offset();
        }
        var partition = new ListOffsetsResponse.ListOffsetsPartitionResponse().offset(offset);
        return new ListOffsetsResponse()
                .topics(
                        List.of(
                                new ListOffsetsResponse.ListOffsetsTopicResponse()
                                        .partitions(List.of(partition))));
    }

    private FetchResponse fetch(FetchRequest.FetchTopic topic) {
        var wanted = topic.partitions().getFirst();
        ProducerLog log = log(topic.topic(), wanted.partition());
        long offset = wanted.fetchOffset();
        log.lowestFetched = log.lowestFetched < 0 ? offset : Math.min(log.lowestFetched, offset);
        var partition =
                new FetchResponse.PartitionData()
                        .records(new BufferedRecords(log.read(offset, BATCHES_PER_FETCH)));
        return new FetchResponse()
                .responses(
                        List.of(
                                new FetchResponse.FetchableTopicResponse()
                                        .partitions(List.of(partition))));
    }

    private WriteTxnMarkersResponse writeMarkers(WriteTxnMarkersRequest request) {
        for (var each : request.markers()) {
            var marker = new EndTxnMarker(each.transactionResult(), each.coordinatorEpoch());
            for (var topic : each.topics()) {
                for (int index : topic.partitionIndexes()) {
                    log(topic.name(), index)
                            .append(
                                    ControlRecords.markerBatch(
                                            each.producerId(),
                                            each.producerEpoch(),
                                            clock.wallMs(),
                                            marker));
                }
            }
        }
        return Apis.WRITE_TXN_MARKERS.errorReply(request, (short) 2, ErrorCode.NONE);
    }

    private ProducerLog log(String topic, int index) {
        return requireNonNull(logs.get(new TopicPartition(topic, index)));
    }

    @Override
    public void close() {
        storage.close();
    }
}
