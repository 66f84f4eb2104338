package dev.odradek.broker.simulation.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.FrameFilter;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimHost;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.message.RequestHeader;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/// The base of the tests that show what settings do, on whole nodes in virtual time.
///
/// Settings are given as `name=value`, separated by spaces. The prefix `topic:` configures
/// [#TOPIC], and `group:` configures [#GROUP]. All others have their defaults, except for [#BASE].
public abstract class SettingsFixture {
    public static final String TOPIC = "t";
    public static final String GROUP = "g";
    public static final Path DATA = Path.of("/data");
    public static final long HOUR_MS = 3_600_000;

    /// An idle cluster is cheap to simulate, and one coordinator partition is quick to create.
    private static final String BASE =
            "metadata.max.idle.interval.ms=0 transaction.state.log.num.partitions=1"
                    + " share.coordinator.state.topic.num.partitions=1";

    /// The settings that a [ClusterPlan] tunes for random workloads.
    private static final Pattern TUNED =
            Pattern.compile("^(group|replica|min|default|transaction\\.abort)\\.|snapshot|prune");

    private static final long WAIT_MS_MAX = 400_000;
    private static final long POLL_MS = 100;
    private static final int RECORDED_FRAME_BYTES_MAX = 2_000;

    /// A request as a node received it.
    public record Received<Q>(int nodeId, long atMs, Q request) {}

    @SuppressWarnings("NullAway.Init")
    public // Each test starts it with its own settings.
    SimCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private ClusterClient client;

    private final List<SimCluster> clusters = new ArrayList<>();
    private final List<Received<ByteBuf>> frames = new ArrayList<>();
    private final Map<String, String> topicConfigs = new TreeMap<>();
    private long skippedMs;

    @AfterEach
    void closeClusters() {
        clusters.forEach(SimCluster::close);
    }

    // --- The cluster -----------------------------------------------------------------------------

    /// Starts one node, with one partition of [#TOPIC]. It replaces any earlier cluster.
    void start(String settings) {
        launch(setup(1, 1, settings));
        createTopic(TOPIC, 1, 1);
    }

    /// Starts three brokers. Node 1 is the controller, and [#TOPIC] has leader 2 and follower 3.
    void startReplicated(String settings) {
        launch(setup(1, 3, settings));
        createTopic(TOPIC, 1, 2, 3);
    }

    /// @param controllers the number of brokers that are also controllers
    public ClusterSetup setup(int controllers, int brokers, String settings) {
        var setup =
                new ClusterSetup(new ClusterPlan(controllers, true, brokers, 1, 1, false, 30_000));
        setup.isUnset = TUNED.asPredicate();
        topicConfigs.clear();
        Map<String, String> groupConfigs = new TreeMap<>();
        setup.groupConfigs.put(GROUP, groupConfigs);
        for (String setting : (BASE + " " + settings).trim().split("\\s+", -1)) {
            String[] pair = setting.replaceFirst("^(topic|group):", "").split("=", 2);
            Map<String, String> target =
                    setting.startsWith("topic:")
                            ? topicConfigs
                            : setting.startsWith("group:") ? groupConfigs : setup.settings;
            target.put(pair[0], pair[1]);
        }
        return setup;
    }

    /// Starts the nodes that are not spares, and waits until they serve.
    public void launch(ClusterSetup setup) {
        skippedMs = 0;
        frames.clear();
        cluster = new SimCluster(setup, new SplittableRandom(1));
        clusters.add(cluster);
        for (ClusterNode node : cluster.fleet.all()) {
            node.observe(_ -> recorder(node.id));
            prepare(node);
        }
        cluster.start();
        client = cluster.newClient();
        await(() -> setup.initialBrokerIds().stream().allMatch(id -> node(id).isServing()));
    }

    /// Called for each node before its first start.
    void prepare(ClusterNode node) {}

    public ClusterNode node(int id) {
        return cluster.node(id);
    }

    ClusterNode activeController() {
        return cluster.state.nodes().stream()
                .filter(node ->
                        node.balancerStatus() instanceof BalancerStatus status && status.isActive())
                .findFirst()
                .orElseThrow();
    }

    SimDisk disk() {
        return node(1).machine.disk();
    }

