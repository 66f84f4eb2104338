package dev.odradek.broker.replica;

import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.partition.Partition;
import java.util.Objects;

/// Sends a consumer to the most caught-up in-sync replica in its rack, unless the leader is there.
/// Source: KIP-392; Kafka's RackAwareReplicaSelector.
final class RackAwareReplicaSelector implements ReplicaSelector {
    /// The name that the setting `replica.selector.class` knows it by.
    static final String KAFKAS_NAME = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    private final int brokerId;
    private final ImageBrokers brokers;

    RackAwareReplicaSelector(int brokerId, ImageBrokers brokers) {
        this.brokerId = brokerId;
        this.brokers = brokers;
    }

    @Override
    public int select(Partition partition, String rack, long offset) {
        if (Objects.equals(rack, brokers.rack(brokerId))) {
            return NONE;
        }
        for (int follower : partition.inSyncFollowersAt(offset)) {
            if (brokers.isAlive(follower) && Objects.equals(rack, brokers.rack(follower))) {
                return follower;
            }
        }
        return NONE;
    }
}
