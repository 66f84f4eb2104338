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

/// Applies the topics' throttled replica configs to this broker's replication throttles.
final class ThrottledReplicas {
    private static final String ALL = "*";

    private final int brokerId;
    private final ReplicationThrottle leaders;
    private final ReplicationThrottle followers;

    ThrottledReplicas(int brokerId, ReplicationThrottle leaders, ReplicationThrottle followers) {
        this.brokerId = brokerId;
        this.leaders = leaders;
        this.followers = followers;
    }

    void onImage(ImageDelta delta, ClusterImage image) {
        for (ConfigResource changed : delta.configs().keySet()) {
            if (changed.type() == ConfigResource.Type.TOPIC) {
                String topic = changed.name();
                leaders.setThrottled(
                        topic,
                        throttledPartitions(
                                image, topic, TopicSettings.LEADER_REPLICATION_THROTTLED_REPLICAS));
                followers.setThrottled(
                        topic,
                        throttledPartitions(
                                image,
                                topic,
                                TopicSettings.FOLLOWER_REPLICATION_THROTTLED_REPLICAS));
            }
        }
    }

    private Set<Integer> throttledPartitions(
            ClusterImage image, String topic, Setting<List<String>> setting) {
        Set<Integer> throttledPartitions = new HashSet<>();
        for (String replica :
                TopicConfig.overrideOrDefault(image.configs().ofTopic(topic), setting)) {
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
