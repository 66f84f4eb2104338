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

/// Tells the operator what became of the cluster: topics and settings, and of the partitions of
/// this node the leaders and the in-sync replicas. What the cluster was like at the start is no
/// news.
@OwnedBy("the metadata queue")
public final class ClusterChanges implements MetadataPublisher.Subscriber {
    private static final int NAMES_MAX = 5;

    private final int nodeId;
    private final RateLimitedLog topics;
    private final RateLimitedLog settings;
    private final RateLimitedLog leaders;
    private final RateLimitedLog inSync;
    private boolean isStarted;

    /// @param queue for sums of what comes in thousands
    public ClusterChanges(int nodeId, TaskQueue queue) {
        this(
                nodeId,
                queue,
                LoggerFactory.getLogger(ClusterChanges.class),
                LoggerFactory.getLogger(LogNames.STATE_CHANGES));
    }

    /// @param states hears of leaders
    ClusterChanges(int nodeId, TaskQueue queue, Logger log, Logger states) {
        this.nodeId = nodeId;
        this.topics =
                RateLimitedLog.forBursts(
                        log, queue::schedule, "topics were created, deleted or grew");
        this.settings = RateLimitedLog.forBursts(log, queue::schedule, "changes of settings");
        this.leaders = RateLimitedLog.forBursts(states, queue::schedule, "changes of leaders");
        this.inSync = RateLimitedLog.forBursts(log, queue::schedule, "changes of in-sync replicas");
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (!isStarted) {
            isStarted = true;
            return;
        }
        delta.topics()
                .deleted()
                .forEach(gone -> topics.info(() -> "Topic " + gone.name() + " is deleted"));
        delta.topics().changed().forEach(change -> onTopic(change, image));
        onPartitions(delta.topics().changed());
        for (ConfigResource resource : delta.configs().keySet()) {
            if (!comesOrGoes(resource, delta.before(), image)) {
                onSettings(
                        resource,
                        delta.before().configs().of(resource),
                        image.configs().of(resource));
            }
        }
    }

    /// Whether the settings are those of a topic that is new or gone, which is news enough.
    private static boolean comesOrGoes(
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
                            "Topic "
                                    + name
                                    + " is created with "
                                    + count
                                    + " partitions and settings "
                                    + image.configs().ofTopic(name)));
        } else if (count != before.partitions().size()) {
            topics.info(() ->
                    "Topic "
                            + name
                            + " has "
                            + count
                            + " partitions, before "
                            + before.partitions().size());
        }
    }

    /// Says once what happened to many alike, as when a broker is gone.
    private void onPartitions(Collection<TopicChange> changes) {
        var led = new LinkedHashMap<String, List<String>>();
        var replicated = new LinkedHashMap<String, List<String>>();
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
                                led.computeIfAbsent(leader(was, now), _ -> new ArrayList<>())
                                        .add(name);
                            }
                        } else if (now.leader() == nodeId
                                && !sorted(was.isr()).equals(sorted(now.isr()))) {
                            replicated
                                    .computeIfAbsent(
                                            "in-sync replicas "
                                                    + sorted(was.isr())
                                                    + " are now "
                                                    + sorted(now.isr()),
                                            _ -> new ArrayList<>())
                                    .add(name);
                        }
                    });
        }
        led.forEach((what, names) -> leaders.info(() -> some(names) + ": " + what));
        replicated.forEach((what, names) -> inSync.info(() -> some(names) + ": " + what));
    }

    private static String leader(PartitionRegistration was, PartitionRegistration now) {
        return (now.hasLeader()
                        ? "led by broker " + now.leader()
                        : "without a leader, so that nobody is served")
                + (was.hasLeader() ? ", before by " + was.leader() : ", before by none")
                + "; in-sync replicas: "
                + sorted(now.isr());
    }

    /// Their order differs from partition to partition, and says nothing.
    private static SortedSet<Integer> sorted(List<Integer> replicas) {
        return new TreeSet<>(replicas);
    }

    private static String some(List<String> names) {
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
            settings.info(
                    () -> LogText.line("Settings of " + text(resource) + " changed: " + changed));
        }
    }

    private static String text(ConfigResource resource) {
        return resource.equals(ConfigResource.ALL_BROKERS)
                ? "all brokers"
                : resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + " "
                        + resource.name();
    }
}
