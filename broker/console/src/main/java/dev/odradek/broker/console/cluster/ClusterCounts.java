package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Counts partitions by state. The counts are recomputed on demand when the cluster has changed, at
/// most once a second across all users.
///
/// Thread-safe: all state is guarded by this object's monitor.
public final class ClusterCounts {
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private @Nullable TopicsImage counted;
    private long countedNanos;
    private Counts counts = new Counts();

    ClusterCounts(Clock clock) {
        this.clock = clock;
    }

    /// Topic, partition and replica counts. Not modified after being returned.
    public static final class Counts {
        public int topics;
        public int partitions;
        public int underReplicated;
        public int offline;
        public int reassigning;
        private final Map<Integer, int[]> byBroker = new HashMap<>();

        /// The partitions with a replica outside the ISR, by topic.
        private final Map<String, List<PartitionRegistration>> lagging = new HashMap<>();

        /// Counts the partitions that have a leader, but reject writes with `acks=all`.
        ///
        /// @param minIsr returns the `min.insync.replicas` of a topic
        public long underMinIsr(ToIntFunction<String> minIsr) {
            long count = 0;
            for (var topic : lagging.entrySet()) {
                int required = minIsr.applyAsInt(topic.getKey());
                count +=
                        topic.getValue().stream()
                                .filter(each -> each.isUnderMinIsr(required))
                                .count();
            }
            return count;
        }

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
                if (partition.isReassigning()) {
                    reassigning++;
                }
                if (partition.isUnderReplicated()) {
                    underReplicated++;
                }
                if (partition.isr().size() < partition.replicas().size()) {
                    lagging.computeIfAbsent(topic.name(), _ -> new ArrayList<>()).add(partition);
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

    /// Returns the counts for the whole cluster.
    @SuppressWarnings("ReferenceEquality") // equals() would be slower than counting
    public synchronized Counts of(TopicsImage topics) {
        long nowNanos = clock.nanoTime();
        if (counted == null || (counted != topics && nowNanos - countedNanos >= CACHE_NANOS)) {
            counts = of(topics.byName().values());
            counted = topics;
            countedNanos = nowNanos;
        }
        return counts;
    }

    /// Returns the counts for the given topics.
    public static Counts of(Collection<TopicImage> topics) {
        var counts = new Counts();
        topics.forEach(counts::add);
        return counts;
    }
}
