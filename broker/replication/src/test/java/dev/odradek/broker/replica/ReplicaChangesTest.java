package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.log.AppendOutcome.Rejected;
import dev.odradek.log.LogConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests controller changes to a partition while records are being replicated.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ReplicaChangesTest {
    private static final long SEED = Long.getLong("seed", 1);

    private final List<ErrorCode> results = new ArrayList<>();
    private ReplicaCluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(SEED);
    }

    private long highWatermark(int broker) {
        return cluster.replica(broker, 0).log().highWatermark();
    }

    private void awaitReplicated(long offset) {
        assertThat(
                        cluster.tasks.runUntil(
                                () ->
                                        Set.of(1, 2, 3).stream()
                                                .allMatch(id -> highWatermark(id) == offset),
                                5_000))
                .isTrue();
        for (int id = 2; id <= 3; id++) {
            assertThat(cluster.contents(id, 0)).isEqualTo(cluster.contents(1, 0));
        }
    }

    @Test
    void staleLeaderCommitsNothing() {
        cluster.create(0, 1, 1, 2, 3);
        cluster.tasks.runForMs(100);
        cluster.unreachable.add(1);
        cluster.append(1, 0, "lost");
        cluster.replica(1, 0).whenCommitted(1, results::add);

        cluster.publish(Set.of(2, 3), ReplicaCluster.change(0, 2, 2, 3));
        cluster.tasks.runDue();
        cluster.append(2, 0, "kept");
        cluster.tasks.runForMs(3L * ReplicaNode.LAG_MS);
        assertThat(results).isEmpty();
        assertThat(highWatermark(1)).isZero();

        cluster.elect(0, 2, 2, 3);
        cluster.unreachable.clear();
        awaitReplicated(1);
        assertThat(results).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void doesNotCommitBelowMinIsr() {
        cluster.nodes
                .values()
                .forEach(node ->
                        node.config = LogConfig.defaults().with(new ReplicaConfig(2, false)));
        cluster.create(0, 1, 1, 2, 3);
        cluster.tasks.runForMs(100);
        cluster.unreachable.addAll(Set.of(2, 3));
        cluster.append(1, 0, "a");
        cluster.replica(1, 0).whenCommitted(1, results::add);

        cluster.tasks.runForMs(3L * ReplicaNode.LAG_MS);
        assertThat(cluster.registration(0).isr()).containsExactly(1);
        assertThat(results).isEmpty();
        assertThat(highWatermark(1)).isZero();
        assertThat(cluster.replica(1, 0).append(batch("b"), AppendOrigin.CLIENT, true))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS));

        cluster.unreachable.clear();
        awaitReplicated(1);
        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    /// Coordinators respond and consumers resume reading on this notification.
    @Test
    void notifiesListenersOfEachHighWatermarkAdvance() {
        cluster.create(0, 1, 1, 2);
        cluster.unreachable.addAll(Set.of(2, 3));
        cluster.append(1, 0, "a");
        cluster.append(1, 0, "b");
        List<Long> highWatermarks = new ArrayList<>();
        cluster.replica(1, 0)
                .watch(
                        new PartitionListener() {
                            @Override
                            public void onProgress(int sizeBytes) {
                                assertThat(sizeBytes).isPositive();
                                highWatermarks.add(highWatermark(1));
                            }

                            @Override
                            public void onChange() {}
                        });

        for (int end = 1; end <= 2; end++) {
            assertThat(
                            cluster.replica(1, 0)
                                    .onFollowerFetch(
                                            new FollowerFetch(2, cluster.epoch(2), 0, end, 0, end)))
                    .isEqualTo(ErrorCode.NONE);
        }

        assertThat(highWatermarks).containsExactly(1L, 2L);
    }

    @Test
    void recreatedTopicHasNoRecordsOfOldTopic() {
        cluster.create(0, 1, 1, 2, 3);
        for (int i = 0; i < 5; i++) {
            cluster.append(1, 0, "old");
        }
        cluster.tasks.runForMs(1);

        cluster.recreate();
        cluster.tasks.runDue();
        cluster.append(1, 0, "new");

        awaitReplicated(1);
    }

    @Test
    void removedReplicaCatchesUpWhenAddedAgain() {
        cluster.create(0, 1, 1, 2, 3);
        cluster.append(1, 0, "a");
        awaitReplicated(1);

        cluster.publish(replicas(1, 2));
        cluster.append(1, 0, "b");
        cluster.tasks.runForMs(1);
        cluster.publish(replicas(1, 2, 3));
        cluster.append(1, 0, "c");
        cluster.tasks.runDue();

        awaitReplicated(3);
        cluster.tasks.runForMs(1_000);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
    }

    private static PartitionChangeRecord replicas(Integer... replicas) {
        return ReplicaCluster.isr(0, 1, 2).replicas(List.of(replicas));
    }
}
