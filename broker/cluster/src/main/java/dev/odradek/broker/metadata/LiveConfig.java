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

/// The broker's settings as they are now: the properties file, and what was set for all brokers or
/// for this one at run time. Everybody reads; the metadata queue changes.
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

    /// The settings that hold now; any thread.
    public BrokerConfig current() {
        return current;
    }

    /// Has `listener` told of each change; on the metadata queue.
    public void onChange(Consumer<BrokerConfig> listener) {
        listeners.add(listener);
    }

    /// The settings of a topic as they are now.
    public TopicConfig topic(ClusterImage image, String topic) {
        TopicConfig config = TopicConfig.of(current, image.configs().ofTopic(topic));
        for (String problem : config.problems()) {
            // Many topics may have the same of an older release.
            warnOnce.warn(problem, () -> "Topic " + topic + ", and maybe others: " + problem);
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
        for (String warning : next.runTimeWarnings()) {
            warnOnce.warn("Settings of brokers that were changed at run time: " + warning);
        }
        current = next;
        for (Consumer<BrokerConfig> listener : listeners) {
            // A failing listener must not keep the change from the others.
            bugs.run("applying a dynamic configuration change", () -> listener.accept(next));
        }
    }
}