    /// Starts a spare, and waits until it serves.
    void startSpare(int id) {
        cluster.fleet.join(node(id));
        await(node(id)::isServing);
    }

    /// Shuts a node down cleanly, and waits until it serves again.
    public void restart(int id) {
        node(id).restart();
        await(node(id)::isServing);
    }

    /// Returns the number of the calls that node 1 makes from now on, to paths that contain `part`.
    LongSupplier countDiskCalls(DiskCall kind, String part) {
        var count = new AtomicLong();
        disk().onCall((call, path) -> {
            if (call == kind && path.toString().contains(part)) {
                count.incrementAndGet();
            }
        });
        return count::get;
    }

    /// Delays what one node sends to another during the next second by a minute. Connections that
    /// open later are not affected.
    void delayResponses(int from, int to) {
        SimHost sender = node(from).machine.host();
        SimHost receiver = node(to).machine.host();
        cluster.network.quality(sender, receiver, new LinkQuality(60_000_000_000L, 0, 0, 0));
        run(1_000);
        cluster.network.quality(sender, receiver, LinkQuality.GOOD);
    }

    // --- Time ------------------------------------------------------------------------------------

    public long nowMs() {
        return cluster.clock.monotonicMs();
    }

    public long wallMs() {
        return cluster.clock.wallMs() + skippedMs;
    }

    public void run(long durationMs) {
        cluster.timeline.runFor(durationMs);
    }

    /// Advances only the wall clocks, which costs nothing.
    public void skip(long durationMs) {
        skippedMs += durationMs;
        cluster.fleet.all().forEach(node -> node.machine.skewWallMs(skippedMs));
    }

    /// @param condition checked after each step; it must not send requests
    public void await(BooleanSupplier condition) {
        assertThat(cluster.timeline.runUntil(condition, WAIT_MS_MAX))
                .as("reached in time")
                .isTrue();
    }

    /// Returns the virtual time until a condition holds. The condition may send requests.
    public long msUntil(BooleanSupplier condition) {
        long startMs = nowMs();
        while (!condition.getAsBoolean()) {
            assertThat(nowMs() - startMs).as("the wait").isLessThan(WAIT_MS_MAX);
            run(POLL_MS);
        }
        return nowMs() - startMs;
    }

    long msOf(Runnable work) {
        long startMs = nowMs();
        work.run();
        return nowMs() - startMs;
    }

    /// Allows for the steps that precede and follow a configured wait.
    static void assertAbout(long actualMs, long expectedMs) {
        assertThat(actualMs).isCloseTo(expectedMs, within(250 + expectedMs / 20));
    }

    // --- Requests --------------------------------------------------------------------------------

    /// Sends a request on a connection of its own.
    <Q extends Message, R extends Message> CompletableFuture<R> send(
            int nodeId, Api<Q, R> api, int version, Q request) {
        var response = new CompletableFuture<R>();
        connect(nodeId).send(api, (short) version, request, response::complete);
        return response;
    }

    /// Sends a request in its newest version, and waits for the response.
    public <Q extends Message, R extends Message> R call(int nodeId, Api<Q, R> api, Q request) {
        return call(nodeId, api, api.highestVersion(), request);
    }

    public <Q extends Message, R extends Message> R call(
            int nodeId, Api<Q, R> api, int version, Q request) {
        RawConnection connection = connect(nodeId);
        R response = call(connection, api, version, request);
        connection.close();
        return response;
    }

    <Q extends Message, R extends Message> R call(
            RawConnection connection, Api<Q, R> api, int version, Q request) {
        var response = new CompletableFuture<R>();
        connection.send(api, (short) version, request, response::complete);
        return join(response);
    }

    RawConnection connect(int nodeId) {
        var opened = new CompletableFuture<RawConnection>();
        client.loop()
                .execute(() -> {
                    var _ =
                            new RawConnection(
                                    client,
                                    ClusterPlan.brokerAddress(nodeId),
                                    "test",
                                    opened::complete);
                });
        return join(opened);
    }

    <T> T join(CompletableFuture<T> result) {
        await(result::isDone);
        return result.join();
    }

