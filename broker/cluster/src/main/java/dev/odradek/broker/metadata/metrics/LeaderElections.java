package dev.odradek.broker.metadata.metrics;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the elections that operators need to know about: unclean elections, which may have lost
/// records, and elections from the ELR, whose replicas are outside the ISR but have all committed
/// records (KIP-966).
public final class LeaderElections implements MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(LeaderElections.class);

    private final Meter unclean;
    private final Meter eligible;

    public LeaderElections(Clock clock) {
        unclean = new Meter("elections", clock);
        eligible = new Meter("elections", clock);
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        for (TopicChange topic : delta.topics().changed()) {
            topic.partitions()
                    .forEach((id, now) -> {
                        PartitionRegistration was = topic.partitionBefore(id);
                        if (was != null
                                && now.hasLeader()
                                && now.leaderEpoch() != was.leaderEpoch()) {
                            count(topic.after().name(), id, was, now);
                        }
                    });
        }
    }

    private void count(String topic, int id, PartitionRegistration was, PartitionRegistration now) {
        if (now.leaderRecoveryState() == LeaderRecoveryState.RECOVERING
                && was.leaderRecoveryState() != LeaderRecoveryState.RECOVERING) {
            unclean.mark(1);
            log.warn(
                    "Unclean leader election for {}-{}: broker {} leads in epoch {}, and may lack acknowledged records. The replicas are {}",
                    topic,
                    id,
                    now.leader(),
                    now.leaderEpoch(),
                    now.replicas());
        } else if (was.elr().contains(now.leader())) {
            eligible.mark(1);
        }
    }

    void addTo(Metrics metrics) {
        String type = "kafka.controller:type=ControllerStats,name=";
        metrics.add(type + "UncleanLeaderElectionsPerSec", unclean);
        metrics.add(type + "ElectionFromEligibleLeaderReplicasPerSec", eligible);
    }
}
