package dev.odradek.broker.tier.lookup;

import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.transactional;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.partition.TestTiering.Copy;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.LogTiering.Restart;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the download of the state from which a follower starts.
@SuppressWarnings("NullAway.Init") // initialized in open()
class LogStateReaderTest {
    private LookupFixture tier;

    @BeforeEach
    void open(@TempDir Path path) {
        tier = new LookupFixture(path);
    }

    @AfterEach
    void close() {
        tier.close();
    }

    private Copy segmentOfProducer(long producerId) {
        tier.append(batch(producerId, 0, "a", "b"));
        return tier.copy();
    }

    private CompletableFuture<LogState> stateAt(Copy copy, long nextOffset) {
        return tier.complete(tier.lookups.stateAt(copy.segment(), nextOffset));
    }

    /// Restarts the log from the state, and returns its producers.
    private List<ActiveProducer> producersOf(LogState state) {
        assertThat(
                        tier.log
                                .tiering()
                                .restartFrom(
                                        0,
                                        state.nextOffset(),
                                        state.epochs(),
                                        state.producerSnapshot()))
                .isEqualTo(Restart.RESTARTED);
        return tier.log.activeProducers();
    }

    @Test
    void downloadsOnlyEpochsAndProducersAtEndOfSegment() {
        segmentOfProducer(7);
        tier.beginEpoch(3, 2);
        Copy last = segmentOfProducer(8);
        List<ActiveProducer> expected = tier.log.activeProducers();

        LogState state = stateAt(last, 4).resultNow();

        assertThat(state.nextOffset()).isEqualTo(4);
        assertThat(state.epochs().entries())
                .containsExactly(new EpochEntry(0, 0), new EpochEntry(3, 2));
        assertThat(producersOf(state)).hasSize(2).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(tier.store.calls(Operation.READ)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebuildsStateWithinSegment(boolean hasEarlierSegment) {
        tier.append(batch(7, 0, "a", "b"));
        if (hasEarlierSegment) {
            tier.copy();
        }
        tier.append(batch(8, 0, "c"));
        tier.append(transactional(9, 0, "d"));
        List<ActiveProducer> expected = tier.log.activeProducers();
        tier.beginEpoch(3, 4);
        tier.append(batch(8, 1, "e"));
        tier.partition.append(
                ControlRecords.markerBatch(9, (short) 0, 1_000, new EndTxnMarker(true, 0)),
                AppendOrigin.COORDINATOR,
                true);
        Copy diverged = tier.copy();

        LogState state = stateAt(diverged, 4).resultNow();

        assertThat(state.epochs().entries()).containsExactly(new EpochEntry(0, 0));
        assertThat(producersOf(state)).hasSize(3).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(tier.log.lastStableOffset()).isEqualTo(3);
    }

    /// Aiven issue 649: a segment may have been tiered without a producer snapshot.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startsWithoutProducersIfSnapshotIsMissing(boolean isEmptyFile) {
        Copy copy = segmentOfProducer(7);
        tier.replace(copy, IndexType.PRODUCER_SNAPSHOT, isEmptyFile ? new byte[0] : null);

        assertThat(producersOf(stateAt(copy, 2).resultNow())).isEmpty();
    }

    @Test
    void rejectsDamagedProducerSnapshot() {
        Copy copy = segmentOfProducer(7);
        copy.index(IndexType.PRODUCER_SNAPSHOT)[20] ^= 1;

        assertThat(stateAt(copy, 2).exceptionNow())
                .hasMessageContainingAll("producer snapshot", "orders-0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "garbage", "0\n2\n0 0\n", "0\n1\n5 0\n", "0\n2\n0 0\n1 1\n"})
    void rejectsDamagedEpochs(String content) {
        Copy copy = segmentOfProducer(7);
        tier.replace(copy, IndexType.LEADER_EPOCH, content.getBytes(UTF_8));

        assertThat(stateAt(copy, 2).exceptionNow())
                .hasMessageContainingAll("leader epoch checkpoint", "orders-0");
    }

    @Test
    void failsIfSegmentIsLostOrStoreIsUnavailable() throws StoreException {
        Copy copy = segmentOfProducer(7);
        tier.store.intercept(call -> {
            if (call.index() == IndexType.PRODUCER_SNAPSHOT) {
                throw new StoreException(Kind.UNAVAILABLE, "Connection reset");
            }
        });
        assertThat(stateAt(copy, 2).exceptionNow()).hasMessage("Connection reset");

        tier.store.delete(copy.segment());
        assertThat(stateAt(copy, 2).exceptionNow()).hasMessageContaining("does not exist");
    }

    @Test
    void listsFinishedSegmentsAroundOffsetOnceMetadataIsLoaded() {
        RemoteSegment first = segmentOfProducer(7).segment();
        RemoteSegment second = segmentOfProducer(8).segment();
        tier.append(batch("a"));
        tier.catalog.add(
                TestTiering.rollAndCopy(tier.log)
                        .segment()
                        .withState(SegmentState.COPY_STARTED, 1, 0));
        tier.catalog.unload(first.partition());

        var atBoundary = tier.lookups.segmentsAt(first.partition(), 2);
        assertThat(atBoundary).isNotDone();
        tier.catalog.load(first.partition());

        assertThat(atBoundary).isCompletedWithValue(List.of(first, second));
        assertThat(tier.lookups.segmentsAt(first.partition(), 1))
                .isCompletedWithValue(List.of(first));
        assertThat(tier.lookups.segmentsAt(first.partition(), 4))
                .isCompletedWithValue(List.of(second));
        assertThat(tier.lookups.segmentsAt(first.partition(), 5)).isCompletedWithValue(List.of());
    }
}
