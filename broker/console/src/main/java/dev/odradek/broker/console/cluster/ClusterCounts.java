package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// How many partitions there are, and how they are. Counted when somebody asks and the cluster has
/// changed, at most once a second for all who look.
///
/// Thread-safe: all is behind this object's monitor.
public final class ClusterCounts {
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private @Nullable TopicsImage counted;
    private long countedNanos;
    private Counts counts = new Counts();

    ClusterCounts(Clock clock) {
        this.clock = clock;
    }

    /// Not changed any more once it is given out.
    public static final class Counts {
        public int topics;
        public int partitions;
        public int underReplicated;
        public int offline;
        private final Map<Integer, int[]> byBroker = new HashMap<>();

        public int leaders(int broker) {
            return byBroker.getOrDefault(broker, new int[2])[0];
        }

        public int replicas(int broker) {
            return byBroker.getOrDefault(broker, new int[2])[1];
        }

        private void add(TopicImage topic) {
            topics++;
            for (PartitionRegistration partition : topic.partitions().values()) {
                partitions++;
                if (isUnderReplicated(partition)) {
                    underReplicated++;
                }
                if (partition.hasLeader()) {
                    byBroker.computeIfAbsent(partition.leader(), _ -> new int[2])[0]++;
                } else {
                    offline++;
                }
                for (int replica : partition.replicas()) {
                    byBroker.computeIfAbsent(replica, _ -> new int[2])[1]++;
                }
            }
        }
    }

    /// Replicas that a move is still copying are no trouble.
    public static boolean isUnderReplicated(PartitionRegistration partition) {
        return partition.isr().size()
                < partition.replicas().size() - partition.addingReplicas().size();
    }

    /// Of the whole cluster.
    @SuppressWarnings("ReferenceEquality") // to compare all topics would take longer than to count
    public synchronized Counts of(TopicsImage topics) {
        long nowNanos = clock.nanoTime();
        if (counted == null || (counted != topics && nowNanos - countedNanos >= KEPT_NANOS)) {
            counts = of(topics.byName().values());
            counted = topics;
            countedNanos = nowNanos;
        }
        return counts;
    }

    /// Of some topics.
    public static Counts of(Collection<TopicImage> topics) {
        var counts = new Counts();
        topics.forEach(counts::add);
        return counts;
    }
}
