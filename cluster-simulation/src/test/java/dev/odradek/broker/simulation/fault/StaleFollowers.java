package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.PipelineEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Changes a partition's leader while one follower is cut off, and then lets that follower reach
/// the old leader before it learns of the change. Independent faults rarely line up in this way.
///
/// Meanwhile the old leader truncates records that only these two have, and appends others,
/// possibly under a fetch response that it has begun to send (KAFKA-18723).
public final class StaleFollowers implements Workload {
    private static final long GAP_MS_MAX = 1_000;
    private static final long STEP_MS_MAX = 300;
    private static final long POLL_MS = 50;

    /// More than the default `broker.session.timeout.ms`.
    private static final long ELECTION_MS_MAX = 11_000;

    private static final long REWRITE_MS_MAX = 3_000;

    private final SimCluster cluster;
    private final Topics topics;
    private final SplittableRandom random;

    public static Factory plan(ClusterSetup setup) {
        // With the default, the follower's fetch outlasts the election.
        setup.settings.remove("replica.socket.timeout.ms");
        return StaleFollowers::new;
    }

    private StaleFollowers(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.random = cluster.newRandom();
    }

    @Override
    public void begin() {
        cluster.scheduleUnlessHealed(random.nextLong(GAP_MS_MAX), this::choose);
    }

    private void choose() {
        List<Episode> candidates = new ArrayList<>();
        for (TopicPartition partition : topics.partitions()) {
            PartitionRegistration now = registration(partition);
            if (now != null && now.hasLeader() && now.isr().size() > 2) {
                for (int follower : now.isr()) {
                    if (follower != now.leader() && hasQuorumWithout(now.leader(), follower)) {
                        candidates.add(new Episode(partition, now.leader(), follower));
                    }
                }
            }
        }
        if (candidates.isEmpty()) {
            begin();
        } else {
            candidates.get(random.nextInt(candidates.size())).isolateLeader();
        }
    }

    private boolean hasQuorumWithout(int one, int other) {
        ClusterPlan layout = cluster.setup.layout;
        return 2 * IntStream.of(one, other).filter(layout::isVoter).count() < layout.controllers();
    }

    private @Nullable PartitionRegistration registration(TopicPartition partition) {
        return cluster.state.image().topics().partition(partition.topic(), partition.partition());
    }

    private final class Episode {
        private final TopicPartition partition;
        private final int leader;
        private final int follower;

        Episode(TopicPartition partition, int leader, int follower) {
            this.partition = partition;
            this.leader = leader;
            this.follower = follower;
        }

        void isolateLeader() {
            cluster.note(
                    "stale follower: %d and then %d of %s are cut off"
                            .formatted(leader, follower, partition));
            others().forEach(id -> cluster.cut(leader, id));
            topics.write(partition, 1);
            cluster.scheduleUnlessHealed(random.nextLong(STEP_MS_MAX), this::isolateFollower);
        }

        private void isolateFollower() {
            others().forEach(id -> cluster.cut(follower, id));
            cluster.cut(follower, leader);
            topics.write(partition, 1);
            cluster.whenOrAfter(this::isDeposed, POLL_MS, ELECTION_MS_MAX, this::returnLeader);
        }

        private boolean isDeposed() {
            PartitionRegistration now = registration(partition);
            return now != null && others().anyMatch(id -> id == now.leader());
        }

        private void returnLeader() {
            others().forEach(id -> cluster.reconnect(leader, id));
            cluster.whenOrAfter(this::isRewritten, POLL_MS, REWRITE_MS_MAX, this::returnFollower);
        }

        /// Whether the old leader has committed the offset at which the follower continues.
        private boolean isRewritten() {
            return offsetOn(leader, PartitionLog::highWatermark)
                    > offsetOn(follower, PartitionLog::logEndOffset);
        }

        private long offsetOn(int nodeId, ToLongFunction<PartitionLog> offset) {
            return cluster.node(nodeId).partitions().stream()
                    .filter(each -> each.topicPartition().equals(partition))
                    .map(Partition::log)
                    .mapToLong(offset)
                    .sum();
        }

        private void returnFollower() {
            if (isDeposed()) {
                cluster.events.count(PipelineEvent.LEADER_DEPOSED_UNNOTICED);
            }
            cluster.note("stale follower: %d reaches %d again".formatted(follower, leader));
            cluster.reconnect(follower, leader);
            cluster.scheduleUnlessHealed(
                    random.nextLong(3 * STEP_MS_MAX),
                    () -> {
                        others().forEach(id -> cluster.reconnect(follower, id));
                        begin();
                    });
        }

        private IntStream others() {
            return IntStream.rangeClosed(1, cluster.setup.layout.nodes())
                    .filter(id -> id != leader && id != follower);
        }
    }
}
