package dev.odradek.broker.metadata;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import java.util.List;
import java.util.Map;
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

    /// Returns the current configuration of a topic.
    public TopicConfig topic(ClusterImage image, String topic) {
        TopicConfig config = TopicConfig.of(current, image.configs().ofTopic(topic));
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
