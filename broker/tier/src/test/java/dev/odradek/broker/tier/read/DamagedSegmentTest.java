package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that damaged records are neither served nor skipped, and that damaged indexes only cost
/// time.
class DamagedSegmentTest extends TieredBrokerFixture {
    private final TestSegment segment = segment(0, 100, 1_000);

    @ParameterizedTest
    @ValueSource(
            ints = {
                BatchLayout.BASE_OFFSET_AT,
                BatchLayout.LENGTH_AT,
                BatchLayout.LENGTH_AT + 3,
                BatchLayout.MAGIC_AT,
                BatchLayout.CRC_AT,
                BatchLayout.LAST_OFFSET_DELTA_AT + 3,
                500
            })
    void consumerStopsAtADamagedBatchUntilItIsRestored(int at) {
        broker.tiered(0, segment);
        segment.bytes()[segment.position(50) + at] ^= 0x10;
        TestConsumer consumer = broker.consumer().seek(0, 0);

        try (var log = new CapturedLog(StoreHealth.class.getName(), Level.WARNING)) {
            consumer.fetch();
            for (int i = 0; i < 20; i++) {
                assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
            }
            assertThat(consumer.received(0)).isEqualTo(range(0, 50));
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("byte " + segment.position(50), "orders-0");
        }
        // Earlier damage that has expired does not hide it.
        broker.health
                .unreadable()
                .onFailure(
                        TieredBroker.id(0),
                        5,
                        new StoreException(StoreException.Kind.NOT_FOUND, "missing"));
        assertThat(broker.health.unreadable().retain((_, offset) -> offset > 5))
                .isEqualTo(Map.of(TieredBroker.id(0), 50L));

        segment.bytes()[segment.position(50) + at] ^= 0x10;
        consumer.readTo(100);
        assertThat(consumer.received(0)).isEqualTo(range(0, 100));
        assertThat(broker.health.unreadable().retain((_, _) -> true)).isEmpty();
    }

    @Test
    void checksumErrorNamesTheSegmentAndTheBatch() {
        broker.tiered(0, segment);
        segment.bytes()[segment.position(90) + 500] ^= 1;

        try (var log = new CapturedLog(StoreHealth.class.getName(), Level.WARNING)) {
            broker.consumer().seek(0, 90).fetch();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(
                            "(offsets 0 to 99) does not match its checksum; its header has the offsets 90 to 90.");
        }
    }

    @Test
    void consumerCanSeekPastADamagedBatch() {
        broker.tiered(0, segment);
        segment.bytes()[segment.position(49) + 500] ^= 1;

        assertThat(broker.consumer().seek(0, 50).fetch().of(0).offsets()).isEqualTo(range(50, 100));
    }

    @ParameterizedTest
    @ValueSource(longs = {48, 60})
    void damagedBaseOffsetDoesNotHideTheRequestedBatch(long baseOffset) {
        broker.tiered(0, segment);
        ByteBuffer.wrap(segment.bytes()).putLong(segment.position(50), baseOffset);

        TestConsumer.Part part = broker.consumer().seek(0, 50).fetch().of(0);

        assertThat(part.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /// KAFKA-15511
    @Test
    void indexThatWasDamagedInTransitIsDownloadedAgain() {
        broker.tiered(0, 100);
        Map<IndexType, byte[]> intact = segment.indexes();
        RemoteSegment metadata = broker.upload(0, segment.index(IndexType.OFFSET, new byte[13]));
        broker.store.intercept(_ -> {
            if (broker.indexRequests(IndexType.OFFSET) == 2) {
                broker.store.put(metadata, segment.bytes(), intact);
            }
        });

        assertThat(broker.consumer().seek(0, 80).fetch().of(0).offsets()).isEqualTo(range(80, 100));
        assertThat(broker.downloads())
                .singleElement()
                .matches(call -> call.position() == segment.position(80));
    }

    /// KAFKA-15511
    @Test
    void segmentWithAnInvalidIndexIsScannedFromItsStart() {
        broker.tiered(0, segment.index(IndexType.OFFSET, new byte[] {1, 2, 3}));

        assertThat(broker.consumer().seek(0, 80).fetch().of(0).offsets()).isEqualTo(range(80, 100));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void indexThatPointsPastTheOffsetOrIntoABatchSkipsNothing(int misalignment) {
        byte[] wrong =
                ByteBuffer.allocate(8)
                        .putInt(70)
                        .putInt(segment.position(90) + misalignment)
                        .array();
        broker.tiered(0, segment.index(IndexType.OFFSET, wrong));

        assertThat(broker.consumer().seek(0, 80).fetch().of(0).offsets()).isEqualTo(range(80, 100));
        assertThat(broker.indexRequests(IndexType.OFFSET)).isEqualTo(2);
    }

    /// KAFKA-17184
    @Test
    void indexesThatEvictEachOtherAreDownloadedAgain() {
        broker.set("remote.log.index.file.cache.total.size.bytes", "1");
        segment.transactional(7).abort(7, 100, 102);
        TestConsumer consumer = broker.consumer().readCommitted();
        for (int i = 0; i < 10; i++) {
            broker.tiered(i, segment);
            consumer.seek(i, 80);
        }
        consumer.readTo(102);

        assertThat(broker.consumer().seek(0, 40).fetch().of(0).offsets()).startsWith(40L);
        assertThat(broker.indexRequests(IndexType.OFFSET)).isEqualTo(11);
    }

    @Test
    void cachedIndexIsNotDownloadedAgain() {
        broker.tiered(0, segment);

        broker.consumer().seek(0, 80).fetch();
        broker.consumer().seek(0, 40).fetch();

        assertThat(broker.indexRequests(IndexType.OFFSET)).isEqualTo(1);
    }

    /// The segments have the same offsets, and one of them has other indexes after a repair.
    @ParameterizedTest
    @ValueSource(longs = {1_000, 1_000_000})
    void cachedIndexesGiveTheResultsOfNewDownloads(long cacheBytes) throws StoreException {
        var cached = new RemoteIndexes(broker.store, () -> cacheBytes, null);
        List<RemoteSegment> segments =
                IntStream.range(0, 3).mapToObj(i -> broker.upload(i, indexed(i))).toList();
        for (int round = 0; round < 3; round++) {
            for (RemoteSegment each : segments) {
                var empty = new RemoteIndexes(broker.store, () -> cacheBytes, null);
                assertThat(search(cached, each)).isEqualTo(search(empty, each));
            }
            TestSegment repaired = indexed(3 + round);
            broker.store.put(segments.getFirst(), repaired.bytes(), repaired.indexes());
            cached.invalidate(segments.getFirst());
        }
    }

    /// Returns a segment whose four indexes differ for each variant.
    private static TestSegment indexed(int variant) {
        return new TestSegment(0)
                .batches(20, 2_000 - 100 * variant)
                .transactional(variant)
                .abort(variant, 20, 22)
                .snapshot(1 + variant)
                .index(
                        IndexType.TIMESTAMP,
                        ByteBuffer.allocate(12).putLong(900).putInt(1 + variant).array());
    }

    private static List<Object> search(RemoteIndexes indexes, RemoteSegment segment)
            throws StoreException {
        return List.of(
                indexes.position(segment, 15),
                indexes.offsetForTime(segment, 1_000),
                indexes.abortedIn(segment),
                indexes.decidedBelow(segment));
    }

    @Test
    void bugInTheStoreIsAFailureOfTheRead() {
        broker.tiered(0, segment);
        broker.store.intercept(_ -> {
            throw new IllegalStateException("injected");
        });

        assertThat(broker.consumer().seek(0, 0).fetch().of(0).error())
                .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }
}
