package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that consumers never skip a gap between remote segments.
class MetadataGapTest extends TieredBrokerFixture {
    private static final RemotePartitionId PARTITION = TieredBroker.id(0);

    /// @param compacted the number of offsets without a record at the end of the first segment
    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void laggingCatalogSkipsNoRecord(int compacted) {
        broker.tiered(0, segment(0, 10 - compacted, 100).skip(compacted), segment(20, 10, 100));
        broker.catalog.lag(PARTITION);
        broker.upload(0, segment(10, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 0);

        consumer.readTo(30);

        assertThat(consumer.received(0)).hasSize(30 - compacted).containsSequence(range(10, 30));
    }

    @Test
    void consumerWaitsAtAGapWhileTheCatalogCannotCatchUp() {
        broker.tiered(0, segment(0, 10, 100), segment(20, 10, 100));
        broker.catalog.lag(PARTITION);
        broker.catalog.unload(PARTITION);
        TestConsumer consumer = broker.consumer().seek(0, 10);

        for (int i = 0; i < 100; i++) {
            assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        broker.upload(0, segment(10, 10, 100));
        broker.catalog.load(PARTITION);
        consumer.readTo(30);

        assertThat(consumer.received(0)).isEqualTo(range(10, 30));
    }

    @Test
    void laggingCatalogRevealsNoAbortedRecord() {
        broker.tiered(
                0, new TestSegment(0).transactional(7).snapshot(0), segment(2, 1, 10).snapshot(-1));
        broker.catalog.lag(PARTITION);
        broker.catalog.unload(PARTITION);
        broker.upload(0, new TestSegment(1).abort(7, 0, 2).snapshot(-1));
        TestConsumer consumer = broker.consumer().readCommitted().seek(0, 0);
        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);

        broker.loop.schedule(100, () -> broker.catalog.load(PARTITION));

        assertThat(consumer.fetch().of(0).aborted()).containsExactly("7@0");
    }

    @Test
    void recordsThatTheLeaderHasDeletedAreNotSkippedBeforeTheLogStartFollows() {
        Partition partition = broker.tiered(0, segment(10, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 5);
        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);

        partition.deleteRecordsBefore(10, _ -> {});

        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void consumerWaitsAtAConfirmedGap() {
        broker.tiered(0, segment(0, 10, 100), segment(20, 10, 100));

        assertThat(broker.consumer().seek(0, 10).fetch().of(0).error())
                .isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
        assertThat(broker.consumer().seek(0, 20).fetch().of(0).offsets()).isEqualTo(range(20, 30));
    }
}
