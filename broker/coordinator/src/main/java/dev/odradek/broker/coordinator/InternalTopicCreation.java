package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.node.TopicCreationChannel;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.streams.StreamsTopicCreator;
import dev.odradek.metadata.PrivilegedConfigs;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to the controller to create the internal topics of streams groups, if the member
/// is authorized. At most one request per topic is in flight. After a failure, creation of the
/// topic is not retried for two heartbeat intervals, and members receive the error in the meantime.
///
/// Source: Kafka 4.3.1 KafkaApis.handleStreamsGroupHeartbeat, DefaultAutoTopicCreationManager.
public final class InternalTopicCreation implements StreamsTopicCreator {
    private static final Logger LOG = LoggerFactory.getLogger(InternalTopicCreation.class);
    private static final BugLog bugs = new BugLog(LOG);
    private static final int MAX_CACHED_FAILURES = 1000;
    private static final int MAX_NAMES_LISTED = 3;

    /// The number of heartbeat intervals for which a failure is cached.
    private static final int FAILURE_TTL_HEARTBEATS = 2;

    private record Failure(String reason, long untilMs) {}

    private final WorkerPool workers;
    private final Clock clock;
    private final TopicPermissions creatable;
    private final TopicCreationChannel controller;
    private final int timeoutMs;

    // Guarded by this.

    private final Set<String> inFlight = new HashSet<>();
    private final Map<String, Failure> failures = new LinkedHashMap<>();

    /// @param workers the pool that runs authorization, which may block; owned by the caller
    /// @param creatable determines which topics a client may create
    /// @param controller sends CreateTopics requests to the controller
    /// @param timeoutMs the timeout of those requests
    public InternalTopicCreation(
            WorkerPool workers,
            Clock clock,
            TopicPermissions creatable,
            TopicCreationChannel controller,
            int timeoutMs) {
        this.workers = workers;
        this.clock = clock;
        this.creatable = creatable;
        this.controller = controller;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void create(
            ClientContext member,
            Collection<CreatableTopic> topics,
            int heartbeatIntervalMs,
            Consumer<String> onStarted) {
        boolean isAccepted =
                workers.tryExecute(
                        () -> onStarted.accept(create(member, topics, heartbeatIntervalMs)));
        if (!isAccepted) {
            onStarted.accept("");
        }
    }

    /// @return the reason that the topics cannot be created, or an empty string if none is known
    private String create(
            ClientContext member, Collection<CreatableTopic> topics, int heartbeatIntervalMs) {
        try {
            var denied = new TreeSet<String>();
            topics.forEach(topic -> denied.add(topic.name()));
            if (member instanceof RequestClient(RequestContext context)) {
                denied.removeAll(creatable.allowed(context, new TreeSet<>(denied)));
                if (!denied.isEmpty()) {
                    return "Unauthorized to CREATE on topics " + String.join(", ", denied) + ".";
                }
            }
            for (CreatableTopic topic : topics) {
                // The controller would authorize the broker, and not the member.
                if (PrivilegedConfigs.areSetBy(topic)) {
                    return "Creation failed: %s (a topology may not set the configs %s)."
                            .formatted(topic.name(), PrivilegedConfigs.NAMES);
                }
            }
            List<CreatableTopic> due = due(topics);
            if (!due.isEmpty()) {
                send(member, due, heartbeatIntervalMs);
            }
            return failuresOf(topics);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("creating the internal topics of a streams group", e);
            return "";
        }
    }

    private void send(ClientContext member, List<CreatableTopic> due, int heartbeatIntervalMs) {
        boolean isSent = false;
        try {
            controller.createTopics(
                    member instanceof RequestClient(var context) ? context : null,
                    new CreateTopicsRequest().timeoutMs(timeoutMs).topics(due),
                    response -> onCreated(due, response, heartbeatIntervalMs));
            isSent = true;
        } finally {
            if (!isSent) {
                // The next heartbeat retries.
                onCreated(due, new CreateTopicsResponse(), heartbeatIntervalMs);
            }
        }
    }

    private synchronized List<CreatableTopic> due(Collection<CreatableTopic> topics) {
        long nowMs = clock.monotonicMs();
        failures.values().removeIf(failure -> failure.untilMs() <= nowMs);
        List<CreatableTopic> due = new ArrayList<>();
        for (CreatableTopic topic : topics) {
            if (!failures.containsKey(topic.name()) && inFlight.add(topic.name())) {
                due.add(topic);
            }
        }
        return due;
    }

    private synchronized void onCreated(
            List<CreatableTopic> requested,
            CreateTopicsResponse response,
            int heartbeatIntervalMs) {
        requested.forEach(topic -> inFlight.remove(topic.name()));
        long untilMs = clock.monotonicMs() + (long) FAILURE_TTL_HEARTBEATS * heartbeatIntervalMs;
        for (CreateTopicsResponse.CreatableTopicResult result : response.topics()) {
            ErrorCode error = ErrorCode.of(result.errorCode());
            if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
                continue;
            }
            String message = result.errorMessage();
            String reason = message == null || message.isEmpty() ? error.name() : message;
            LOG.warn(
                    "Failed to create internal topic {} of a streams group: {} {}",
                    result.name(),
                    error,
                    message);
            if (failures.size() < MAX_CACHED_FAILURES) {
                failures.put(result.name(), new Failure(reason, untilMs));
            }
        }
    }

    private synchronized String failuresOf(Collection<CreatableTopic> topics) {
        List<String> reasons = new ArrayList<>();
        for (CreatableTopic topic : topics) {
            Failure failure = failures.get(topic.name());
            if (failure != null) {
                reasons.add(topic.name() + " (" + failure.reason() + ")");
            }
        }
        if (reasons.isEmpty()) {
            return "";
        }
        int more = reasons.size() - MAX_NAMES_LISTED;
        return "Creation failed: "
                + String.join(", ", reasons.subList(0, Math.min(MAX_NAMES_LISTED, reasons.size())))
                + (more > 0 ? " and " + more + " more" : "")
                + ".";
    }
}
