package dev.odradek.broker.coordinator.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.coordinator.CoordinatorDirectory;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.coordinator.cluster.AutoCreationLimit.Rejected;
import dev.odradek.broker.coordinator.cluster.AutoCreationLimit.Reserved;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.node.TopicCreationChannel;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Creates topics on demand: those that clients request by name, and the internal topics. At most
/// one request per topic is in flight to the controller. Also locates coordinators, which are the
/// leaders of internal topic partitions.
public final class TopicCreation implements TopicAutoCreation, CoordinatorDirectory {
    private static final RateLimitedLog failureLog =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(TopicCreation.class));

    /// The partition count or replication factor that selects the controller's default.
    private static final int CONTROLLER_DEFAULT = -1;

    /// Each response lists all configs of its topic, so the number of requests is bounded.
    private static final int IN_FLIGHT_MAX = 500;

    private record Queued(RequestContext cause, CreatableTopic topic, Reserved room) {}

    private final MetadataCache cluster;
    private final LiveConfig config;
    private final TopicCreationChannel controller;
    private final Set<String> requested = ConcurrentHashMap.newKeySet();
    private final AutoCreationLimit limit = new AutoCreationLimit();

    @GuardedBy("queued")
    private final Queue<Queued> queued = new ArrayDeque<>();

    @GuardedBy("queued")
    private int inFlight;

    /// @param controller sends CreateTopics requests to the controller
    public TopicCreation(
            MetadataCache cluster, LiveConfig config, TopicCreationChannel controller) {
        this.cluster = cluster;
        this.config = config;
        this.controller = controller;
    }

    @Override
    public ErrorCode errorFor(String topic) {
        return TopicNames.isLegal(topic)
                ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                : ErrorCode.INVALID_TOPIC_EXCEPTION;
    }

    @Override
    public void create(RequestContext cause, Set<String> topics) {
        if (!config.current().get(LogSettings.AUTO_CREATE_TOPICS_ENABLE)) {
            return;
        }
        for (String topic : topics) {
            CoordinatorType coordinator = CoordinatorType.ofTopic(topic);
            if (coordinator != null) {
                createTopic(coordinator);
            } else if (!topic.equals(InternalTopics.REMOTE_LOG_METADATA)
                    && !topic.equals(config.schemaTopic())) {
                // Tiered storage and the registry create their topics with settings of their own.
                autoCreate(cause, topic);
            }
        }
    }

    private void autoCreate(RequestContext cause, String name) {
        if (!requested.add(name)) {
            return;
        }
        CreatableTopic topic = autoCreatedTopic(name);
        switch (limit.reserve(cluster.image(), config.current(), List.of(topic))) {
            case Rejected(String reason) -> {
                requested.remove(name);
                failureLog.warn(
                        () -> "Auto topic creation failed for %s: %s".formatted(name, reason));
            }
            case Reserved room -> {
                synchronized (queued) {
                    queued.add(new Queued(cause, topic, room));
                }
                sendQueued();
            }
        }
    }

    private void sendQueued() {
        while (nextQueued() instanceof Queued(var cause, var topic, Reserved room)) {
            send(
                    cause,
                    topic,
                    () -> {
                        room.onResponse().run();
                        synchronized (queued) {
                            inFlight--;
                        }
                        sendQueued();
                    });
        }
    }

    private @Nullable Queued nextQueued() {
        synchronized (queued) {
            if (queued.isEmpty() || inFlight == IN_FLIGHT_MAX) {
                return null;
            }
            inFlight++;
            return queued.remove();
        }
    }

    /// Creates the internal topics of a Streams group, if the metadata has room for them.
    void createForGroup(
            @Nullable RequestContext cause,
            CreateTopicsRequest request,
            Consumer<CreateTopicsResponse> onResponse) {
        switch (limit.reserve(cluster.image(), config.current(), request.topics())) {
            case Rejected(String reason) -> {
                CreateTopicsResponse response =
                        Apis.CREATE_TOPICS.errorReply(
                                request,
                                Apis.CREATE_TOPICS.highestVersion(),
                                ErrorCode.POLICY_VIOLATION);
                response.topics().forEach(topic -> topic.errorMessage(reason));
                onResponse.accept(response);
            }
            case Reserved room ->
                    controller.createTopics(
                            cause,
                            request,
                            response -> {
                                room.onResponse().run();
                                onResponse.accept(response);
                            });
        }
    }

    /// Returns the definition of an auto-created topic. Defaults that are explicitly set on this
    /// broker take precedence over the controller's. Source: Kafka DefaultAutoTopicCreationManager.
    private CreatableTopic autoCreatedTopic(String name) {
        BrokerConfig brokerConfig = config.current();
        Setting<Integer> partitions = LogSettings.NUM_PARTITIONS;
        Setting<Integer> replicas = ReplicationSettings.DEFAULT_REPLICATION_FACTOR;
        return new CreatableTopic()
                .name(name)
                .numPartitions(
                        brokerConfig.isSet(partitions)
                                ? brokerConfig.get(partitions)
                                : CONTROLLER_DEFAULT)
                .replicationFactor(
                        (short)
                                (brokerConfig.isSet(replicas)
                                        ? brokerConfig.get(replicas)
                                        : CONTROLLER_DEFAULT));
    }

    @Override
    public void createTopic(CoordinatorType type) {
        if (requested.add(type.topic())) {
            send(null, type.newTopic(config.current()), () -> {});
        }
    }

    @Override
    public LookupResult locate(CoordinatorType type, int partition, String listener) {
        ClusterImage image = cluster.image();
        TopicImage topic = image.topics().topic(type.topic());
        if (topic == null) {
            return new LookupResult.NoTopic();
        }
        PartitionRegistration registration = topic.partition(partition);
        BrokerRegistration leader =
                registration == null ? null : image.broker(registration.leader());
        if (leader == null || leader.fenced()) {
            return new LookupResult.NoLeader();
        }
        var endpoint = leader.endpoint(listener);
        return endpoint.isEmpty()
                ? new LookupResult.NoLeader()
                : new LookupResult.Found(
                        new Endpoint(leader.id(), endpoint.get().host(), endpoint.get().port()));
    }

    private void send(@Nullable RequestContext cause, CreatableTopic topic, Runnable onResponse) {
        var request =
                new CreateTopicsRequest()
                        .timeoutMs(config.current().get(NodeSettings.REQUEST_TIMEOUT_MS));
        request.topics().add(topic);
        controller.createTopics(
                cause,
                request,
                response -> {
                    onCreated(topic.name(), response);
                    onResponse.run();
                });
    }

    private void onCreated(String name, CreateTopicsResponse response) {
        requested.remove(name);
        for (CreateTopicsResponse.CreatableTopicResult result : response.topics()) {
            ErrorCode error = ErrorCode.of(result.errorCode());
            if (error != ErrorCode.NONE && error != ErrorCode.TOPIC_ALREADY_EXISTS) {
                failureLog.warn(
                        "Auto topic creation failed for %s: %s %s"
                                .formatted(name, error, result.errorMessage()));
            }
        }
    }
}
