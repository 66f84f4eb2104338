package dev.odradek.broker.console.health;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks whether a node has caught up since it started or was last fenced, so that a rolling
/// restart may stop the next node.
///
/// The result is latched. A follower also leaves the ISR when its leader is slow or unreachable,
/// and a readiness probe that reported this could take all brokers away from clients at once.
///
/// The ISRs in the metadata are not left over from the broker's previous process. The controller
/// removes that process from them when it fences it or registers the new one, and the node is
/// ready, and therefore checked, only after it has applied its own unfencing. A controller of Kafka
/// 3.x only does the former, but it rejects the registration until the old session has expired, and
/// runs a due fencing before any request. It misses only a session that expires while it is already
/// handling the registration. Source: Kafka 3.3 ClusterControlManager, KafkaEventQueue.
///
/// Thread-safe.
public final class CatchUp {
    private final int nodeId;
    private final Supplier<ClusterImage> images;
    private final Predicate<TopicPartition> isOffline;
    private final Supplier<@Nullable String> quorumObstacle;

    // These are metadata offsets rather than one flag, so that a check of an older image cannot
    // undo a concurrent fencing.
    private volatile long fencedOffset = -1;
    private volatile long caughtUpOffset = -1;

    /// Guarded by this object's monitor.
    private Replicas counted = new Replicas(-1, 0, 0);

    /// The replicas that the node must catch up, as of a metadata offset.
    private record Replicas(long offset, int expected, int outOfSync) {}

    /// @param isOffline tests whether this broker's replica is lost to an offline log directory
    /// @param quorumObstacle supplies the reason why the quorum cannot count on this node, or null
    public CatchUp(
            int nodeId,
            Supplier<ClusterImage> images,
            Predicate<TopicPartition> isOffline,
            Supplier<@Nullable String> quorumObstacle) {
        this.nodeId = nodeId;
        this.images = images;
        this.isOffline = isOffline;
        this.quorumObstacle = quorumObstacle;
    }

    /// Requires a fenced broker to catch up again, because fencing removes it from all ISRs. Called
    /// for each image of a broker.
    public void onImage(ClusterImage image) {
        BrokerRegistration own = image.broker(nodeId);
        if (own == null || own.fenced()) {
            fencedOffset = image.provenance().offset();
        }
    }

    /// Whether [#check] has found the node caught up. Does not block.
    boolean isComplete() {
        return caughtUpOffset > fencedOffset;
    }

    /// Returns the reasons why the node has not caught up; empty if it has. Visits every partition
    /// of the cluster, at most once per image, so it must not run on an event loop.
    synchronized List<String> check() {
        if (isComplete()) {
            return List.of();
        }
        ClusterImage image = images.get();
        if (counted.offset() != image.provenance().offset()) {
            counted = count(image);
        }
        var reasons = new ArrayList<String>();
        if (fencedOffset >= 0 && fencedOffset >= counted.offset()) {
            // The broker was fenced while this check was queued or running.
            reasons.add("the broker is fenced");
        }
        String quorum = quorumObstacle.get();
        if (quorum != null) {
            reasons.add(quorum);
        }
        if (counted.outOfSync() > 0) {
            reasons.add(
                    "%d of %d replicas are not in the ISR"
                            .formatted(counted.outOfSync(), counted.expected()));
        }
        if (reasons.isEmpty()) {
            caughtUpOffset = counted.offset();
        }
        return reasons;
    }

    private Replicas count(ClusterImage image) {
        int inSync = 0;
        int outOfSync = 0;
        for (TopicImage topic : image.topics().byId().values()) {
            for (var entry : topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (!isExpectedInIsr(partition)) {
                    continue;
                }
                if (partition.isr().contains(nodeId)) {
                    inSync++;
                } else if (!isOffline.test(new TopicPartition(topic.name(), entry.getKey()))) {
                    outOfSync++;
                }
            }
        }
        return new Replicas(image.provenance().offset(), inSync + outOfSync, outOfSync);
    }

    /// A replica without a leader cannot catch up, and the broker that could lead it may be waiting
    /// for this one to become ready. A replica that a reassignment adds may take hours, and the
    /// partition keeps its original replicas until then.
    private boolean isExpectedInIsr(PartitionRegistration partition) {
        return partition.replicas().contains(nodeId)
                && partition.hasLeader()
                && !partition.addingReplicas().contains(nodeId);
    }
}
