package dev.odradek.broker.simulation;

import dev.odradek.broker.partition.Partition;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Measures how fast the replicas that are being added to each broker grow, and checks the rate.
final class PaceCheck {
    static final NamedInvariant MOVES_ARE_PACED = NamedInvariant.of("MovesArePaced");

    // A broker may save up its allowance for this long, and overdraw it by one round of fetches.
    private static final long BURST_MS = 1_000;

    private final Fleet fleet;
    private final EventCounts events;
    private final Map<ClusterNode, Long> debtBytes = new HashMap<>();
    private Map<Partition, Progress> copies = Map.of();
    // A replica at the high watermark may join the ISR, so it is not paced until the leader has
    // left it behind again, which these samples are too coarse to show.
    private final Set<Partition> caughtUp = new HashSet<>();
    private long sampledMs;

    private record Progress(int brokerId, long copiedBytes, long totalBytes) {}

    PaceCheck(Fleet fleet, EventCounts events) {
        this.fleet = fleet;
        this.events = events;
    }

    /// Runs after each step, because a replica may be beyond an old high watermark only briefly.
    void inspect() {
        copies.forEach((replica, progress) -> {
            if (hasPassedHighWatermark(replica) && replica.isAdding(progress.brokerId())) {
                caughtUp.add(replica);
            }
        });
    }

    void sample(long nowMs) {
        Map<Partition, Progress> current = new HashMap<>();
        for (ClusterNode node : fleet.presentBrokers()) {
            ClusterImage image = node.image();
            long excessBytes = 0;
            int count = 0;
            for (Partition replica : node.partitions()) {
                Progress earlier = copies.get(replica);
                boolean isCopying = isBeingAdded(image, node, replica);
                boolean isExempt = caughtUp.contains(replica) || hasPassedHighWatermark(replica);
                if (!isCopying) {
                    caughtUp.remove(replica);
                } else if (isExempt) {
                    caughtUp.add(replica);
                }
                if ((isCopying || earlier != null) && !isExempt) {
                    var now =
                            new Progress(node.id, replica.log().sizeBytes(), largestBytes(replica));
                    excessBytes += now.copiedBytes();
                    if (earlier != null) {
                        long writtenBytes = Math.max(0, now.totalBytes() - earlier.totalBytes());
                        excessBytes -= earlier.copiedBytes() + writtenBytes;
                    } else {
                        // The log may predate a restart.
                        excessBytes -= now.copiedBytes();
                    }
                    count++;
                    if (isCopying) {
                        current.put(replica, now);
                    }
                }
            }
            check(node, count, excessBytes, nowMs - sampledMs);
        }
        copies = current;
        sampledMs = nowMs;
    }

    private static boolean isBeingAdded(ClusterImage image, ClusterNode node, Partition replica) {
        PartitionRegistration partition =
                image.topics().partition(replica.topicId(), replica.topicPartition().partition());
        return partition != null
                && partition.addingReplicas().contains(node.id)
                && !partition.isr().contains(node.id)
                && RequestedBalance.of(image).acts();
    }

    /// This happens early in a copy if the leader has restarted with an old high watermark.
    private static boolean hasPassedHighWatermark(Partition replica) {
        return replica.log().highWatermark() < replica.log().logEndOffset();
    }

    private long largestBytes(Partition replica) {
        return fleet.presentBrokers().stream()
                .flatMap(node -> node.partitions().stream())
                .filter(other -> other.topicPartition().equals(replica.topicPartition()))
                .mapToLong(other -> other.log().sizeBytes())
                .max()
                .orElse(0);
    }

    private void check(ClusterNode node, int count, long excessBytes, long elapsedMs) {
        var settings = count == 0 ? null : RequestedBalance.of(node.image());
        if (settings == null || !settings.acts()) {
            debtBytes.remove(node);
            return;
        }
        long rate = settings.bytesPerSecond();
        long debt =
                Math.max(
                        0,
                        debtBytes.getOrDefault(node, 0L) + excessBytes - rate * elapsedMs / 1000);
        debtBytes.put(node, debt);
        events.count(BalancerEvent.COPY_PACED, debt > 0 ? 1 : 0);
        ViolationException.check(
                debt <= rate * BURST_MS / 1000 + (long) count * BalancerPlan.FETCH_BYTES,
                MOVES_ARE_PACED,
                "%s has copied %d bytes more than %d bytes per second allow, for %d replicas",
                node,
                debt,
                rate,
                count);
    }
}
