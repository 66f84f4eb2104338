package dev.odradek.broker.metadata;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.config.BrokerConfig;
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
    private final List<Consumer<BrokerConfig>> listeners = new CopyOnWriteArrayList<>();
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private volatile BrokerConfig current;

    public LiveConfig(BrokerConfig fromFile) {
        this.own = ConfigResource.broker(fromFile.nodeId());
        this.current = fromFile;
    }

    /// The current configuration. May be called on any thread.
    public BrokerConfig current() {
        return current;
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

    private static Map<String, String> overrides(ClusterImage image, String topic) {
        Map<String, String> stored = image.configs().ofTopic(topic);
        if (!topic.equals(InternalTopics.REMOTE_LOG_METADATA)) {
            return stored;
        }
        // Local segments are deleted once this topic says that they are copied. If its records
        // were not flushed first, a power failure could keep the deletion and lose the record.
        var enforced = new TreeMap<>(stored);
        enforced.put(TopicSettings.FLUSH_MESSAGES.name(), "1");
        enforced.put(TopicSettings.REMOTE_STORAGE_ENABLE.name(), "false");
        return enforced;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        var changed = delta.configs();
        if (!changed.containsKey(own) && !changed.containsKey(ConfigResource.ALL_BROKERS)) {
            return;
        }
        Map<String, String> forAll = image.configs().of(ConfigResource.ALL_BROKERS);
        Map<String, String> forThis = image.configs().of(own);
        BrokerConfig next = current.withDynamic(forAll, forThis);
        for (String warning : next.dynamicWarnings()) {
            warnOnce.warn("A dynamic broker config was not applied as set: " + warning);
        }
        current = next;
        for (Consumer<BrokerConfig> listener : listeners) {
            // A failing listener must not prevent the others from being notified.
            bugs.run("applying a dynamic configuration change", () -> listener.accept(next));
        }
    }
}