    private FrameFilter recorder(int nodeId) {
        return new FrameFilter() {
            @Override
            public void onRequest(ByteBuf frame) {
                if (frame.readableBytes() < RECORDED_FRAME_BYTES_MAX) {
                    frames.add(new Received<>(nodeId, nowMs(), Unpooled.copiedBuffer(frame)));
                }
            }
        };
    }

    /// Returns the small requests of an API that the nodes have received since a time.
    public <Q extends Message> List<Received<Q>> received(Api<Q, ?> api, long sinceMs) {
        List<Received<Q>> found = new ArrayList<>();
        for (Received<ByteBuf> frame : frames) {
            ByteBuf bytes = frame.request().duplicate();
            var reader = new MessageReader(bytes);
            RequestHeader header = RequestFrames.readHeader(bytes, reader);
            if (header.requestApiKey() == api.key().id() && frame.atMs() >= sinceMs) {
                Q request = api.readRequest(reader, header.requestApiVersion());
                found.add(new Received<>(frame.nodeId(), frame.atMs(), request));
            }
        }
        return found;
    }

    public static void assertError(short actual, ErrorCode expected) {
        assertThat(ErrorCode.of(actual)).isEqualTo(expected);
    }

    /// Sets a dynamic setting, and lets all nodes apply it.
    void alter(ConfigResource resource, String name, Object value) {
        var change =
                new AlterConfigsResource()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .configs(List.of(new AlterableConfig().name(name).value(value.toString())));
        int nodeId =
                resource.type() == ConfigResource.Type.BROKER && !resource.name().isEmpty()
                        ? Integer.parseInt(resource.name())
                        : 1;
        var result =
                call(
                                nodeId,
                                Apis.INCREMENTAL_ALTER_CONFIGS,
                                new IncrementalAlterConfigsRequest().resources(List.of(change)))
                        .responses()
                        .getFirst();
        assertThat(result.errorCode()).as(result.errorMessage()).isZero();
        run(POLL_MS);
    }

    /// Creates the internal topic of a coordinator, and returns the ID of its first leader.
    public int coordinator(CoordinatorType type) {
        String key = type == CoordinatorType.SHARE ? GROUP + ":" + topicId() + ":0" : GROUP;
        var request =
                new FindCoordinatorRequest()
                        .keyType((byte) type.id())
                        .coordinatorKeys(List.of(key));
        msUntil(() ->
                call(1, Apis.FIND_COORDINATOR, request).coordinators().getFirst().errorCode() == 0);
        run(POLL_MS);
        return partition(type.topic()).leader();
    }

    // --- Topics ----------------------------------------------------------------------------------

