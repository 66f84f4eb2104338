package dev.odradek.broker.tier.lookup;

import static dev.odradek.log.OffsetForTime.MAX_TIMESTAMP;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.OffsetQuery.Failed;
import dev.odradek.broker.partition.OffsetQuery.Found;
import dev.odradek.broker.partition.OffsetSearch;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.partition.TestTiering.Copy;
import dev.odradek.broker.tier.store.MemoryStore.Call;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests searches by timestamp in both tiers.
@SuppressWarnings("NullAway.Init") // initialized in open()
class TimestampSearchTest {
    private static final OffsetQuery STORE_ERROR = new Failed(ErrorCode.UNKNOWN_SERVER_ERROR);

    private LookupFixture tier;

    @BeforeEach
    void open(@TempDir Path path) {
        tier = new LookupFixture(path);
    }

    @AfterEach
    void close() {
        tier.close();
    }

    private void appendBatch(Compression compression, int valueBytes, long... timestampsMs) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(compression))) {
            for (long timestampMs : timestampsMs) {
                builder.append(timestampMs, (byte[]) null, new byte[valueBytes]);
            }
            builder.finish();
        }
        tier.append(batch);
    }

    /// Appends each record as a batch of its own.
    private void append(long... timestampsMs) {
        for (long timestampMs : timestampsMs) {
            appendBatch(Compression.NONE, 1, timestampMs);
        }
    }

    private Copy remoteSegment(long... timestampsMs) {
        append(timestampsMs);
        Copy copy = tier.copy();
        tier.deleteLocally();
        return copy;
    }

    /// Returns a remote segment of 2 MB whose 200 timestamps are equal to their offsets.
    private Copy largeRemoteSegment() {
        for (int offset = 0; offset < 200; offset++) {
            appendBatch(Compression.NONE, 10_000, offset);
        }
        return remoteSegment();
    }

    private CompletableFuture<OffsetQuery> start(long timestamp) {
        return OffsetSearch.start(
                tier.partition, timestamp, new ListOffsetsRequest().replicaId(-1));
    }

    private OffsetQuery search(long timestamp) {
        return tier.complete(start(timestamp)).resultNow();
    }

    private List<Call> reads() {
        return tier.store.calls(Operation.READ);
    }

    /// Compares with a scan of a list, for timestamps in any order and any log start offset.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void findsTheSameRecordsAsALinearSearch(long seed) {
        var random = new Random(seed);
        List<Found> records = new ArrayList<>();
        for (int epoch = 0; epoch < 5; epoch++) {
            tier.beginEpoch(epoch, records.size());
            for (int batch = 0; batch < 12; batch++) {
                long baseMs = seed % 2 == 0 ? records.size() : random.nextInt(150);
                long[] timestampsMs =
                        random.longs(1 + random.nextInt(4), baseMs, baseMs + 20).toArray();
                appendBatch(
                        random.nextBoolean() ? Compression.GZIP : Compression.NONE,
                        2_000,
                        timestampsMs);
                for (long timestampMs : timestampsMs) {
                    records.add(new Found(records.size(), timestampMs, epoch));
                }
            }
            if (epoch < 4) {
                tier.copy();
            }
        }
        tier.deleteLocally();

        for (int start = 0;
                start < tier.log.firstSegmentBaseOffset();
                start += 1 + random.nextInt(15)) {
            tier.log.deleteRecordsBefore(start);
            List<Found> retained = records.subList(start, records.size());
            for (long timestampMs = 0; timestampMs < 200; timestampMs += 1 + random.nextInt(9)) {
                assertThat(search(timestampMs)).isEqualTo(firstAtOrAfter(retained, timestampMs));
            }
            long largestMs = retained.stream().mapToLong(Found::timestampMs).max().orElseThrow();
            assertThat(search(MAX_TIMESTAMP)).isEqualTo(firstAtOrAfter(retained, largestMs));
        }
    }

    private static Found firstAtOrAfter(List<Found> records, long timestampMs) {
        return records.stream()
                .filter(each -> each.timestampMs() >= timestampMs)
                .findFirst()
                .orElse(OffsetQuery.NO_MATCH);
    }

    /// KAFKA-17552: the largest timestamp may be in the remote tier.
    @Test
    void findsLargestTimestampInRemoteStorage() {
        remoteSegment(10, 20);
        remoteSegment(90, 30, 90);
        remoteSegment(90);
        append(40, 90);

        assertThat(search(MAX_TIMESTAMP)).isEqualTo(new Found(2, 90, 0));
    }

    @Test
    void findsLargestTimestampWithoutLocalRecords() {
        remoteSegment(10, 20);

        assertThat(search(MAX_TIMESTAMP)).isEqualTo(new Found(1, 20, 0));
    }

    /// KAFKA-15802: the objects of an unfinished copy may not exist.
    @Test
    void neitherReadsNorPassesAnUnfinishedCopy() {
        append(10, 20);
        Copy failed = TestTiering.rollAndCopy(tier.log);
        tier.catalog.add(failed.segment().withState(SegmentState.COPY_STARTED, 1, 0));
        remoteSegment(30);

        // The match is among records that cannot be read, so a later one would be wrong.
        assertThat(search(15)).isEqualTo(new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
        assertThat(reads())
                .noneMatch(
                        call -> failed.segment().id().equals(requireNonNull(call.segment()).id()));
    }

    @Test
    void ignoresRecordsThatTheLogHasTruncated() {
        append(10, 50, 99);
        tier.copy();
        tier.beginEpoch(1, 2);
        tier.log.roll();
        append(30);
        tier.deleteLocally();

        assertThat(search(40)).isEqualTo(new Found(1, 50, 0));
        assertThat(search(60)).isEqualTo(OffsetQuery.NO_MATCH);
        assertThat(search(MAX_TIMESTAMP)).isEqualTo(new Found(1, 50, 0));
    }

    @Test
    void findsRecentRecordsWithoutStoreOrReaderThread() {
        remoteSegment(10, 20);
        append(30);
        tier.copy();
        append(40);

        assertThat(start(25)).isCompletedWithValue(new Found(2, 30, 0));
        assertThat(start(MAX_TIMESTAMP)).isCompletedWithValue(new Found(3, 40, 0));
        assertThat(start(50)).isCompletedWithValue(OffsetQuery.NO_MATCH);
        assertThat(reads()).isEmpty();
    }

    @Test
    void downloadsOnlyTheRangeThatTheIndexesPointTo() {
        largeRemoteSegment();

        assertThat(search(150)).isEqualTo(new Found(150, 150, 0));
        assertThat(reads().stream().mapToInt(Call::sizeBytes).sum()).isLessThan(100_000);
    }

    @Test
    void scansSegmentWithoutIndexesInGrowingAlignedRanges() {
        Copy copy = largeRemoteSegment();
        tier.store.put(copy.segment(), copy.records(), Map.of());
        tier.store.alignTo(100_000);

        assertThat(search(199)).isEqualTo(new Found(199, 199, 0));
        assertThat(reads().stream().filter(call -> call.index() == null).map(Call::position))
                .containsExactly(0, 100_000, 400_000, 1_500_000);
    }

    @Test
    void scansFromStartIfOffsetIndexPointsIntoBatch() {
        Copy copy = largeRemoteSegment();
        tier.replace(
                copy, IndexType.OFFSET, ByteBuffer.allocate(8).putInt(100).putInt(12_345).array());

        assertThat(search(150)).isEqualTo(new Found(150, 150, 0));
    }

    /// The bytes are in the base offset, the length, the magic and the record.
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 16, 65})
    void failsOnDamagedRecords(int position) {
        Copy copy = remoteSegment(10, 20);
        copy.records()[position] ^= 0x40;

        assertThat(search(15)).isEqualTo(STORE_ERROR);
    }

    @Test
    void doesNotDownloadABatchWhoseDamagedLengthCouldExhaustTheHeap() {
        Copy copy = largeRemoteSegment();
        RemoteSegment small = copy.segment();
        var huge =
                new RemoteSegment(
                        small.partition(),
                        small.id(),
                        small.startOffset(),
                        small.endOffset(),
                        small.maxTimestampMs(),
                        Integer.MAX_VALUE,
                        small.epochs(),
                        true,
                        null,
                        small.state(),
                        small.brokerId(),
                        small.eventTimestampMs());
        // This byte is the highest of the first batch's length.
        copy.records()[Long.BYTES] = 0x40;
        tier.store.put(huge, copy.records(), copy.indexes());
        tier.catalog.add(huge);

        assertThat(search(0)).isEqualTo(STORE_ERROR);
        assertThat(reads()).filteredOn(call -> call.index() == null).hasSize(1);
    }

    @Test
    void rejectsRemoteRecordThatDecompressesBeyondTheLimit() {
        appendBatch(Compression.GZIP, 2_000, 10);
        remoteSegment();
        var limited =
                new MessageConfig(
                        100_000,
                        1_000,
                        TimestampType.CREATE_TIME,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        null);
        tier.log.reconfigure(tier.log.config().with(limited));

        assertThat(search(5)).isEqualTo(new Failed(ErrorCode.INVALID_RECORD));
    }

    @Test
    void reportsStoreFailureAndRecovers() {
        remoteSegment(10);
        append(20);
        tier.store.fail(Kind.UNAVAILABLE, Operation.READ);

        assertThat(search(5)).isEqualTo(new Failed(ErrorCode.KAFKA_STORAGE_ERROR));
        assertThat(tier.health.failure()).contains("injected failure");

        tier.store.heal();
        assertThat(search(5)).isEqualTo(new Found(0, 10, 0));
        assertThat(tier.health.failure()).isNull();
    }

    @Test
    void continuesAfterSegmentThatExpiresDuringSearch() throws StoreException {
        Copy expired = remoteSegment(10);
        remoteSegment(20);
        CompletableFuture<OffsetQuery> search = start(5);

        tier.log.deleteRecordsBefore(1);
        tier.store.delete(expired.segment());

        assertThat(tier.complete(search)).isCompletedWithValue(new Found(1, 20, 0));
    }

    @Test
    void failsInsteadOfSkippingLostSegment() throws StoreException {
        tier.store.delete(remoteSegment(10).segment());
        remoteSegment(20);

        assertThat(search(5)).isEqualTo(STORE_ERROR);
    }

    @Test
    void returnsRetriableErrorUntilMetadataIsLoaded() {
        tier.catalog.unload(remoteSegment(10).segment().partition());
        append(20);

        assertThat(search(5)).isEqualTo(new Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
        assertThat(search(MAX_TIMESTAMP)).isEqualTo(new Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
    }

    /// The queue of the reader pool holds only 100 tasks.
    @Test
    void completesMoreSearchesThanTheReaderPoolCanQueue() {
        remoteSegment(10);
        var searches = Stream.generate(() -> start(5)).limit(1_000).toList();
        CompletableFuture<Boolean> fetch = tier.readers.submit(() -> searches.getLast().isDone());

        tier.tasks.runDue();

        assertThat(searches).map(CompletableFuture::resultNow).containsOnly(new Found(0, 10, 0));
        assertThat(fetch).isCompletedWithValue(false);
    }

    @Test
    void doesNotAccessStoreForAbandonedSearches() {
        remoteSegment(10);
        var searches = Stream.generate(() -> start(5)).limit(10).toList();

        searches.forEach(each -> each.complete(new Failed(ErrorCode.REQUEST_TIMED_OUT)));
        tier.tasks.runDue();

        assertThat(reads()).isEmpty();
        assertThat(search(5)).isEqualTo(new Found(0, 10, 0));
    }

    @Test
    void failsQueuedSearchesWhenBrokerStops() {
        remoteSegment(10);
        var searches =
                Stream.generate(() -> tier.lookups.findFirst(tier.log, 5)).limit(20_000).toList();

        tier.readers.close();
        tier.tasks.runDue();

        assertThat(searches)
                .map(CompletableFuture::resultNow)
                .containsOnly(new Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
    }

    @Test
    void largestTimestampIsUnknownWhileTheLogHasAGap() {
        remoteSegment(10);
        append(99);
        var _ = TestTiering.rollAndCopy(tier.log);
        remoteSegment(30);

        assertThat(search(OffsetForTime.MAX_TIMESTAMP))
                .isEqualTo(new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
    }

    @Test
    void searchDoesNotPassAGapAfterACandidateWithoutMatch() {
        remoteSegment(50, 10);
        append(99);
        var _ = TestTiering.rollAndCopy(tier.log);
        remoteSegment(60);
        tier.log.deleteRecordsBefore(1);

        assertThat(search(40)).isEqualTo(new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
    }
}
