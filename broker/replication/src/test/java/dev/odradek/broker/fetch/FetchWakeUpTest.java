package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.FOLLOWER;
import static dev.odradek.broker.fetch.FetchHarness.REPLICAS;
import static dev.odradek.broker.fetch.FetchHarness.partitionOf;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.partition.TestLogs.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.Patch;
import dev.odradek.log.SegmentRepair;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A parked fetch responds as soon as it has its minimum, and is rarely woken before. No time
/// passes in these tests. [FetchWakeUpScheduleTest] draws more sequences.
class FetchWakeUpTest {
    private static final byte READ_COMMITTED = 1;
    private static final int MINIMUM = 10_000;
    private static final String LARGE = "v".repeat(MINIMUM);

    @AutoClose private final FetchHarness node = new FetchHarness();
    private final Partition partition = node.add();
    private int reads;

    @BeforeEach
    void countReads() {
        PartitionLookup hosted = node.lookup;
        node.lookup =
                (topicId, topic, index, byTopicId) -> {
                    reads++;
                    return hosted.find(topicId, topic, index, byTopicId);
                };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void markerCountsAsAllThatItMakesReadable(boolean commits) {
        append(transactional(7, 0, LARGE));
        park(request(0).isolationLevel(READ_COMMITTED));

        end(7, commits);

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void recordsAfterAnOpenTransactionWakeNoFetchUntilItEnds() {
        append(transactional(7, 0, "a"));
        park(request(0).isolationLevel(READ_COMMITTED));
        append(transactional(8, 0, LARGE));
        append(batch(LARGE));
        end(8, true);
        assertThat(reads).isZero();

        end(7, true);

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void sessionThatChangesItsIsolationLevelIsWokenByItsNewBound() {
        append(transactional(7, 0, "a"));
        int session = node.openSession(request(0).isolationLevel(READ_COMMITTED));
        node.fetch(
                request()
                        .isolationLevel(READ_COMMITTED)
                        .sessionId(session)
                        .sessionEpoch(1)
                        .maxWaitMs(0));
        node.responses.clear();
        park(request().sessionId(session).sessionEpoch(2));

        append(batch(LARGE));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void largeRecordCountsInFullIfManySmallOnesAreStillUnreplicated() {
        partition.apply(registration(BROKER, 1, REPLICAS, REPLICAS));
        park(request(0));
        append(batch(LARGE));
        append(batch(Collections.nCopies(100, "").toArray(String[]::new)));

        replicate(1);

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void unreplicatedRecordsDoNotCount() {
        partition.apply(registration(BROKER, 1, REPLICAS, REPLICAS));
        park(request(0));
        for (int i = 0; i < 10; i++) {
            append(batch("a"));
        }
        append(batch(LARGE));

        for (int offset = 1; offset <= 10; offset++) {
            replicate(offset);
        }

        assertThat(reads).isZero();
    }

    @Test
    void recordsFromBeforeARestartCount() {
        partition.apply(registration(BROKER, 1, REPLICAS, REPLICAS));
        partition.log().appendAsLeader(batch(LARGE), 1, AppendOrigin.CLIENT);
        park(request(0));

        replicate(1);

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, FOLLOWER})
    void newSegmentEndsTheWaitForMoreOfTheOldOne(int replicaId) {
        append(batch("a"));
        park(request(0).replicaId(replicaId));
        partition.log().roll();

        append(batch("b"));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void fetchThatIsWokenTooEarlyParksAgain() {
        append(batch("a"));
        FetchRequest request = request(0);
        partitionOf(request, 0).fetchOffset(1);
        park(request);
        partition.log().roll();
        for (int i = 0; i < 10; i++) {
            append(batch("b"));
        }
        assertThat(node.responses).isEmpty();
        assertThat(reads).isOne();

        append(batch(LARGE));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void consumerOfAFollowerLearnsOfATruncationAtOnce() {
        append(batch("a"));
        partition.apply(registration(FOLLOWER, 1, REPLICAS, REPLICAS));
        FetchRequest request = request(0);
        partitionOf(request, 0).fetchOffset(1);
        park(request);

        partition.writeAsFollower(1, 0, log -> log.truncateTo(0));
        node.tasks.runDue();

        assertThat(node.returned().getFirst().errorCode())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, FOLLOWER})
    void appendBetweenTheReadAndTheWatchCounts(int replicaId) {
        append(batch("a"));
        node.add();
        PartitionLookup hosted = node.lookup;
        node.lookup =
                (topicId, topic, index, byTopicId) -> {
                    if (index == 1 && partition.log().logEndOffset() == 1) {
                        partition.append(batch(LARGE), AppendOrigin.CLIENT, false);
                    }
                    return hosted.find(topicId, topic, index, byTopicId);
                };

        node.fetch(request(0, 1).replicaId(replicaId).minBytes(MINIMUM));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void followerAtAGapInTheLogIsWokenByTheNextAppend() {
        partition.log().appendAsFollower(batch("a").setLong(0, 10));
        partition.log().truncateTo(5);
        park(request(0).replicaId(FOLLOWER));

        append(batch(LARGE));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void fullEventLoopDoesNotLoseTheWakeUp() {
        park(request(0));
        boolean hasRoom = true;
        while (hasRoom) {
            hasRoom = node.loop.offer(() -> {});
        }

        append(batch(LARGE));

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void repairWakesAFetchWhoseHighWatermarkIsInTheDamage() throws IOException {
        partition.apply(registration(BROKER, 1, REPLICAS, REPLICAS));
        List<ByteBuf> batches = List.of(batch("a"), batch(LARGE), batch("c"), batch("d"));
        batches.forEach(this::append);
        replicate(2);
        Path file = SegmentFiles.path(partition.log().directory(), 0, SegmentFiles.Kind.LOG);
        int smallBytes = batches.getFirst().readableBytes();
        int largeUntil = smallBytes + batches.get(1).readableBytes();
        node.disk.flipBit(file, Byte.SIZE * (largeUntil - 2L));
        node.disk.flipBit(file, Byte.SIZE * (largeUntil + smallBytes - 2L));
        SegmentRepair repair = inspect();
        park(request(0));

        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.add(Unpooled.copiedBuffer(batches.get(1), batches.get(2)), 3);
            assertThat(repair.install(List.of(patch), () -> false)).isTrue();
        }
        node.tasks.runDue();
        node.runWorkers();

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void transactionThatARepairHasReopenedCountsAgain() throws IOException {
        append(transactional(7, 0, LARGE));
        end(7, true);
        // Like a replay that finds the transaction open, this notifies no listener.
        partition.log().truncateTo(1);
        inspect();
        park(request(0).isolationLevel(READ_COMMITTED));

        end(7, true);

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void deletionOfAnOpenTransactionWakesTheFetchThatWaitsForIt() {
        append(transactional(7, 0, LARGE));
        park(request(0).isolationLevel(READ_COMMITTED));

        partition.deleteRecordsBefore(1, _ -> {});
        node.tasks.runDue();

        assertThat(node.returned().getFirst().errorCode())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
    }

    private SegmentRepair inspect() throws IOException {
        partition.log().repair().suspect(0, "a test has changed it");
        SegmentRepair repair = partition.log().repair().damaged().getFirst();
        repair.inspect(() -> false);
        return repair;
    }

    private void park(FetchRequest request) {
        node.fetch(request.minBytes(MINIMUM));
        assertThat(node.responses).isEmpty();
        reads = 0;
    }

    private void append(ByteBuf batch) {
        append(batch, AppendOrigin.CLIENT);
    }

    private void end(long producerId, boolean commits) {
        append(
                ControlRecords.markerBatch(producerId, (short) 0, 0, new EndTxnMarker(commits, 0)),
                AppendOrigin.COORDINATOR);
    }

    private void append(ByteBuf batch, AppendOrigin origin) {
        assertThat(partition.append(batch, origin, false))
                .isInstanceOf(AppendOutcome.Appended.class);
        node.tasks.runDue();
    }

    private void replicate(long offset) {
        assertThat(partition.onFollowerFetch(new FollowerFetch(FOLLOWER, -1, 1, offset, 0, offset)))
                .isEqualTo(ErrorCode.NONE);
        node.tasks.runDue();
    }
}
