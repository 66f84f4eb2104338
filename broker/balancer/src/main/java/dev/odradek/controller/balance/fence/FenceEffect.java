package dev.odradek.controller.balance.fence;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.codec.Uuid;
import java.util.Set;

/// The effect that fencing a broker would have on its partitions.
enum FenceEffect {
    /// Some partition would continue with its other in-sync replicas. Partitions that have none go
    /// offline, but a frozen broker does not serve them either.
    HELPS,

    /// The broker shares no ISR with another broker.
    NONE,

    /// Some partition would elect a leader from outside its ISR, and lose committed records.
    LOSES_RECORDS,

    /// Some partition would keep only silent brokers in its ISR. If they are dead and this broker
    /// is merely paused, the partition would stay offline although this broker has all its records.
    LEAVES_SILENT_ISR;

    /// @param silent the brokers that may be frozen or dead, including `brokerId`
    static FenceEffect of(ClusterView view, int brokerId, Set<Integer> silent) {
        FenceEffect effect = NONE;
        for (Uuid topicId : view.index().topicsOf(brokerId)) {
            TopicImage topic = view.image().topics().topic(topicId);
            if (topic == null) {
                continue;
            }
            for (PartitionRegistration partition : topic.partitions().values()) {
                if (!partition.isr().contains(brokerId)) {
                    continue;
                }
                if (!silent.containsAll(partition.isr())) {
                    effect = HELPS;
                } else if (partition.isr().size() > 1) {
                    return LEAVES_SILENT_ISR;
                } else if (partition.replicas().size() > 1
                        && view.isUncleanElectionEnabled(topic)) {
                    return LOSES_RECORDS;
                }
            }
        }
        return effect;
    }
}
