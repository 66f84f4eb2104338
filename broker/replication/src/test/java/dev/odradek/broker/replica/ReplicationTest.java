package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.PartitionTraffic;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests leaders and followers together.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ReplicationTest {
    private static final long SEED = Long.getLong("seed", 1);

    private ReplicaCluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(SEED);
    }

    private void flushEachMessage() {
        var config = LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE));
        cluster.nodes.values().forEach(node -> node.config = config);
    }

    @Test
    void commitsAppendWithinOneRoundTrip() {
        cluster.create(0, 1, 1, 2, 3);
        cluster.tasks.runForMs(100);
        List<ErrorCode> results = new ArrayList<>();

        cluster.append(1, 0, "a");
        cluster.replica(1, 0).whenCommitted(1, results::add);
        cluster.tasks.runForMs(4);

        assertThat(results).containsExactly(ErrorCode.NONE);
        cluster.awaitReplicated(0, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchesNewPartitionWhileFetchIsWaiting(boolean oneRequestAtATime) {
        cluster.oneRequestAtATime = oneRequestAtATime;
        cluster.create(0, 1, 1, 2, 3);
        cluster.tasks.runForMs(100);

        cluster.create(1, 1, 1, 2, 3);
        cluster.append(1, 1, "a");

        cluster.tasks.runForMs(oneRequestAtATime ? 600 : 10);
        assertThat(cluster.highWatermark(1, 1)).isEqualTo(1);
        cluster.append(1, 0, "b");
        cluster.awaitReplicated(0, 1);
        cluster.awaitReplicated(1, 1);
    }

    @Test
    void followerReportsReplicationBytesAndLag() {
        cluster.createWithOneRecord();
        ReplicaFetchers follower = cluster.node(2).replication.fetchers();
        FetcherMeters fetcher = follower.meters().iterator().next();
        BrokerMeters leader = cluster.node(1).replication.context().meters();
        BrokerMeters copied = cluster.node(2).replication.context().meters();

        assertThat(follower.lags())
                .singleElement()
                .isEqualTo(
                        new FollowerLag(
                                "ReplicaFetcherThread-0-1",
                                cluster.replica(2, 0).topicPartition(),
                                0,
                                false));
        assertThat(fetcher.name()).isEqualTo("ReplicaFetcherThread-0-1");
        assertThat(fetcher.requests().count()).isPositive();
        assertThat(fetcher.bytes().count())
                .isPositive()
                .isEqualTo(copied.traffic(Traffic.REPLICATION_BYTES_IN).count())
                .isEqualTo(leader.traffic(Traffic.REPLICATION_BYTES_OUT).count() / 2);
        assertThat(leader.traffic(Traffic.BYTES_OUT).count()).isZero();
        assertThat(leader.traffic(Traffic.REASSIGNMENT_BYTES_OUT).count()).isZero();

        cluster.node(2).metadata.execute(follower::close);
        cluster.tasks.runForMs(1);
        assertThat(follower.lags()).isEmpty();
        assertThat(follower.meters()).isEmpty();
    }

    @Test
    void movesOnlyThePartitionsOfSurplusFetchersWhenBrokersRegister() {
        var follower = cluster.node(2);
        ReplicaFetchers fetchers = follower.replication.fetchers();
        follower.metadata.execute(() -> fetchers.resize(new FetcherCount(1, 8)));
        for (int partition = 0; partition < 4; partition++) {
            cluster.create(partition, 1, 1, 2, 3);
        }
        cluster.tasks.runForMs(100);
        var before = List.copyOf(fetchers.meters());
        assertThat(before).hasSize(4);

        for (int brokers : new int[] {5, 3}) {
            follower.metadata.execute(() -> fetchers.onBrokerCount(brokers));
            cluster.tasks.runForMs(100);

            assertThat(fetchers.meters()).hasSize(2).isSubsetOf(before);
        }
        for (int partition = 0; partition < 4; partition++) {
            cluster.append(1, partition, "a");
            cluster.awaitReplicated(partition, cluster.logEndOffset(1, partition));
        }
    }

    @Test
    void resizesFetchersDynamically() {
        int partitions = 4;
        for (int partition = 0; partition < partitions; partition++) {
            cluster.create(partition, 1, 1, 2, 3);
        }
        var follower = cluster.node(2);
        for (int fetchers : new int[] {1, partitions, 2}) {
            follower.metadata.execute(
                    () -> follower.replication.fetchers(FetcherCount.fixed(fetchers)));
            cluster.tasks.runForMs(100);

            assertThat(cluster.connections(2)).isEqualTo(fetchers);
            for (int partition = 0; partition < partitions; partition++) {
                cluster.append(1, partition, "a");
                cluster.awaitReplicated(partition, cluster.logEndOffset(1, partition));
            }
        }
    }

    @Test
    void isolatedFollowerLeavesAndRejoinsIsr() {
        cluster.createWithOneRecord();

        cluster.unreachable.add(3);
        cluster.append(1, 0, "b");
        cluster.tasks.runForMs(100);
        assertThat(cluster.highWatermark(1, 0)).isEqualTo(1);
        cluster.tasks.runForMs(2L * ReplicaNode.LAG_MS);
        assertThat(cluster.registration(0).isr()).containsExactly(1, 2);
        assertThat(cluster.highWatermark(1, 0)).isEqualTo(2);

        cluster.unreachable.clear();
        cluster.tasks.runForMs(2_000);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
        cluster.awaitReplicated(0, 2);
    }

    /// KIP-101 and KIP-279: three successive leaders, each with records that no other replica has.
    @Test
    void reconcilesDivergedLogsByLeaderEpoch() {
        cluster.createWithOneRecord();

        cluster.unreachable.addAll(Set.of(1, 2, 3));
        cluster.append(1, 0, "a1");
        cluster.append(1, 0, "a2");
        cluster.append(1, 0, "a3");
        cluster.publish(Set.of(2), ReplicaCluster.change(0, 2, 2, 3));
        cluster.tasks.runDue();
        cluster.append(2, 0, "b1");
        cluster.append(2, 0, "b2");
        cluster.publish(Set.of(3), ReplicaCluster.change(0, 3, 3));
        cluster.tasks.runDue();
        cluster.append(3, 0, "c1");

        cluster.elect(0, 3, 3);
        cluster.unreachable.clear();
        cluster.tasks.runForMs(3_000);

        cluster.awaitReplicated(0, 2);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void laggingFollowerRestartsAtLeaderLogStartOffset() {
        cluster.unreachable.add(3);
        cluster.create(0, 1, 1, 2);
        for (int i = 0; i < 5; i++) {
            cluster.append(1, 0, "a");
        }
        cluster.tasks.runForMs(100);
        assertThat(cluster.replica(1, 0).log().deleteRecordsBefore(3)).isEqualTo(ErrorCode.NONE);
        cluster.unreachable.clear();

        cluster.awaitReplicated(0, 5);

        assertThat(cluster.replica(3, 0).log().logStartOffset()).isEqualTo(3);
        assertThat(cluster.replica(2, 0).log().logStartOffset()).isEqualTo(3);
    }

    @Test
    void laggingFollowerAdoptsLogStartOffsetInsideBatch() {
        cluster.unreachable.add(3);
        cluster.create(0, 1, 1, 2);
        cluster.append(1, 0, "a");
        cluster.replica(1, 0).append(TestLogs.batch("b", "c", "d"), AppendOrigin.CLIENT, false);
        cluster.tasks.runForMs(100);
        assertThat(cluster.replica(1, 0).log().deleteRecordsBefore(3)).isEqualTo(ErrorCode.NONE);
        cluster.unreachable.clear();

        cluster.awaitReplicated(0, 4);

        assertThat(cluster.replica(3, 0).log().firstSegmentBaseOffset()).isEqualTo(1);
        assertThat(cluster.replica(3, 0).log().logStartOffset()).isEqualTo(3);
        assertThat(
                        cluster.replica(3, 0)
                                .meters()
                                .broker()
                                .traffic(Traffic.REPLICATION_BYTES_IN)
                                .count())
                .isEqualTo(cluster.replica(3, 0).log().sizeBytes());
    }

    @Test
    void skipsCorruptBatchWithoutBlockingOtherPartitions() {
        cluster.create(0, 1, 1, 2, 3);
        cluster.create(1, 2, 1, 2, 3);
        cluster.tasks.runForMs(100);
        cluster.corruption =
                records -> {
                    if (records.readableBytes() > 200) {
                        records.setByte(records.writerIndex() - 1, 0x55);
                    }
                };

        cluster.append(1, 0, "x".repeat(200));
        cluster.append(2, 1, "a");
        cluster.tasks.runForMs(2_000);

        assertThat(cluster.highWatermark(1, 0)).isZero();
        assertThat(cluster.replica(2, 0).log().logEndOffset()).isZero();
        cluster.awaitReplicated(1, 1);

        cluster.corruption = _ -> {};
        cluster.awaitReplicated(0, 1);
    }

    @Test
    void followerAcknowledgesOnlyAfterFlush() {
        flushEachMessage();
        cluster.create(0, 1, 1, 2, 3);
        cluster.append(1, 0, "a");

        assertThat(cluster.tasks.runUntil(() -> cluster.highWatermark(1, 0) == 1, 5_000)).isTrue();

        for (int id = 1; id <= 3; id++) {
            assertThat(cluster.replica(id, 0).log().recoveryPoint()).isEqualTo(1);
        }
    }

    @Test
    void followerDoesNotAcknowledgeUnflushedRecordsInNewEpoch() {
        flushEachMessage();
        cluster.create(0, 1, 1, 2);
        cluster.unreachable.add(3);
        cluster.tasks.runForMs(100);
        // The first flush fails and is retried after a delay.
        cluster.node(2)
                .disk
                .fail(
                        DiskCall.WRITE,
                        path -> path.toString().contains("leader-epoch-checkpoint"),
                        1,
                        DiskError.NO_SPACE);
        cluster.append(1, 0, "a");
        assertThat(cluster.tasks.runUntil(() -> cluster.logEndOffset(2, 0) == 1, 100)).isTrue();

        cluster.elect(0, 1, 1, 2);
        cluster.tasks.runUntil(() -> cluster.highWatermark(1, 0) == 1, 5_000);

        assertThat(cluster.highWatermark(1, 0)).isEqualTo(1);
        assertThat(cluster.replica(2, 0).log().recoveryPoint()).isEqualTo(1);
    }

    @Test
    void followerAcceptsBatchLargerThanSegment() {
        cluster.node(2).config =
                LogConfig.defaults().with(SegmentConfig.DEFAULTS.withSegmentBytes(1_000));
        cluster.create(0, 1, 1, 2, 3);

        cluster.append(1, 0, "x".repeat(3_000));
        cluster.append(1, 0, "a");

        assertThat(cluster.tasks.runUntil(() -> cluster.isCommittedEverywhere(0, 2), 1_000))
                .isTrue();
    }

    @Test
    void newLeaderKeepsCommittedRecords() {
        cluster.createWithOneRecord();
        cluster.unreachable.add(1);

        cluster.elect(0, 2, 2, 3);
        cluster.tasks.runDue();
        cluster.append(2, 0, "b");

        assertThat(cluster.tasks.runUntil(() -> cluster.highWatermark(2, 0) == 2, 200)).isTrue();
        assertThat(cluster.replica(1, 0).leadership()).isInstanceOf(Leadership.Following.class);
        cluster.unreachable.clear();
        cluster.awaitReplicated(0, 2);
    }

    @Test
    void propagatesDeleteRecordsPromptly() {
        cluster.createWithOneRecord();
        cluster.tasks.runForMs(100);
        List<ErrorCode> results = new ArrayList<>();

        cluster.replica(1, 0).deleteRecordsBefore(1, results::add);
        cluster.tasks.runForMs(10);

        assertThat(results).containsExactly(ErrorCode.NONE);
        assertThat(cluster.replica(2, 0).log().logStartOffset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void throttledReplicasRespectRateAndCatchUp(String side) {
        for (ReplicaNode node : cluster.nodes.values()) {
            if (side.equals("leader")) {
                node.leaderBytesPerSecond = 100_000;
            } else {
                node.followerBytesPerSecond = 100_000;
            }
        }
        cluster.create(0, 1, 1);
        cluster.throttle(side + ".replication.throttled.replicas", "0:1,0:2,0:3");
        cluster.unreachable.addAll(Set.of(2, 3));
        for (int i = 0; i < 400; i++) {
            cluster.append(1, 0, "x".repeat(10_000));
        }
        cluster.unreachable.clear();

        cluster.tasks.runForMs(5_000);
        assertThat(cluster.replica(2, 0).log().logEndOffset()).isLessThan(400);
        cluster.tasks.runForMs(120_000);
        cluster.awaitReplicated(0, 400);
    }

    /// KIP-903 requires the current broker epoch in the fetch, and an idle partition has no other
    /// reason to send a change.
    @Test
    void reregisteredBrokerRejoinsIsrOfIdlePartition() {
        cluster.createWithOneRecord();
        cluster.tasks.runForMs(2_000);

        cluster.fence(3, 0);
        cluster.tasks.runForMs(2_000);
        assertThat(cluster.registration(0).isr()).containsExactly(1, 2);
        cluster.reregister(3);
        cluster.tasks.runForMs(2L * ReplicaNode.LAG_MS);

        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
    }

    /// CVE-2018-1288: a client claims to be a follower.
    @Test
    void rejectsFetchFromImpersonatedReplica() {
        cluster.unreachable.addAll(Set.of(2, 3));
        cluster.create(0, 1, 1, 2, 3);
        cluster.append(1, 0, "a");
        List<Short> errors = new ArrayList<>();

        for (int claimed : List.of(1, 77)) {
            var request = new FetchRequest().maxBytes(1_000).sessionEpoch(-1);
            request.replicaState().replicaId(claimed);
            var topic = new FetchRequest.FetchTopic().topicId(ReplicaCluster.TOPIC_ID);
            topic.partitions()
                    .add(new FetchRequest.FetchPartition().fetchOffset(1).partitionMaxBytes(1_000));
            request.topics().add(topic);
            ReplicaNode leader = cluster.node(1);
            leader.loop.execute(() -> {
                var _ =
                        leader.fetches.fetch(
                                request,
                                (short) 17,
                                FetchAuthorization.ALLOW_ALL,
                                FetchAdmission.UNLIMITED,
                                null,
                                leader.loop,
                                response ->
                                        errors.add(
                                                response.responses()
                                                        .getFirst()
                                                        .partitions()
                                                        .getFirst()
                                                        .errorCode()));
            });
        }
        cluster.tasks.runForMs(10);

        short notLeader = ErrorCode.NOT_LEADER_OR_FOLLOWER.code();
        assertThat(errors).containsExactly(notLeader, notLeader);
        assertThat(cluster.highWatermark(1, 0)).isZero();
    }

    @Test
    void selectsReplicaInConsumerRack() {
        cluster.createWithOneRecord();
        cluster.tasks.runForMs(600);
        var selector =
                cluster.node(1).replication.selector(RackAwareReplicaSelector.KAFKA_CLASS_NAME);

        assertThat(selector.select(cluster.replica(1, 0), "rack-3", 1)).isEqualTo(3);
        assertThat(selector.select(cluster.replica(1, 0), "rack-1", 1)).isEqualTo(-1);
        assertThat(selector.select(cluster.replica(1, 0), "rack-9", 1)).isEqualTo(-1);
        assertThat(selector.select(cluster.replica(1, 0), "rack-3", 2)).isEqualTo(-1);
    }

    @Test
    void countsWritesOnEachReplicaAndReadsOnlyOfConsumers() {
        cluster.create(0, 1, 1, 2, 3);
        var onLeader = new PartitionTraffic();
        var onFollower = new PartitionTraffic();
        cluster.replica(1, 0).countTrafficIn(onLeader);
        cluster.replica(2, 0).countTrafficIn(onFollower);
        cluster.append(1, 0, "a");
        cluster.tasks.runForMs(1_000);
        var topic = new FetchRequest.FetchTopic().topicId(ReplicaCluster.TOPIC_ID);
        topic.partitions().add(new FetchRequest.FetchPartition().partitionMaxBytes(1_000));
        var request = new FetchRequest().maxBytes(1_000).sessionEpoch(-1).topics(List.of(topic));

        ReplicaNode follower = cluster.node(2);
        follower.loop.execute(() -> {
            var _ =
                    follower.fetches.fetch(
                            request,
                            (short) 17,
                            FetchAuthorization.ALLOW_ALL,
                            FetchAdmission.UNLIMITED,
                            null,
                            follower.loop,
                            _ -> {});
        });
        cluster.tasks.runForMs(10);

        assertThat(onLeader.readBytes()).isZero();
        assertThat(cluster.replica(1, 0).log().sizeBytes())
                .isEqualTo(onLeader.appendedBytes())
                .isEqualTo(onFollower.appendedBytes())
                .isEqualTo(onFollower.readBytes());
    }
}
