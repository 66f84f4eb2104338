package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.DIRECTORY;
import static dev.odradek.raft.driver.TestQuorum.config;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the delivery of a log with the batches 0-1, 2-2, 3-4 and 5-5.
class ListenerFeedsTest {
    private static final List<String> BATCHES =
            List.of("batch 0-1", "batch 2-2", "batch 3-4", "batch 5-5");
    private static final LeaderAndEpoch LEADER = new LeaderAndEpoch(1, 3);

    private final SimClock clock = new SimClock();
    private final SimDisk disk =
            new SimDisk(new SplittableRandom(1), clock, MetadataOrder.JOURNALLED);
    private final List<MetadataBatch> batches = new ArrayList<>();
    private final TestQuorum.Recorder listener = new TestQuorum.Recorder();
    private final MetadataStore store;
    private final ListenerFeeds feeds;

    ListenerFeedsTest() throws IOException {
        store = TestQuorum.openStore(disk.mount(), clock, QuorumCluster.LOG_DIR, 1 << 20);
        feeds = new ListenerFeeds(store);
        feeds.add(listener);
        var accumulator = new BatchAccumulator();
        accumulator.begin(3, 0);
        for (int records : List.of(2, 1, 2, 1)) {
            accumulator.append(3, Collections.nCopies(records, config("name", "a")), 0);
            BatchAccumulator.CompletedBatch batch = accumulator.drain().getFirst();
            store.log().append(batch.bytes());
            batches.add(batch.batch());
        }
    }

    private List<String> deliveredUpTo(long highWatermark) throws IOException {
        feeds.advance(highWatermark, LEADER, -1);
        return listener.events.stream().filter(event -> !event.startsWith("leader")).toList();
    }

    private OffsetAndEpoch snapshot(long offset, int epoch) throws IOException {
        var id = new OffsetAndEpoch(offset, epoch);
        try (var writer = store.snapshotFiles().create(id, 0, 0, "test", (short) 0, null)) {
            writer.finish();
        }
        store.onSnapshotWritten(id);
        return id;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void deliversExactlyTheCommittedBatchesWhereverTheCacheBegins(int firstCached)
            throws IOException {
        batches.subList(firstCached, 4).forEach(feeds::cache);

        assertThat(deliveredUpTo(2)).isEqualTo(BATCHES.subList(0, 1));
        assertThat(deliveredUpTo(5)).isEqualTo(BATCHES.subList(0, 3));
        assertThat(deliveredUpTo(6)).isEqualTo(BATCHES);
    }

    @Test
    void neverReadsCachedBatches() throws IOException {
        batches.forEach(feeds::cache);
        disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThat(deliveredUpTo(2)).isEqualTo(BATCHES.subList(0, 1));
        assertThat(deliveredUpTo(6)).isEqualTo(BATCHES);
    }

    @Test
    void readsTheLogOnlyUpToTheFirstCachedBatch() throws IOException {
        batches.subList(1, 4).forEach(feeds::cache);
        disk.flipBit(
                SegmentFiles.path(DIRECTORY, 0, SegmentFiles.Kind.LOG),
                8 * store.log().sizeBytes() - 1);

        assertThat(deliveredUpTo(6)).isEqualTo(BATCHES);
    }

    @Test
    void listenerAtTheLogStartNeedsNoSnapshot() throws IOException {
        deliveredUpTo(3);
        store.log().highWatermark(6);
        store.deleteAllBefore(snapshot(3, 3));

        assertThat(deliveredUpTo(6)).isEqualTo(BATCHES);
    }

    @Test
    void deliversTheBootstrapSnapshotOnceTheHighWatermarkIsKnown() throws IOException {
        snapshot(0, 0);

        assertThat(deliveredUpTo(-1)).isEmpty();
        assertThat(deliveredUpTo(0)).containsExactly("snapshot 0-0");
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "2, 3"})
    void reportsOwnLeadershipAfterTheFirstBatchOfTheEpoch(long epochStart, long batchEnd)
            throws IOException {
        feeds.advance(epochStart, LEADER, epochStart);
        assertThat(listener.leader).isNotEqualTo(LEADER);

        feeds.advance(batchEnd, LEADER, epochStart);
        assertThat(listener.leader).isEqualTo(LEADER);
    }
}
