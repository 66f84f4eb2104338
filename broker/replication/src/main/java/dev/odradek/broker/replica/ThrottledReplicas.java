package dev.odradek.broker.replica;

import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Applies the topics' throttled replica configs to this broker's replication throttles.
final class ThrottledReplicas {
    private static final String ALL = "*";

    private final int brokerId;
    private final ReplicationThrottle leaders;
    private final ReplicationThrottle followers;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();

    ThrottledReplicas(int brokerId, ReplicationThrottle leaders, ReplicationThrottle followers) {
        this.brokerId = brokerId;
        this.leaders = leaders;
        this.followers = followers;
    }

    /// Whether a topic lists throttled replicas, on any broker. May be called on any thread.
    boolean hasAny(String topic) {
        return topics.contains(topic);
    }

    void onImage(ImageDelta delta, ClusterImage image) {
        for (ConfigResource changed : delta.configs().keySet()) {
            if (changed.type() == ConfigResource.Type.TOPIC) {
                String topic = changed.name();
                List<String> leading =
                        replicas(image, topic, TopicSettings.LEADER_REPLICATION_THROTTLED_REPLICAS);
                List<String> following =
                        replicas(
                                image,
                                topic,
                                TopicSettings.FOLLOWER_REPLICATION_THROTTLED_REPLICAS);
                leaders.setThrottled(topic, throttledPartitions(leading));
                followers.setThrottled(topic, throttledPartitions(following));
                if (leading.isEmpty() && following.isEmpty()) {
                    topics.remove(topic);
                } else {
                    topics.add(topic);
                }
            }
        }
    }

    private static List<String> replicas(
            ClusterImage image, String topic, Setting<List<String>> setting) {
        return TopicConfig.overrideOrDefault(image.configs().ofTopic(topic), setting);
    }

    private Set<Integer> throttledPartitions(List<String> replicas) {
        Set<Integer> throttledPartitions = new HashSet<>();
        for (String replica : replicas) {
            int colon = replica.indexOf(':');
            if (replica.equals(ALL)) {
                throttledPartitions.add(ReplicationThrottle.ALL);
            } else if (colon > 0 && replica.substring(colon + 1).equals(String.valueOf(brokerId))) {
                throttledPartitions.add(Integer.parseInt(replica.substring(0, colon)));
            }
        }
        return throttledPartitions;
    }
}
