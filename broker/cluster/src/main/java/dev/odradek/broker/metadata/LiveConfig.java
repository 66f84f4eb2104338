package dev.odradek.broker.metadata;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.OverriddenSettings;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.InternalTopics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker's current configuration: the properties file plus the cluster-wide and per-broker
/// dynamic configs. Read on any thread; updated on the metadata queue.
public final class LiveConfig implements MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(LiveConfig.class);
    private static final BugLog bugs = new BugLog(log);

    private final ConfigResource own;
    private final String schemaTopic;
    private final List<Consumer<BrokerConfig>> listeners = new CopyOnWriteArrayList<>();
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private volatile BrokerConfig current;

    public LiveConfig(BrokerConfig fromFile) {
        this.own = ConfigResource.broker(fromFile.nodeId());
        this.schemaTopic = RegistryListener.topic(fromFile);
        this.current = fromFile;
    }

    /// The current configuration. May be called on any thread.
    public BrokerConfig current() {
        return current;
    }

    /// Returns the topic of this broker's schema registry, or an empty string if it has none.
    public String schemaTopic() {
        return schemaTopic;
    }

    /// Registers a listener that is notified of each change, on the metadata queue.
    public void onChange(Consumer<BrokerConfig> listener) {
        listeners.add(listener);
    }

    /// Returns the current configuration of a topic, as it applies to its logs.
    public TopicConfig topic(ClusterImage image, String topic) {
        TopicConfig config = TopicConfig.of(current, overrides(image, topic));
        for (String problem : config.problems()) {
            // Many topics may share the same problem from an older release, so it is logged once.
            warnOnce.warn(
                    problem,
                    () ->
                            "Config problem in topic "
                                    + topic
                                    + " (other topics may have it too): "
                                    + problem);
        }
        return config;
    }

    private Map<String, String> overrides(ClusterImage image, String topic) {
        Map<String, String> stored = image.configs().ofTopic(topic);
        Map<String, String> cleanup = requiredCleanup(topic);
        if (cleanup.isEmpty()) {
            return stored;
        }
        var enforced = new TreeMap<>(stored);
        enforced.putAll(cleanup);
        stored.forEach((name, value) -> {
            if (!value.equals(enforced.get(name))) {
                warnOnce.warn(
                        "Ignoring %s=%s of topic %s, because it would delete state that is in use. Kafka brokers apply it, so set it to %s"
                                .formatted(name, value, topic, enforced.get(name)));
            }
        });
        if (!topic.equals(InternalTopics.REMOTE_LOG_METADATA)) {
            return enforced;
        }
        // Local segments are deleted once this topic says that they are copied. If its records
        // were not flushed first, a power failure could keep the deletion and lose the record.
        enforced.put(TopicSettings.FLUSH_MESSAGES.name(), "1");
        enforced.put(TopicSettings.REMOTE_STORAGE_ENABLE.name(), "false");
        return enforced;
    }

    /// Returns the configs without which an internal topic would lose state. The broker enforces
    /// them, because defaults, precreated topics and Kafka controllers bypass any validation. Other
    /// values are ignored instead of rejected, so that scripts that set them keep working.
    private Map<String, String> requiredCleanup(String topic) {
        if (topic.equals(schemaTopic)) {
            // Enforced compaction would delete records if the setting named the wrong topic.
            return Map.of(
                    TopicSettings.RETENTION_MS.name(),
                    "-1",
                    TopicSettings.RETENTION_BYTES.name(),
                    "-1");
        }
        return switch (topic) {
            case InternalTopics.GROUP_OFFSETS, InternalTopics.TRANSACTION_STATE ->
                    Map.of(TopicSettings.CLEANUP_POLICY.name(), "compact");
            // Their records are changes, so a later one does not replace an earlier one.
            case InternalTopics.SHARE_GROUP_STATE, InternalTopics.REMOTE_LOG_METADATA ->
                    Map.of(
                            TopicSettings.CLEANUP_POLICY.name(), "delete",
                            TopicSettings.RETENTION_MS.name(), "-1",
                            TopicSettings.RETENTION_BYTES.name(), "-1");
            default -> Map.of();
        };
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (!changesNode(delta, current.nodeId())) {
            return;
        }
        Map<String, String> forAll = image.configs().of(ConfigResource.ALL_BROKERS);
        Map<String, String> forThis = image.configs().of(own);
        BrokerConfig next = current.withDynamic(forAll, forThis);
        for (String warning : next.dynamicWarnings()) {
            warnOnce.warn("A dynamic broker config was not applied as set: " + warning);
        }
        logOverrides(next);
        current = next;
        for (Consumer<BrokerConfig> listener : listeners) {
            // A failing listener must not prevent the others from being notified.
            bugs.run("applying a dynamic configuration change", () -> listener.accept(next));
        }
    }

    /// Whether `delta` changes the dynamic configs that apply to a node.
    static boolean changesNode(ImageDelta delta, int nodeId) {
        return delta.configs().containsKey(ConfigResource.broker(nodeId))
                || delta.configs().containsKey(ConfigResource.ALL_BROKERS);
    }

    private void logOverrides(BrokerConfig next) {
        List<String> names = OverriddenSettings.names(next);
        if (!names.isEmpty() && !names.equals(OverriddenSettings.names(current))) {
            log.info(
                    "Dynamic broker configs override these settings of the properties file: {}",
                    String.join(", ", names));
        }
        if (OverriddenSettings.lowersMinIsr(next) && !OverriddenSettings.lowersMinIsr(current)) {
            log.warn(OverriddenSettings.minIsrWarning(next));
        }
    }
}
