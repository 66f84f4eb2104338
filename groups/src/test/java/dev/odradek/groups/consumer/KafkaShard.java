package dev.odradek.groups.consumer;

import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/// One shard of Kafka's group coordinator, with the clock and topics of a scenario.
public final class KafkaShard implements AutoCloseable {
    private static final TopicPartition PARTITION = new TopicPartition("__consumer_offsets", 0);

    private static final InetAddress ADDRESS = InetAddress.ofLiteral("127.0.0.1");

    /// A strong reference, because the level of an unreferenced logger is lost.
    private static final Logger LOG = Logger.getLogger("org.apache.kafka");

    static {
        LOG.setLevel(Level.SEVERE);
    }

    /// The result of a call to Kafka's coordinator.
    ///
    /// @param error NONE if there is a response
    public record Outcome<R>(@Nullable R response, Errors error, @Nullable String message) {}

    private record Timeout(
            long atMs,
            CoordinatorTimer.TimeoutOperation<
                            org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>
                    operation) {}

    private final GroupScenario scenario;
    private final GroupCoordinatorMetrics metrics = new GroupCoordinatorMetrics();
    private final GroupCoordinatorRecordSerde codec = new GroupCoordinatorRecordSerde();
    private final GroupConfigManager groupConfigs;
    private final GroupCoordinatorShard shard;
    private final Map<String, Timeout> timeouts = new LinkedHashMap<>();
    private final Map<String, Runnable> tasks = new LinkedHashMap<>();
    private final List<CoordinatorRecord> log = new ArrayList<>();
    private TopicsView currentTopics;
    private long nowMs;

    public KafkaShard(GroupScenario scenario, Map<String, String> settings) {
        this(scenario, settings, scenario.log());
    }

    /// @param initialLog the records to load into the shard
    public KafkaShard(
            GroupScenario scenario,
            Map<String, String> settings,
            List<CoordinatorRecord> initialLog) {
        this.scenario = scenario;
        nowMs = scenario.nowMs();
        var definitions =
                Utils.mergeConfigs(
                        List.of(GroupCoordinatorConfig.CONFIG_DEF, ShareGroupConfig.CONFIG_DEF));
        var parsed = new AbstractConfig(definitions, settings, false);
        var config = new GroupCoordinatorConfig(parsed);
        var logContext = new LogContext();
        groupConfigs = new GroupConfigManager(config, new ShareGroupConfig(parsed));
        var builder = new GroupCoordinatorShard.Builder(config, groupConfigs);
        builder.withAuthorizerPlugin(Optional.empty());
        shard =
                builder.withLogContext(logContext)
                        .withSnapshotRegistry(new SnapshotRegistry(logContext))
                        .withTime(new Clock())
                        .withTimer(new Timers())
                        .withExecutor(new Executor())
                        .withCoordinatorMetrics(metrics)
                        .withTopicPartition(PARTITION)
                        .build();
        currentTopics = scenario.topics().view();
        for (CoordinatorRecord record : initialLog) {
            shard.replay(log.size(), -1, (short) -1, toKafka(record));
            log.add(record);
        }
        shard.onLoaded(new Image(currentTopics));
    }

    public List<CoordinatorRecord> log() {
        return log;
    }

    public GroupCoordinatorShard shard() {
        return shard;
    }

    /// Sets the configuration of group `g`.
    public void configure(Map<String, String> settings) {
        var properties = new Properties();
        properties.putAll(settings);
        groupConfigs.updateGroupConfig("g", properties);
    }

    /// Catches up with the scenario's clock and topics.
    public void catchUp() {
        TopicsView view = scenario.topics().view();
        if (view.version() != currentTopics.version()) {
            shard.onMetadataUpdate(new Delta(currentTopics, view), new Image(view));
            currentTopics = view;
        }
        Map.Entry<String, Timeout> next = nextTimeout();
        while (next != null && next.getValue().atMs() <= scenario.nowMs()) {
            timeouts.remove(next.getKey());
            nowMs = Math.max(nowMs, next.getValue().atMs());
            apply(next.getValue().operation().generateRecords());
            next = nextTimeout();
        }
        nowMs = scenario.nowMs();
    }

