package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the fetcher of broker 2 against a leader with scripted responses.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ReplicaFetcherTest {
    private static final Uuid PAYMENTS = new Uuid(13, 14);

    private ReplicaCluster cluster;
    private ScriptedLeader leader;
    private ReplicationThrottle throttle;
    private ReplicaFetcher fetcher;
    private long brokerEpoch = 102;

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(1);
        // Keep the cluster's own fetchers from fetching.
        cluster.unreachable.addAll(Set.of(1, 2, 3));
        for (int partition = 0; partition < 3; partition++) {
            cluster.create(partition, 1, 1, 2, 3);
            cluster.append(1, partition, "a");
        }
        ReplicaNode node = cluster.node(2);
        leader = new ScriptedLeader(node.loop);
        throttle = new ReplicationThrottle(cluster.clock, () -> 1);
        fetcher = leader.newFetcher(cluster.clock, throttle, () -> brokerEpoch);
    }

    private void follow(Partition... partitions) {
        fetcher.add(
                List.of(partitions).stream()
                        .map(each -> new FollowedPartition(each, each.leadership().epoch()))
                        .toList());
        cluster.tasks.runDue();
    }

    private Partition orders(int partition) {
        return cluster.replica(2, partition);
    }

    private Partition payments() {
        cluster.publish(
                new TopicRecord().name("payments").topicId(PAYMENTS),
                new PartitionRecord()
                        .topicId(PAYMENTS)
                        .partitionId(0)
                        .leader(1)
                        .replicas(List.of(1, 2, 3))
                        .isr(List.of(1, 2, 3)));
        cluster.tasks.runDue();
        return Objects.requireNonNull(
                cluster.node(2).partitions.get(new TopicPartition("payments", 0)));
    }

    /// Responds to the oldest pending request.
    private void respond(int sessionId, PartitionData... orders) {
        leader.respond(sessionId, ReplicaCluster.TOPIC_ID, orders);
        cluster.tasks.runDue();
    }

    /// Returns partition data with the only record of the leader's log.
    private PartitionData record(int partition, long highWatermark) {
        byte[] records = ByteBufUtil.decodeHexDump(cluster.contents(1, partition));
        return new PartitionData()
                .partitionIndex(partition)
                .highWatermark(highWatermark)
                .records(new BufferedRecords(Unpooled.wrappedBuffer(records)));
    }

    /// Returns partition data with one batch for each epoch, from offset 0 on.
    private static PartitionData batchesOfEpochs(int... epochs) {
        ByteBuf records = Unpooled.buffer();
        for (int offset = 0; offset < epochs.length; offset++) {
            records.writeBytes(
                    batch("a")
                            .setLong(BatchLayout.BASE_OFFSET_AT, offset)
                            .setInt(BatchLayout.LEADER_EPOCH_AT, epochs[offset]));
        }
        return new PartitionData().records(new BufferedRecords(records));
    }

    /// KAFKA-18723. The sender's successor may also have batches of an earlier epoch.
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void dropsBatchesThatReplacedTheLeadersDuringTheResponse(int replacingEpoch) {
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        follow(orders(0));

        respond(0, batchesOfEpochs(0, 1, replacingEpoch, replacingEpoch).highWatermark(1));

        assertThat(orders(0).log().latestEpoch()).isOne();
        assertThat(leader.offsets()).containsEntry(0, 2L);
    }

    @Test
    void acceptsLaterEpochOnlyOnceTheSenderHasProvedThatItStillLeads() {
        follow(orders(0));

        respond(0, batchesOfEpochs(5, 5));
        cluster.tasks.runForMs(1_000);
        assertThat(orders(0).log().logEndOffset()).isZero();

        respond(0, batchesOfEpochs(5, 5, 6));
        assertThat(orders(0).log().logEndOffset()).isEqualTo(2);
    }

    /// The leader could mistake the fetcher for another in-sync process with the same broker ID.
    @Test
    void doesNotFetchBeforeBrokerIsRegistered() {
        brokerEpoch = -1;
        follow(orders(0));
        cluster.tasks.runForMs(1_000);
        assertThat(leader.waiting()).isZero();

        brokerEpoch = 102;
        cluster.tasks.runForMs(100);
        assertThat(leader.waiting()).isOne();
    }

    @Test
    void doesNotSkipRecordsThatAreOnlyInRemoteStorage() {
        var followed = new FollowedPartition(orders(0), orders(0).leadership().epoch());
        fetcher.add(List.of(followed));
        cluster.tasks.runDue();

        respond(
                0,
                new PartitionData()
                        .partitionIndex(0)
                        .errorCode(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE.code()));
        cluster.tasks.runForMs(2_000);

        assertThat(followed.hasFailed()).isTrue();
        assertThat(followed.position().fetchOffset()).isZero();
        assertThat(leader.requestedPartitions()).containsExactly(followed.key());
    }

    /// The leader fills its response in request order.
    @Test
    void sessionlessFetchListsServedPartitionsLast() {
        follow(orders(0), payments(), orders(1));
        assertThat(leader.requestedPartitions())
                .containsExactly(
                        new PartitionId(ReplicaCluster.TOPIC_ID, 0),
                        new PartitionId(PAYMENTS, 0),
                        new PartitionId(ReplicaCluster.TOPIC_ID, 1));

        respond(0, record(0, 0));

        assertThat(leader.requestedPartitions())
                .containsExactly(
                        new PartitionId(PAYMENTS, 0),
                        new PartitionId(ReplicaCluster.TOPIC_ID, 1),
                        new PartitionId(ReplicaCluster.TOPIC_ID, 0));
    }

    @Test
    void keepsFetchingAfterResponseHandlingThrowsError() {
        follow(orders(0));

        leader.respondWithError(new StackOverflowError("planted"));
        cluster.tasks.runForMs(100);

        assertThat(leader.waiting()).isOne();
    }

    @Test
    void resumesUnthrottledPartitionWhileQuotaIsExceeded() {
        throttle.setThrottled(ReplicaCluster.TOPIC, Set.of(ReplicationThrottle.ALL));
        follow(orders(0));
        respond(7, record(0, 10));
        cluster.tasks.runForMs(1_500);
        assertThat(leader.waiting()).isZero();

        throttle.setThrottled(ReplicaCluster.TOPIC, Set.of());
        cluster.tasks.runForMs(1_000);

        assertThat(throttle.isExceeded()).isTrue();
        assertThat(leader.waiting()).isOne();
    }

    /// With two fetches in flight, the second still carries the old log end offset.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsHighWatermarkWithDuplicateRecords(boolean addsPartitionMeanwhile) {
        follow(orders(0));
        respond(7);
        follow(orders(1));
        assertThat(leader.waiting()).isEqualTo(2);
        respond(7, record(0, 0));
        if (addsPartitionMeanwhile) {
            follow(orders(2));
        }

        respond(7, record(0, 1));

        assertThat(orders(0).log().logEndOffset()).isEqualTo(1);
        assertThat(orders(0).log().highWatermark()).isEqualTo(1);
    }

    /// The logs may have diverged since that epoch.
    @Test
    void ignoresHighWatermarkOfEarlierEpoch() {
        follow(orders(0));
        respond(7, record(0, 0));
        follow(orders(1));
        assertThat(leader.waiting()).isEqualTo(2);
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        follow(orders(0));

        respond(7, record(0, 1));

        assertThat(orders(0).log().highWatermark()).isZero();
    }

    /// The records may have been committed since that epoch.
    @Test
    void ignoresDivergenceOfEarlierEpoch() {
        follow(orders(0));
        respond(7, record(0, 0));
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        follow(orders(0));
        var diverged = new PartitionData().partitionIndex(0);
        diverged.divergingEpoch().epoch(0).endOffset(0);

        respond(7, diverged);
        assertThat(orders(0).log().logEndOffset()).isEqualTo(1);

        // The same response applies once the partition has rejoined the session in the new epoch.
        respond(7);
        respond(7, diverged);
        assertThat(orders(0).log().logEndOffset()).isZero();
    }

    /// Without that epoch, the leader cannot detect a divergence.
    @Test
    void responseWithoutRecordsKeepsLastFetchedEpoch() {
        var followed = new FollowedPartition(orders(0), orders(0).leadership().epoch());
        fetcher.add(List.of(followed));
        cluster.tasks.runDue();
        respond(7, record(0, 0));

        respond(7, new PartitionData().partitionIndex(0).highWatermark(1));

        assertThat(followed.position())
                .isEqualTo(new FollowedPartition.Position(1, followed.leaderEpoch(), 0));
    }

    @Test
    void everyReplicaRetainsTombstonesWhileOneIsOutOfSync() {
        cluster.elect(0, 1, 1, 2);
        cluster.tasks.runDue();
        assertThat(List.of(cluster.replica(1, 0), orders(0)))
                .allMatch(each -> each.log().maintenance().cleanable().retainsTombstones());

        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        assertThat(orders(0).log().maintenance().cleanable().retainsTombstones()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, 3, 9, 0", "false, 3, 9, 2", "true, 1, 9, 2", "true, 3, 2, 2"})
    void restartsOnlyUnfinishedCompactedCopyFromAnotherLeader(
            boolean isCompacted, int firstLeader, long firstHighWatermark, long expectedEnd) {
        cluster.elect(0, firstLeader, 1, 3);
        cluster.tasks.runDue();
        PartitionData first = batchesOfEpochs(0, 0).highWatermark(firstHighWatermark);
        new FollowedPartition(orders(0), orders(0).leadership().epoch())
                .append(first, BufferedRecords.bufferOf(first.records()), null);
        cluster.elect(0, 1, 1, 3);
        cluster.tasks.runDue();
        orders(0)
                .reconfigure(
                        orders(0)
                                .log()
                                .config()
                                .with(new CompactionConfig(isCompacted, 0, 0, Long.MAX_VALUE, 0)));
        follow(orders(0));

        respond(0, new PartitionData().highWatermark(9));

        assertThat(orders(0).log().logEndOffset()).isEqualTo(expectedEnd);
    }

    /// Otherwise the high watermark of an idle partition would stay behind.
    @Test
    void partitionLeavesTheSessionBeforeItRejoins() {
        follow(orders(0));
        respond(7, record(0, 0));

        follow(orders(0));
        respond(7, new PartitionData().highWatermark(1));
        assertThat(leader.requestedPartitions()).isEmpty();
        assertThat(leader.forgotten()).containsExactly(0);
        assertThat(leader.maxWaitMs()).isZero();

        respond(7);
        assertThat(leader.offsets()).containsEntry(0, 1L);
        assertThat(leader.forgotten()).isEmpty();
    }
}
