package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.text.LogNames;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.config.LoggableValue;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.metadata.TopicChange;
import dev.odradek.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs metadata changes for the operator: topics, configs, and the leaders and ISRs of this node's
/// partitions. Of the initial image, only SCRAM users are logged.
@OwnedBy("the metadata queue")
public final class MetadataChangeLogger implements MetadataPublisher.Subscriber {
    private static final int NAMES_MAX = 5;

    private final int nodeId;
    private final Logger log;
    private final RateLimitedLog users;
    private final RateLimitedLog topics;
    private final RateLimitedLog settings;
    private final RateLimitedLog leaders;
    private final RateLimitedLog isrs;
    private boolean isStarted;

    /// @param queue schedules the summaries of bursts of changes
    public MetadataChangeLogger(int nodeId, TaskQueue queue) {
        this(
                nodeId,
                queue,
                LoggerFactory.getLogger(MetadataChangeLogger.class),
                LoggerFactory.getLogger(LogNames.STATE_CHANGES));
    }

    /// @param states the state change logger, which receives leader changes
    MetadataChangeLogger(int nodeId, TaskQueue queue, Logger log, Logger states) {
        this.nodeId = nodeId;
        this.log = log;
        this.users = RateLimitedLog.forBursts(log, queue::schedule, "new SCRAM credentials");
        this.topics =
                RateLimitedLog.forBursts(
                        log, queue::schedule, "created, deleted or expanded topics");
        this.settings = RateLimitedLog.forBursts(log, queue::schedule, "config changes");
        this.leaders = RateLimitedLog.forBursts(states, queue::schedule, "leader changes");
        this.isrs = RateLimitedLog.forBursts(log, queue::schedule, "ISR changes");
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        onCredentials(delta);
        if (!isStarted) {
            isStarted = true;
            return;
        }
        // A deletion destroys data, so it is never reduced to a count.
        delta.topics().deleted().forEach(deleted -> log.info("Deleted topic " + deleted.name()));
        delta.topics().changed().forEach(change -> onTopic(change, image));
        onPartitions(delta.topics().changed());
        for (ConfigResource resource : delta.configs().keySet()) {
            if (!isCreatedOrDeletedTopic(resource, delta.before(), image)) {
                onSettings(
                        resource,
                        delta.before().configs().of(resource),
                        image.configs().of(resource));
            }
        }
    }

    /// Uses Kafka's wording, because kafka-python's test fixture waits for it.
    private void onCredentials(ImageDelta delta) {
        delta.scram()
                .forEach((key, credential) -> {
                    ScramMechanism mechanism = ScramMechanism.of(key.mechanism());
                    if (mechanism != null
                            && credential.isPresent()
                            && !delta.before().scram().containsKey(key)) {
                        users.info(() ->
                                "Replayed UserScramCredentialRecord creating new entry for %s with mechanism %s."
                                        .formatted(
                                                LogText.line(key.user()),
                                                mechanism.mechanismName()));
                    }
                });
    }

    /// Whether the resource is a topic that was just created or deleted, which is logged
    /// separately.
    private static boolean isCreatedOrDeletedTopic(
            ConfigResource resource, ClusterImage before, ClusterImage now) {
        String name = resource.name();
        return resource.type() == ConfigResource.Type.TOPIC
                && (before.topics().topic(name) == null || now.topics().topic(name) == null);
    }

    private void onTopic(TopicChange change, ClusterImage image) {
        String name = change.after().name();
        int count = change.after().partitions().size();
        TopicImage before = change.before();
        if (before == null) {
            topics.info(() ->
                    LogText.line(
                            "Created topic "
                                    + name
                                    + " with "
                                    + count
                                    + " partitions and configs "
                                    + image.configs().ofTopic(name)));
        } else if (count != before.partitions().size()) {
            topics.info(() ->
                    "Increased the partition count of topic "
                            + name
                            + " from "
                            + before.partitions().size()
                            + " to "
                            + count);
        }
    }

    /// Logs one line for all partitions with the same change, as after a broker failure.
    private void onPartitions(Collection<TopicChange> changes) {
        var byLeaderChange = new LinkedHashMap<String, List<String>>();
        var byIsrChange = new LinkedHashMap<String, List<String>>();
        for (TopicChange change : changes) {
            change.partitions()
                    .forEach((id, now) -> {
                        PartitionRegistration was = change.partitionBefore(id);
                        if (was == null) {
                            return;
                        }
                        String name = change.after().name() + "-" + id;
                        if (was.leader() != now.leader()) {
                            if (was.replicas().contains(nodeId)
                                    || now.replicas().contains(nodeId)) {
                                byLeaderChange
                                        .computeIfAbsent(
                                                describeLeaderChange(was, now),
                                                _ -> new ArrayList<>())
                                        .add(name);
                            }
                        } else if (now.leader() == nodeId
                                && !sorted(was.isr()).equals(sorted(now.isr()))) {
                            byIsrChange
                                    .computeIfAbsent(
                                            "ISR updated to "
                                                    + sorted(now.isr())
                                                    + " (was "
                                                    + sorted(was.isr())
                                                    + ")",
                                            _ -> new ArrayList<>())
                                    .add(name);
                        }
                    });
        }
        byLeaderChange.forEach(
                (description, names) -> leaders.info(() -> abbreviate(names) + ": " + description));
        byIsrChange.forEach(
                (description, names) -> isrs.info(() -> abbreviate(names) + ": " + description));
    }

    private static String describeLeaderChange(
            PartitionRegistration was, PartitionRegistration now) {
        return (now.hasLeader()
                        ? "leader changed to broker " + now.leader()
                        : "offline with no leader")
                + (was.hasLeader()
                        ? " (previous leader: " + was.leader() + ")"
                        : " (previous leader: none)")
                + ", ISR "
                + sorted(now.isr());
    }

    /// Sorts the replicas, because their order varies by partition and is irrelevant here.
    private static SortedSet<Integer> sorted(List<Integer> replicas) {
        return new TreeSet<>(replicas);
    }

    /// Returns the first few names, and the number of the others.
    public static String abbreviate(List<String> names) {
        int more = names.size() - NAMES_MAX;
        return more > 0
                ? String.join(", ", names.subList(0, NAMES_MAX)) + " and " + more + " more"
                : String.join(", ", names);
    }

    private void onSettings(
            ConfigResource resource, Map<String, String> before, Map<String, String> now) {
        var changed = new TreeMap<String, String>();
        now.forEach((name, value) -> {
            if (!value.equals(before.get(name))) {
                changed.put(
                        name,
                        String.valueOf(LoggableValue.of(resource.type().code(), name, value)));
            }
        });
        for (String name : before.keySet()) {
            if (!now.containsKey(name)) {
                changed.put(name, "(default)");
            }
        }
        if (!changed.isEmpty()) {
            settings.info(() ->
                    LogText.line("Updated configs of " + describe(resource) + ": " + changed));
        }
    }

    private static String describe(ConfigResource resource) {
        return resource.equals(ConfigResource.ALL_BROKERS)
                ? "all brokers"
                : resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + " "
                        + resource.name();
    }
}