    /// Creates a topic with the `topic:` settings, and waits until its replicas exist.
    public void createTopic(String name, int partitions, Integer... replicas) {
        var topic = new CreatableTopic().name(name).numPartitions(-1).replicationFactor((short) -1);
        for (int index = 0; index < partitions; index++) {
            topic.assignments()
                    .add(
                            new CreatableReplicaAssignment()
                                    .partitionIndex(index)
                                    .brokerIds(List.of(replicas)));
        }
        topicConfigs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().name(key).value(value)));
        var result = create(topic).topics().getFirst();
        assertThat(result.errorCode()).as(result.errorMessage()).isZero();
        run(POLL_MS);
    }

    CreateTopicsResponse create(CreatableTopic topic) {
        return call(
                1,
                Apis.CREATE_TOPICS,
                new CreateTopicsRequest().timeoutMs(10_000).topics(List.of(topic)));
    }

    TopicImage topic(String name) {
        return requireNonNull(cluster.state.image().topics().topic(name), name);
    }

    Uuid topicId() {
        return topic(TOPIC).id();
    }

    public PartitionRegistration partition(String topic) {
        return requireNonNull(topic(topic).partition(0));
    }

    /// Returns the leader's log of [#TOPIC].
    public PartitionLog log() {
        return log(TOPIC);
    }

    PartitionLog log(String topic) {
        return log(partition(topic).leader(), topic);
    }

    PartitionLog log(int nodeId, String topic) {
        return node(nodeId).partitions().stream()
                .filter(each -> each.topicPartition().equals(new TopicPartition(topic, 0)))
                .findFirst()
                .orElseThrow()
                .log();
    }

    // --- Records ---------------------------------------------------------------------------------

    public static ByteBuf batch(Codec codec, Consumer<RecordBatchBuilder> records) {
        ByteBuf bytes = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(bytes, codec)) {
            records.accept(builder);
            builder.finish();
        }
        return bytes;
    }

    /// Returns a batch of one record with the current time.
    ByteBuf batch(String key, byte @Nullable [] value) {
        return batch(Codec.NONE, records -> records.append(wallMs(), key.getBytes(UTF_8), value));
    }

    public static ProduceRequest produceRequest(int partition, ByteBuf batch) {
        var data = new PartitionProduceData().index(partition).records(new BufferedRecords(batch));
        return new ProduceRequest()
                .acks((short) -1)
                .timeoutMs(100_000)
                .topicData(
                        List.of(new TopicProduceData().name(TOPIC).partitionData(List.of(data))));
    }

    PartitionProduceResponse produce(ProduceRequest request, int version) {
        return call(partition(TOPIC).leader(), Apis.PRODUCE, version, request)
                .responses()
                .getFirst()
                .partitionResponses()
                .getFirst();
    }

    PartitionProduceResponse produce(ByteBuf batch) {
        return produce(produceRequest(0, batch), 12);
    }

    /// Writes batches of one record each, which all have the same key.
    public void write(int batches, int valueBytes) {
        for (int i = 0; i < batches; i++) {
            assertError(produce(batch("key", new byte[valueBytes])).errorCode(), ErrorCode.NONE);
        }
    }

    static FetchRequest fetchRequest(String topic, long offset) {
        var partition = new FetchPartition().fetchOffset(offset).partitionMaxBytes(50_000_000);
        return new FetchRequest()
                .maxBytes(50_000_000)
                .sessionEpoch(-1)
                .topics(List.of(new FetchTopic().topic(topic).partitions(List.of(partition))));
    }

    FetchResponse.PartitionData fetch(FetchRequest request) {
        int leader = partition(request.topics().getFirst().topic()).leader();
        return call(leader, Apis.FETCH, 12, request).responses().getFirst().partitions().getFirst();
    }

    /// Reads partition 0 of a topic, and returns a value for each record.
    public <T> List<T> read(String topic, BiFunction<RecordBatchView, RecordCursor, T> valueOf) {
        List<T> values = new ArrayList<>();
        long offset = log(topic).logStartOffset();
        while (fetch(fetchRequest(topic, offset)).records() instanceof BufferedRecords(var bytes)
                && bytes.isReadable()) {
            var scanner = new BatchScanner().over(bytes);
            try (var cursor = new RecordCursor(Long.MAX_VALUE)) {
                while (scanner.next()) {
                    cursor.open(scanner.batch());
                    while (cursor.next()) {
                        values.add(valueOf.apply(scanner.batch(), cursor));
                    }
                    offset = scanner.batch().nextOffset();
                }
            }
        }
        return values;
    }

    List<Long> offsets() {
        return read(TOPIC, (_, record) -> record.offset());
    }

    public InitProducerIdResponse initProducer(int timeoutMs) {
        return call(
                coordinator(CoordinatorType.TRANSACTION),
                Apis.INIT_PRODUCER_ID,
                new InitProducerIdRequest().transactionalId(GROUP).transactionTimeoutMs(timeoutMs));
    }

    /// Returns a request with the first record of a producer's transaction.
    ProduceRequest transactional(long producerId, short epoch) {
        ByteBuf batch =
                batch(
                        Codec.NONE,
                        records ->
                                records.producer(producerId, epoch, 0)
                                        .transactional(true)
                                        .append(wallMs(), new byte[1], new byte[1]));
        return produceRequest(0, batch).transactionalId(GROUP);
    }

    /// Commits offset 1 of [#TOPIC] for [#GROUP], and returns the error code.
    short commit(String metadata) {
        var partition =
                new OffsetCommitRequestPartition().committedOffset(1).committedMetadata(metadata);
        var topic = new OffsetCommitRequestTopic().name(TOPIC).partitions(List.of(partition));
        return call(
                        partition(InternalTopics.GROUP_OFFSETS).leader(),
                        Apis.OFFSET_COMMIT,
                        9,
                        new OffsetCommitRequest().groupId(GROUP).topics(List.of(topic)))
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode();
    }
}
