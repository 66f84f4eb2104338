package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.read.TestConsumer.Result;
import dev.odradek.log.PooledRecords;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks how much is downloaded, in how many requests, and with how much memory.
class ReadAheadTest extends TieredBrokerFixture {
    private static final int VALUE_BYTES = 16_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 4 * MIB})
    void sequentialReaderDownloadsEachByteOnceInLargeRanges(int alignmentBytes) {
        broker.store.alignTo(alignmentBytes);
        broker.tiered(0, segment(0, 2_500, VALUE_BYTES), segment(2_500, 2_500, VALUE_BYTES));
        TestConsumer consumer = broker.consumer().seek(0, 0);

        consumer.readTo(5_000);

        assertThat(broker.downloadedBytes()).isEqualTo(consumer.receivedBytes());
        assertThat(broker.downloads())
                .hasSizeLessThanOrEqualTo(20)
                .allMatch(call -> call.sizeBytes() <= 8 * MIB)
                .allMatch(call -> call.position() % alignmentBytes == 0);
        assertThat(broker.downloads())
                .filteredOn(call -> Objects.requireNonNull(call.segment()).startOffset() > 0)
                .hasSize(5);
        // One range at a time would take 30 ms for each.
        assertThat(broker.clock.monotonicMs()).isLessThan(30L * broker.downloads().size() * 3 / 4);
    }

    @Test
    void seekDownloadsOneSmallRange() {
        broker.tiered(0, segment(0, 2_000, VALUE_BYTES));

        Result result = broker.consumer().seek(0, 1_000).fetch();
        broker.tasks.runForMs(1_000);

        assertThat(result.of(0).offsets()).startsWith(1_000L);
        assertThat(broker.downloadedBytes()).isEqualTo(MIB);
    }

    @Test
    void segmentsThatAreStillLocalAreNotDownloaded() {
        broker.tiered(0, segment(0, 1_000, VALUE_BYTES));
        broker.upload(0, segment(1_000, 10, VALUE_BYTES));
        TestConsumer consumer = broker.consumer().seek(0, 0);

        consumer.readTo(1_000);

        assertThat(broker.downloadedBytes()).isEqualTo(consumer.receivedBytes());
    }

    @Test
    void servesBatchesLargerThanARangeAndThanThePool() {
        restartWith(BUFFER_BYTES, 4 * MIB);
        TestSegment segment = segment(0, 1, 100).batches(2, 10 * MIB).batches(2, 100);
        TestConsumer consumer = broker.consumer();
        for (int i = 0; i < 3; i++) {
            broker.tiered(i, segment);
            consumer.seek(i, 0);
        }

        consumer.readTo(5);

        assertThat(consumer.received(2)).isEqualTo(range(0, 5));
    }

    /// KAFKA-19763
    @ParameterizedTest
    @CsvSource({"100, 1", "100, 1048576"})
    void manyPartitionsTakeTurnsWithinThePool(int partitions, int alignmentBytes) {
        int limitBytes = partitions == 100 ? 16 * MIB : 128 * MIB;
        restartWith(BUFFER_BYTES, limitBytes);
        broker.store.alignTo(alignmentBytes);
        TestSegment segment = segment(0, 160, VALUE_BYTES);
        TestConsumer consumer = broker.consumer();
        for (int i = 0; i < partitions; i++) {
            broker.tiered(i, segment);
            consumer.seek(i, 0);
        }

        for (int i = 0; i < 10_000 && !consumer.hasReached(160); i++) {
            consumer.fetch();
            assertThat(broker.bufferBytes()).isLessThanOrEqualTo(limitBytes);
            if (consumer.receivedBytes() > (long) partitions * 2 * MIB) {
                assertThat(consumer.hasReached(1)).as("all partitions advance").isTrue();
            }
        }

        assertThat(consumer.hasReached(160)).isTrue();
        assertThat(broker.downloadedBytes()).isLessThan((long) (1.05 * consumer.receivedBytes()));
    }

    @Test
    @Tag("long")
    void aThousandPartitionsTakeTurns() {
        manyPartitionsTakeTurnsWithinThePool(1000, 1);
    }

    @Test
    void readsBeyondThePendingLimitWaitForTheirTurn() {
        restartWith("remote.log.reader.max.pending.tasks", 4);
        var submitted = new AtomicInteger();
        broker.latencyMs =
                () -> {
                    submitted.incrementAndGet();
                    return 1_000;
                };
        TestConsumer consumer = broker.consumer();
        for (int i = 0; i < 30; i++) {
            broker.tiered(i, segment(0, 1, 100));
            consumer.seek(i, 0);
        }

        // The fetch expires before any read completes.
        assertThat(consumer.fetch().sizeBytes()).isZero();

        assertThat(submitted).as("reads on ten threads and in their queue").hasValueBetween(11, 14);
        consumer.readTo(1);
    }

    @Test
    void slowConsumerOfManyPartitionsDoesNotEvictItsOwnDownloads() {
        restartWith(BUFFER_BYTES, 16 * MIB);
        TestSegment segment = segment(0, 160, VALUE_BYTES);
        TestConsumer consumer = broker.consumer();
        for (int i = 0; i < 40; i++) {
            broker.tiered(i, segment);
            consumer.seek(i, 0);
        }

        for (int i = 0; i < 1_000 && !consumer.hasReached(160); i++) {
            broker.tasks.runForMs(consumer.fetch().sizeBytes() > 0 ? 10_000 : 0);
        }

        assertThat(consumer.hasReached(160)).isTrue();
        assertThat(broker.downloadedBytes()).isLessThan((long) (1.05 * consumer.receivedBytes()));
    }

    @Test
    void readersThatHaveLeftGiveUpTheirMemory() {
        restartWith(BUFFER_BYTES, 4 * MIB);
        broker.tiered(0, segment(0, 1_000, VALUE_BYTES));
        for (int i = 0; i < 4; i++) {
            broker.consumer().seek(0, 200 + 200 * i).fetch();
        }

        broker.consumer().seek(0, 0).readTo(100);

        assertThat(broker.clock.monotonicMs()).isLessThan(3 * ReadStreams.STALE_MS);
    }

    @Test
    void clientsThatDoNotReadCannotStarveOthers() {
        restartWith(BUFFER_BYTES, 16 * MIB);
        TestSegment segment = segment(0, 400, VALUE_BYTES);
        var unread = new ArrayList<PooledRecords>();
        for (int i = 1; i <= 50; i++) {
            broker.tiered(i, segment);
            TestConsumer stalled = broker.consumer().seek(i, 0);
            stalled.stalls = true;
            stalled.readTo(1);
            unread.addAll(stalled.unread());
        }
        broker.tiered(0, segment);

        broker.consumer().seek(0, 0).readTo(400);

        assertThat(unread).allMatch(PooledRecords::isScarce);
        unread.forEach(PooledRecords::release);
    }

    @Test
    void smallUnreadResponsesCountAsTheWholePagesThatTheyHold() {
        restartWith(BUFFER_BYTES, 4 * MIB);
        TestConsumer stalled = broker.consumer();
        stalled.stalls = true;
        for (int i = 0; i < 100; i++) {
            broker.tiered(i, segment(0, 1, 10));
            stalled.seek(i, 0);
        }

        stalled.readTo(1);

        assertThat(stalled.unread()).hasSize(100).allMatch(PooledRecords::isScarce);
        stalled.unread().forEach(PooledRecords::release);
    }

    @Test
    void idleReaderRunsNoTask() {
        broker.tiered(0, segment(0, 100, VALUE_BYTES));
        broker.consumer().seek(0, 50).fetch();
        broker.tasks.runForMs(1_000_000);
        long steps = broker.tasks.steps();

        broker.tasks.runForMs(1_000_000);

        assertThat(broker.tasks.steps()).isEqualTo(steps);
        assertThat(broker.metrics().value("odradek.server:type=RemoteReads,name=IndexCacheBytes"))
                .isEqualTo(0L);
    }
}
