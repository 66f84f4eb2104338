package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Checks the aborted transactions that `read_committed` consumers receive with remote records.
class RemoteAbortsTest extends TieredBrokerFixture {
    private TestConsumer.Part fetch(long offset) {
        return broker.consumer().readCommitted().seek(0, offset).fetch().of(0);
    }

    private void abortLocally(long producerId) {
        broker.append(
                0,
                ControlRecords.markerBatch(
                        producerId, (short) 0, 1_000, new EndTxnMarker(false, 0)),
                AppendOrigin.COORDINATOR);
    }

    /// Restarts the local log after a segment, with the producers of its snapshot.
    private void restartAfter(TestSegment last) {
        byte[] snapshot = Objects.requireNonNull(last.indexes().get(IndexType.PRODUCER_SNAPSHOT));
        broker.partition(0)
                .log()
                .tiering()
                .restartFrom(0, last.nextOffset(), LeaderEpochs.EMPTY.assign(0, 0), snapshot);
    }

    @Test
    void findsMarkersInTheSameAndInLaterSegments() {
        broker.tiered(
                0,
                new TestSegment(0)
                        .transactional(1)
                        .transactional(2)
                        .transactional(3)
                        .abort(1, 0, 1),
                segment(4, 2, 10),
                new TestSegment(6).commit(3).transactional(4).abort(4, 7, 1).abort(2, 1, 10));

        assertThat(fetch(0).aborted()).containsExactly("1@0", "2@1");
        assertThat(fetch(9).aborted()).containsExactly("2@1");
    }

    /// Redpanda issue 7819
    @Test
    void findsMarkersInTheLocalLog() {
        TestSegment last = segment(1, 2, 10).snapshot(0);
        broker.tiered(0, new TestSegment(0).transactional(7).snapshot(0), last);
        restartAfter(last);
        assertThat(fetch(0).offsets()).as("the transaction is open").isEmpty();

        abortLocally(7);

        assertThat(fetch(0).aborted()).containsExactly("7@0");
    }

    /// Redpanda issue 7819
    @Test
    void findsMarkersThatMoveToRemoteStorageBetweenFetches() {
        TestSegment first = new TestSegment(0).transactional(7).snapshot(0);
        broker.tiered(0, first);
        restartAfter(first);
        abortLocally(7);
        assertThat(fetch(0).aborted()).containsExactly("7@0");

        TestSegment second = new TestSegment(1).abort(7, 0, 2).snapshot(-1);
        broker.upload(0, second);
        assertThat(fetch(0).aborted()).containsExactly("7@0");
        restartAfter(second);

        assertThat(fetch(0).aborted()).containsExactly("7@0");
    }

    @Test
    void listsAMarkerInOverlappingSegmentsOnce() {
        broker.tiered(
                0,
                new TestSegment(0).transactional(1).transactional(2),
                new TestSegment(2).abort(2, 1, 0),
                new TestSegment(2).abort(2, 1, 0).abort(1, 0, 4));

        assertThat(fetch(0).aborted()).containsExactly("2@1", "1@0");
    }

    @Test
    void recordsWithoutTransactionsNeedNoIndex() {
        broker.tiered(0, segment(0, 5, 10).fromKafka3(), segment(5, 5, 10).fromKafka3());

        assertThat(fetch(0).offsets()).hasSize(5);
        assertThat(broker.store.calls(Operation.READ)).hasSize(1);
    }

    @Test
    void searchEndsSoonAfterTheCommitDespiteManyLaterSegments() {
        broker.upload(0, new TestSegment(0).transactional(7).snapshot(0).fromKafka3());
        for (int offset = 1; offset < 100_000; offset++) {
            TestSegment later = new TestSegment(offset).fromKafka3();
            if (offset < 20) {
                broker.upload(
                        0,
                        offset == 5
                                ? later.commit(7).snapshot(-1)
                                : later.batches(1, 1).snapshot(offset < 5 ? 0 : -1));
            } else {
                broker.catalog.add(later.skip(1).metadata(TieredBroker.id(0), new Uuid(2, offset)));
            }
        }
        broker.tiered(0, 100_000);

        TestConsumer.Part part = fetch(0);

        assertThat(part.offsets()).containsExactly(0L);
        assertThat(part.aborted()).isEmpty();
        assertThat(broker.indexRequests(IndexType.TRANSACTION)).isEqualTo(8);
    }

    @Test
    void emptySnapshotDoesNotEndTheSearch() {
        var crc = new CRC32C();
        crc.update(new byte[Integer.BYTES]);
        byte[] empty =
                ByteBuffer.allocate(10).putShort((short) 1).putInt((int) crc.getValue()).array();
        broker.tiered(
                0,
                new TestSegment(0).transactional(7).index(IndexType.PRODUCER_SNAPSHOT, empty),
                new TestSegment(1).abort(7, 0, 2));

        assertThat(fetch(0).aborted()).containsExactly("7@0");
    }

    @Test
    void lostOrDamagedIndexDoesNotRevealAbortedRecords() throws StoreException {
        broker.tiered(0, 2);
        broker.upload(0, new TestSegment(0).transactional(7));
        TestSegment second = new TestSegment(1).abort(7, 0, 2);
        RemoteSegment metadata = broker.upload(0, second);
        TestConsumer consumer = broker.consumer().readCommitted().seek(0, 0);

        broker.store.delete(metadata);
        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        broker.store.put(metadata, second.bytes(), Map.of(IndexType.TRANSACTION, new byte[34]));
        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

        broker.store.put(metadata, second.bytes(), second.indexes());
        broker.tasks.runForMs(ReadStream.RETRY_MAX_MS);
        assertThat(consumer.fetch().of(0).aborted()).containsExactly("7@0");
    }
}
