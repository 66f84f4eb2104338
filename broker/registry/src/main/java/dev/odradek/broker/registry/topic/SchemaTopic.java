package dev.odradek.broker.registry.topic;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.client.topic.Brokers;
import dev.odradek.broker.client.topic.Brokers.Lane;
import dev.odradek.broker.client.topic.ClusterBrokers;
import dev.odradek.broker.client.topic.TopicContext;
import dev.odradek.broker.client.topic.TopicCreator;
import dev.odradek.broker.client.topic.TopicLeader;
import dev.odradek.broker.client.topic.TopicUser;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.OffsetSettings;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.registry.rules.Change;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store on the registry's topic. It passes calls to the registry's queue, and bounds their
/// duration.
public final class SchemaTopic implements SchemaStore, MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(SchemaTopic.class);

    private static final int QUEUE_CAPACITY = 10_000;
    private static final int READ_TIMEOUT_MS = 3_000;

    /// Far below `producer.id.expiration.ms`, after which a leader accepts any sequence number.
    private static final int WRITE_TIMEOUT_MS = 10_000;

    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int POLL_MS = 5_000;
    private static final int BACKOFF_MS_MAX = 200;
    private static final int CREATION_RETRY_MS = 100;

    private final NodeContext node;
    private final String topic;
    private final TaskQueue queue;
    private final WorkerPool decisions;
    private final Brokers brokers;
    private final Freshness freshness;
    private final SchemaReader reader;
    private final WriteGate gate;
    private final SchemaWriter writer;

    // Owned by the queue.
    private boolean isStarted;
    private @Nullable TopicLeader leader;
    private @Nullable TopicLeader coordinator;

    public SchemaTopic(NodeContext node, ControllerClient controller) {
        this.node = node;
        this.topic = node.config().get(RegistrySettings.TOPIC);
        this.queue = node.tasks().queue("registry", QUEUE_CAPACITY);
        this.decisions = node.tasks().pool("registry-decisions", 1);
        var user =
                new TopicUser(
                        topic,
                        log,
                        "The schema registry",
                        "this broker",
                        "Records with the IDs of lost schemas cannot be read until those are imported again",
                        REQUEST_TIMEOUT_MS,
                        POLL_MS,
                        BACKOFF_MS_MAX);
        this.brokers =
                new ClusterBrokers(node, controller, user, new InterBrokerConnector(node), queue);
        var context =
                new TopicContext(
                        user, brokers, queue, node.clock(), RateLimitedLog.forFailures(log));
        var creator =
                new TopicCreator(
                        context,
                        new TopicCreator.Definition(
                                this::newTopic, RegistrySettings.REPLICATION_FACTOR.name()),
                        CREATION_RETRY_MS,
                        () -> leader != null);
        this.freshness = new Freshness(node, queue);
        this.reader = new SchemaReader(context, creator, freshness);
        this.gate = new WriteGate(node, context);
        this.writer =
                new SchemaWriter(
                        context, reader, gate, creator, decisions, node.environment().random());
    }

    private record InterBrokerConnector(NodeContext node) implements ClusterBrokers.Connector {
        @Override
        public void open(Runnable onReady) {
            onReady.run();
        }

        @Override
        public String listener() {
            return node.interBrokerListener();
        }

        @Override
        public String clientId(Lane lane) {
            return ChannelNames.SCHEMA_REGISTRY + "-" + node.nodeId();
        }

        @Override
        public PeerChannel connect(Lane lane, PeerAddress address) {
            return node.peers().openAs(clientId(lane), ChannelNames.SCHEMA_REGISTRY, address);
        }
    }

    private CreatableTopic newTopic() {
        int chosen = node.config().get(RegistrySettings.REPLICATION_FACTOR);
        short replicas =
                chosen > 0
                        ? (short) chosen
                        : node.config().get(OffsetSettings.OFFSETS_TOPIC_REPLICATION_FACTOR);
        var created = new CreatableTopic().name(topic).numPartitions(1).replicationFactor(replicas);
        BiConsumer<Setting<?>, Object> set =
                (setting, value) ->
                        created.configs()
                                .add(
                                        new CreatableTopicConfig()
                                                .name(setting.name())
                                                .value(value.toString()));
        set.accept(TopicSettings.CLEANUP_POLICY, "compact");
        // The producer's state then expires by the leader's clock, whatever those of the writers
        // say.
        set.accept(TopicSettings.MESSAGE_TIMESTAMP_TYPE, "LogAppendTime");
        set.accept(TopicSettings.MIN_INSYNC_REPLICAS, Math.clamp(replicas - 1L, 1, 2));
        set.accept(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE, false);
        return created;
    }

    /// Begins to read the topic, once the broker serves requests.
    public void start() {
        queue.tryExecute(() -> {
            isStarted = true;
            reader.onLeader(leader);
            if (gate.topicDefect() instanceof String defect) {
                log.error("The schema registry rejects changes, because {}", defect);
            }
        });
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (!delta.topics().isEmpty()) {
            TopicImage own = image.topics().topic(topic);
            TopicLeader ofTopic = own == null ? null : TopicLeader.of(own, 0);
            TopicLeader ofGroup = gate.coordinator(image);
            queue.tryExecute(() -> onLeaders(ofTopic, ofGroup));
        }
        long offset = image.provenance().offset();
        queue.tryExecute(() -> freshness.onApplied(offset));
    }

    private void onLeaders(@Nullable TopicLeader ofTopic, @Nullable TopicLeader ofGroup) {
        boolean hasMoved = isStarted && !Objects.equals(ofTopic, leader);
        leader = ofTopic;
        if (hasMoved) {
            reader.onLeader(leader);
        }
        if (hasMoved || !Objects.equals(ofGroup, coordinator)) {
            coordinator = ofGroup;
            writer.onLeader();
        }
    }

    @Override
    public RegistryState current() {
        return reader.published();
    }

    /// Returns how often the topic has lost records that this broker had read.
    public long losses() {
        return reader.replay().losses();
    }

    /// Whether the topic has a defect for which changes are rejected.
    public boolean isMisconfigured() {
        return gate.topicDefect() != null;
    }

    @Override
    public CompletableFuture<RegistryState> synced() {
        var result = new CompletableFuture<RegistryState>();
        Runnable onSynced = () -> result.complete(reader.published());
        submit(
                result,
                READ_TIMEOUT_MS,
                () -> reader.sync(onSynced),
                () -> {
                    reader.cancel(onSynced);
                    return "The registry cannot read topic %s: %s"
                            .formatted(
                                    topic,
                                    requireNonNullElse(
                                            reader.problem(),
                                            "its leader has not responded in time"));
                });
        return result;
    }

    @Override
    public <T> CompletableFuture<T> write(Change<T> change) {
        var result = new CompletableFuture<T>();
        submit(
                result,
                WRITE_TIMEOUT_MS,
                () -> writer.write(new WriteCall<>(change, result)),
                () -> {
                    String problem = reader.problem() != null ? reader.problem() : writer.problem();
                    return "The change was not confirmed within %d ms, but may still be stored: %s"
                            .formatted(
                                    WRITE_TIMEOUT_MS,
                                    requireNonNullElse(
                                            problem,
                                            "the leader of topic "
                                                    + topic
                                                    + " has not responded in time"));
                });
        return result;
    }

    /// @param onTimeout returns the message of the error
    private void submit(
            CompletableFuture<?> result,
            int timeoutMs,
            Runnable begin,
            Supplier<String> onTimeout) {
        boolean isAccepted =
                queue.offer(() -> {
                    if (!isStarted) {
                        result.completeExceptionally(
                                Code.UNAVAILABLE.because("The broker is not serving clients"));
                        return;
                    }
                    ScheduledTask timeout =
                            queue.schedule(
                                    timeoutMs,
                                    () ->
                                            result.completeExceptionally(
                                                    Code.UNAVAILABLE.because(
                                                            "%s", onTimeout.get())));
                    var _ = result.whenComplete((_, _) -> timeout.cancel());
                    begin.run();
                });
        if (!isAccepted) {
            result.completeExceptionally(
                    Code.UNAVAILABLE.because("The registry is overloaded or shutting down"));
        }
    }

    public void close() {
        brokers.close();
        queue.tryExecute(() -> {
            isStarted = false;
            reader.close();
        });
        queue.close();
        decisions.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
