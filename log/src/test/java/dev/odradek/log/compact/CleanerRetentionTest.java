package dev.odradek.log.compact;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.compact.FakeCleanableLog.DELETE_RETENTION_MS;
import static dev.odradek.log.segment.SimulatedSegments.legacy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The records and batch headers that a cleaning retains.
class CleanerRetentionTest {
    private final SimulatedCleaner node = new SimulatedCleaner();
    private final FakeCleanableLog log;

    CleanerRetentionTest() throws IOException {
        log = node.log("orders");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private List<String> clean() {
        assertThat(node.cleaner.cleanOne()).isTrue();
        assertThat(node.uncleanable()).isEmpty();
        return log.batches();
    }

    private List<String> cleanAgainAfter(long delayMs) {
        node.tasks.runForMs(delayMs);
        node.checkpoints.clear();
        return clean();
    }

    private static ByteBuf marker(long producerId, int epoch, boolean commit) {
        return batch().producer(producerId, epoch, -1).transactional().marker(commit, 0);
    }

    @Test
    void tombstoneIsRemovedExactlyAtItsDeleteHorizon() throws IOException {
        log.sealed(batch().pairs("a"), batch().pairs("b=1"));
        clean();

        assertThat(cleanAgainAfter(DELETE_RETENTION_MS - 1)).containsExactly("0 [a]", "1 [b=1]");
        assertThat(cleanAgainAfter(1)).containsExactly("1 [b=1]");
    }

    @Test
    void batchThatLosesNoRecordIsCopiedByteForByte() throws IOException {
        ByteBuf original = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(original, Codec.of(Compression.NONE))) {
            builder.baseTimestamp(1).append(1_000, new byte[] {'a'}, new byte[] {'1'});
            builder.finish();
        }
        log.sealed(original);

        clean();

        assertThat(log.content(log.segments.getFirst())).isEqualTo(original);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void removedLastRecordLeavesAHeaderAtTheHighWatermark(boolean isLegacy) throws IOException {
        log.sealed(batch().pairs("a=1"), isLegacy ? legacy(1, null, "v") : batch().of("v"));

        assertThat(clean()).containsExactly("0 [a=1]", "1 []");
    }

    @Test
    void onlyTheFirstHeaderOfEachEpochStaysForAnOutOfSyncReplica() throws IOException {
        log.retainsTombstones = true;
        for (int epoch : new int[] {1, 1, 2, 2, 2}) {
            log.append(batch().epoch(epoch).pairs("a=1"));
        }
        log.sealed();

        assertThat(clean()).containsExactly("0 []", "2 []", "4 [a=1]");
    }

    @Test
    void lastBatchOfAProducerKeepsItsHeaderAtOffsetZero() throws IOException {
        log.sealed(batch().producer(7, 0, 0).pairs("a=1"), batch().pairs("a=2"));
        log.lastBatches.put(7L, new LastBatch(0, (short) 0));

        assertThat(clean()).containsExactly("0 []", "1 [a=2]");
    }

    @Test
    void producerEpochThatOnlyAMarkerShowsKeepsTheHeaderOfThatMarker() throws IOException {
        log.sealed(marker(7, 0, true), marker(7, 1, false), batch().pairs("a=1"));
        log.lastBatches.put(7L, new LastBatch(-1, (short) 1));

        assertThat(clean()).containsExactly("0 marker", "1 marker", "2 [a=1]");
        assertThat(cleanAgainAfter(DELETE_RETENTION_MS)).containsExactly("1 []", "2 [a=1]");
    }

    /// The last clean segment was modified at time 5000, so the horizon is 4000.
    @ParameterizedTest
    @CsvSource({"4000, false, false", "4001, false, true", "4000, true, true"})
    void legacyTombstoneExpiresWithItsSegment(
            long modifiedMs, boolean retainsTombstones, boolean isRetained) throws IOException {
        log.retainsTombstones = retainsTombstones;
        log.sealed(legacy(0, "a", "1"), legacy(1, "b", null));
        log.sealed(batch().pairs("c=1")).sealed(batch().pairs("d=1"));
        log.segments.get(0).file().setLastModifiedMs(modifiedMs);
        log.segments.get(1).file().setLastModifiedMs(5_000);
        node.checkpoint(log, 3);

        List<String> batches = clean();

        assertThat(batches).contains("0 [a=1]");
        assertThat(batches.contains("1 [b]")).isEqualTo(isRetained);
    }

    /// The cleaner loads the aborted transactions of 20,000 offsets at a time.
    @ParameterizedTest
    @CsvSource({"20000", "20001", "20002"})
    void abortedRecordNeverSupersedesACommittedOne(long offset) throws IOException {
        log.append(
                batch().offset(1).pairs("a=1"),
                batch().offset(offset).producer(7, 0, 0).transactional().pairs("a=2"),
                marker(7, 0, false));
        log.segments
                .getLast()
                .transactionIndex()
                .append(new AbortedTransaction(7, offset, offset + 1, offset + 2));
        log.sealed();

        assertThat(clean()).containsExactly("1 [a=1]", (offset + 1) + " marker");
    }

    @Test
    void fullOffsetMapEndsTheCleaningBeforeTheFirstKeyThatDoesNotFit() throws IOException {
        int oneKeyBytes = 2 * OffsetMap.SLOT_BYTES;
        node.cleaner.start(new CleanerLimits(true, 0, oneKeyBytes, 0.9, 0, Double.MAX_VALUE, 0));
        log.sealed(batch().pairs("a=1"), batch().of("keyless"), batch().pairs("a=2", "a=3"));

        assertThat(clean()).containsExactly("0 [a=1]", "2 [a=2, a=3]");
        assertThat(node.checkpoint(log)).isEqualTo(2);
        assertThat(clean()).containsExactly("2 [a=2, a=3]");
        assertThat(node.checkpoint(log)).isEqualTo(3);
        assertThat(clean()).containsExactly("2 [a=3]");
        assertThat(node.checkpoint(log)).isEqualTo(4);
    }
}