    private Map.@Nullable Entry<String, Timeout> nextTimeout() {
        return timeouts.entrySet().stream()
                .min(Comparator.comparingLong(timeout -> timeout.getValue().atMs()))
                .orElse(null);
    }

    /// Runs the coordinator's pending background tasks.
    public void runTasks() {
        List.copyOf(tasks.values()).forEach(Runnable::run);
    }

    /// @param decision an operation on the shard, which reports client errors as exceptions
    public <R> Outcome<R> execute(
            Supplier<
                            CoordinatorResult<
                                    R,
                                    org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>>
                    decision) {
        try {
            var result = decision.get();
            apply(result);
            return new Outcome<>(result.response(), Errors.NONE, null);
        } catch (ApiException e) {
            return new Outcome<>(null, Errors.forException(e), e.getMessage());
        }
    }

    public RequestContext context(ApiKeys api, int version) {
        return new RequestContext(
                new RequestHeader(api, (short) version, "client", 1),
                "1",
                ADDRESS,
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    /// Returns the topics as a metadata image for Kafka's coordinator.
    public static CoordinatorMetadataImage image(TopicsView topics) {
        return new Image(topics);
    }

    /// Converts an Odradek message to Kafka's class.
    public static <M> M toKafka(Message message, int version, Function<Readable, M> read) {
        var writer = new MessageWriter(Unpooled.buffer());
        message.write(writer, (short) version);
        return read.apply(new ByteBufferAccessor(writer.buffer().nioBuffer()));
    }

    /// Converts a Kafka message to Odradek's class.
    public static <M> M fromKafka(
            org.apache.kafka.common.protocol.Message message,
            int version,
            Function<MessageReader, M> read) {
        ByteBuffer bytes =
                MessageUtil.toByteBufferAccessor(message, (short) version).buffer().duplicate();
        return read.apply(new MessageReader(Unpooled.wrappedBuffer(bytes)));
    }

    private org.apache.kafka.coordinator.common.runtime.CoordinatorRecord toKafka(
            CoordinatorRecord record) {
        var encoded = GroupRecordCodec.INSTANCE.encode(record);
        byte[] value = encoded.value();
        return codec.deserialize(
                ByteBuffer.wrap(encoded.key()), value == null ? null : ByteBuffer.wrap(value));
    }

    private void apply(
            CoordinatorResult<?, org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>
                    result) {
        for (var record : result.records()) {
            if (result.replayRecords()) {
                shard.replay(log.size(), -1, (short) -1, record);
            }
            byte[] value = codec.serializeValue(record);
            log.add(
                    GroupRecordCodec.INSTANCE.decode(
                            Unpooled.wrappedBuffer(codec.serializeKey(record)),
                            value == null ? null : Unpooled.wrappedBuffer(value)));
        }
        CompletableFuture<Void> appended = result.appendFuture();
        if (appended != null) {
            appended.complete(null);
        }
    }

    @Override
    public void close() {
        metrics.close();
    }

    private final class Clock implements Time {
        @Override
        public long milliseconds() {
            return nowMs;
        }

        @Override
        public long nanoseconds() {
            return nowMs * 1_000_000;
        }

        @Override
        public void sleep(long ms) {
            throw new AssertionError("The coordinator must not sleep");
        }

        @Override
        public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
            throw new AssertionError("The coordinator must not wait");
        }
    }

    private final class Timers
            implements CoordinatorTimer<
                    org.apache.kafka.coordinator.common.runtime.CoordinatorRecord> {
        @Override
        public void schedule(
                String key,
                long delay,
                TimeUnit unit,
                boolean retry,
                TimeoutOperation<org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>
                        operation) {
            timeouts.remove(key);
            timeouts.put(key, new Timeout(nowMs + unit.toMillis(delay), operation));
        }

        @Override
        public void schedule(
                String key,
                long delay,
                TimeUnit unit,
                boolean retry,
                long retryBackoff,
                TimeoutOperation<org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>
                        operation) {
            schedule(key, delay, unit, retry, operation);
        }

        @Override
        public void scheduleIfAbsent(
                String key,
                long delay,
                TimeUnit unit,
                boolean retry,
                TimeoutOperation<org.apache.kafka.coordinator.common.runtime.CoordinatorRecord>
                        operation) {
            if (!timeouts.containsKey(key)) {
                schedule(key, delay, unit, retry, operation);
            }
        }

        @Override
        public void cancel(String key) {
            timeouts.remove(key);
        }

        @Override
        public boolean isScheduled(String key) {
            return timeouts.containsKey(key);
        }
    }

    private final class Executor
            implements CoordinatorExecutor<
                    org.apache.kafka.coordinator.common.runtime.CoordinatorRecord> {
        @Override
        public <R> boolean schedule(
                String key,
                TaskRunnable<R> task,
                TaskOperation<org.apache.kafka.coordinator.common.runtime.CoordinatorRecord, R>
                        operation) {
            tasks.put(
                    key,
                    () -> {
                        tasks.remove(key);
                        try {
                            apply(operation.onComplete(task.run(), null));
                        } catch (Throwable e) {
                            throw new AssertionError(e);
                        }
                    });
            return true;
        }

        @Override
        public boolean isScheduled(String key) {
            return tasks.containsKey(key);
        }

        @Override
        public void cancel(String key) {
            tasks.remove(key);
        }
    }

    public static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    public static Uuid fromKafka(org.apache.kafka.common.Uuid id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    private record Topic(String name, TopicsView view)
            implements CoordinatorMetadataImage.TopicMetadata {
        @Override
        public org.apache.kafka.common.Uuid id() {
            return toKafka(view.idOf(name));
        }

        @Override
        public int partitionCount() {
            return view.partitionCount(view.idOf(name));
        }

        @Override
        public List<String> partitionRacks(int partition) {
            return new ArrayList<>(view.racks(view.idOf(name), partition));
        }
    }

    private record Image(TopicsView view) implements CoordinatorMetadataImage {
        @Override
        public Set<org.apache.kafka.common.Uuid> topicIds() {
            var ids = new HashSet<org.apache.kafka.common.Uuid>();
            view.names().forEach(name -> ids.add(toKafka(view.idOf(name))));
            return ids;
        }

        @Override
        public Set<String> topicNames() {
            return new HashSet<>(view.names());
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(String name) {
            return view.idOf(name).isZero() ? Optional.empty() : Optional.of(new Topic(name, view));
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(org.apache.kafka.common.Uuid id) {
            return Optional.ofNullable(view.nameOf(fromKafka(id)))
                    .map(name -> new Topic(name, view));
        }

        @Override
        public CoordinatorMetadataDelta emptyDelta() {
            return new Delta(view, view);
        }

        @Override
        public long version() {
            return view.version();
        }

        @Override
        public boolean isEmpty() {
            return view.names().isEmpty();
        }
    }

    private record Delta(TopicsView before, TopicsView now) implements CoordinatorMetadataDelta {
        @Override
        public Collection<org.apache.kafka.common.Uuid> createdTopicIds() {
            var created = new Image(now).topicIds();
            created.removeAll(new Image(before).topicIds());
            return created;
        }

        @Override
        public Collection<org.apache.kafka.common.Uuid> changedTopicIds() {
            return new Image(now).topicIds();
        }

        @Override
        public Set<org.apache.kafka.common.Uuid> deletedTopicIds() {
            var deleted = new Image(before).topicIds();
            deleted.removeAll(new Image(now).topicIds());
            return deleted;
        }

        /// Returns the previous image, which still has the deleted topics, as in Kafka's delta.
        @Override
        public CoordinatorMetadataImage image() {
            return new Image(before);
        }
    }
}
