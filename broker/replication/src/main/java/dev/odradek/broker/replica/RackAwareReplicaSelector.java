package dev.odradek.broker.replica;

import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.partition.InSyncFollower;
import dev.odradek.broker.partition.Partition;
import java.util.Objects;

/// Selects the most caught-up in-sync replica in the consumer's rack, unless the leader is in that
/// rack. Source: KIP-392; Kafka's RackAwareReplicaSelector.
final class RackAwareReplicaSelector implements ReplicaSelector {
    /// The value of `replica.selector.class` that selects this class.
    static final String KAFKA_CLASS_NAME =
            "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    private final int brokerId;
    private final ImageBrokerStates brokers;

    RackAwareReplicaSelector(int brokerId, ImageBrokerStates brokers) {
        this.brokerId = brokerId;
        this.brokers = brokers;
    }

    @Override
    public int select(Partition partition, String rack, long offset) {
        if (Objects.equals(rack, brokers.rack(brokerId))) {
            return NONE;
        }
        for (InSyncFollower inSync : partition.inSyncFollowersAt(offset)) {
            int follower = inSync.brokerId();
            if (brokers.isAlive(follower) && Objects.equals(rack, brokers.rack(follower))) {
                return follower;
            }
        }
        return NONE;
    }
}
