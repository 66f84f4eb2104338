package dev.odradek.log.segment;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.segment.SimulatedSegments.DENSE;
import static dev.odradek.log.segment.SimulatedSegments.DIRECTORY;
import static dev.odradek.log.segment.SimulatedSegments.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Creates, syncs, renames and restores the files of a segment.
class SegmentDurabilityTest {
    private static final int BYTES = batchAt(0).readableBytes();

    private final SimulatedSegments files = new SimulatedSegments();

    @AfterEach
    void close() {
        files.close();
    }

    private static ByteBuf batchAt(long offset) {
        return batch().offset(offset).at(500 + offset).of("a");
    }

    private static AbortedTransaction aborted(long producerId, long markerOffset) {
        return new AbortedTransaction(producerId, 0, markerOffset, markerOffset + 1);
    }

    /// Creates a segment that has entries in every index, none of them synced.
    private Segment segment() throws IOException {
        Segment segment = files.create(0, DENSE, batchAt(0), batchAt(1), batchAt(2));
        segment.transactionIndex().append(aborted(7, 2));
        segment.writeForClose();
        segment.file().forceNames();
        return segment;
    }

    private void assertDurable(List<Path> paths) {
        assertThat(paths)
                .isNotEmpty()
                .allSatisfy(path ->
                        assertThat(files.disk.durable(path))
                                .isNotEmpty()
                                .isEqualTo(files.disk.peek(path)));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void syncMakesEveryIndexDurable(boolean onlyIfChanged) throws IOException {
        Segment segment = segment();
        assertThat(segment.isWritten()).isFalse();

        if (onlyIfChanged) {
            segment.indexes().forceWritten();
        } else {
            segment.force();
        }

        assertDurable(segment.indexes().files());
        assertThat(segment.isWritten()).isTrue();
    }

    @Test
    void fileSystemFlushLeavesNoIndexToSync() throws IOException {
        Segment segment = segment();

        segment.indexes().forced();

        assertThat(segment.isWritten()).isTrue();
    }

    @Test
    void indexesAreInTheirFilesOnlyWhileBothAre() throws IOException {
        Segment segment = segment();
        assertThat(segment.indexes().areInFiles()).isTrue();

        segment.offsetIndex().append(9, 1);
        assertThat(segment.indexes().areInFiles()).isFalse();

        segment.indexes().write();
        segment.timeIndex().append(new TimeIndex.Entry(900, 9));
        assertThat(segment.indexes().areInFiles()).isFalse();
    }

    @Test
    void rewriteRepairsAFailedWriteBack() throws IOException {
        for (int attempt = 0; attempt < 20; attempt++) {
            Segment segment = segment();
            files.disk.failWriteBack();

            SegmentRecovery.forceAgain(segment, 0);

            assertDurable(List.of(segment.logFile()));
            assertDurable(segment.indexes().files());
            assertThat(segment.isWritten()).isTrue();
            // A handle from before the failure would report it again.
            segment.forceRecords();
        }
    }

    @Test
    void rebuiltIndexesAreDurableWhenTheyReplaceTheOldOnes() throws IOException {
        Segment segment = segment();
        SegmentRecovery.startRebuild(segment, true);
        append(segment, DENSE, batchAt(0), batchAt(1));

        SegmentRecovery.commitRebuild(segment);

        segment.file().forceNames();
        assertDurable(segment.indexes().files());
    }

    @Test
    void rebuildKeepsOldAbortedTransactionsAndAddsLaterOnes() throws IOException {
        Segment segment = files.create(0, DENSE);
        for (long markerOffset : new long[] {2, 3, 4, 5, 9}) {
            segment.transactionIndex().append(aborted(8, markerOffset));
        }

        SegmentRecovery.keepAborted(
                segment, List.of(aborted(7, 1), aborted(7, 4), aborted(7, 9)), 9);

        assertThat(files.reopen(segment).transactionIndex().entries())
                .containsExactly(aborted(7, 1), aborted(7, 4), aborted(8, 5));
    }

    @Test
    void timeIndexIsLoadedEvenIfTheOffsetIndexIsCorrupt() throws IOException {
        files.shorten(segment().offsetIndex().file(), 3);
        var restarted = new Segment(files.handles, DIRECTORY, 0, 0, 0);

        assertThatThrownBy(() -> SegmentRecovery.open(restarted))
                .isInstanceOf(CorruptIndexException.class);

        assertThat(restarted.hasIndexed(2, 3)).isTrue();
    }

    @Test
    void failedAppendLeavesNoReservedTransactionEntries() throws IOException {
        Segment segment = segment();
        segment.transactionIndex().reserve(2);
        segment.write(batchAt(3));

        assertThat(segment.truncateTornTail()).isEqualTo(BYTES);

        assertThat(files.disk.peek(segment.transactionIndex().file()))
                .hasSize(TransactionIndex.ENTRY_BYTES);
    }

    @Test
    void newSegmentDoesNotInheritTheFilesOfAnEarlierOne() throws IOException {
        segment();

        Segment again = files.create(0, DENSE, batchAt(0));

        assertThat(files.disk.peek(again.logFile())).hasSize(BYTES);
        assertThat(again.indexes().files()).isEmpty();
    }

    @Test
    void deferredSegmentDoesNotWriteToTheHandleOfADeletedFile() throws IOException {
        files.disk.mount().delete(files.create(0, DENSE).logFile());
        var again = new Segment(files.handles, DIRECTORY, 0, 0, 0);
        again.file().createLater();

        append(again, DENSE, batchAt(0));

        assertThat(files.disk.peek(again.logFile())).hasSize(BYTES);
    }

    @Test
    void renameClosesTheHandlesOfTheOldNames() throws IOException {
        Segment segment = segment();
        segment.retire();

        segment.markDeleted();

        assertThat(files.disk.openFiles()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLEANED", "SWAP"})
    void unusedCleanerOutputIsDeletedUnderEitherName(Suffix suffix) throws IOException {
        Segment cleaned = Segment.cleaned(files.handles, DIRECTORY, 0, 0);
        cleaned.file().create();
        cleaned.file().changeSuffix(suffix);
        cleaned.seal();

        cleaned.file().deleteUnused();

        assertThat(files.disk.peekNames(DIRECTORY)).isEmpty();
        assertThat(files.disk.openFiles()).isEmpty();
    }

    @Test
    void segmentThatIsRetiredWhileItsFileOpensIsNotLeased() throws IOException {
        Segment segment = segment();
        segment.file().forgetHandles();
        files.disk.onCall((_, _) -> segment.retire());

        assertThat(segment.leaseLog()).isNull();
    }

    @Test
    void truncationDurablyReplacesAFileThatASocketMayReferTo() throws IOException {
        Segment segment = segment();
        long inode = files.disk.peekInode(segment.logFile());
        segment.onZeroCopy();

        segment.truncateTo(1, BYTES, 0);

        assertThat(files.disk.peekInode(segment.logFile())).isNotEqualTo(inode);
        assertDurable(List.of(segment.logFile()));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "3, false"})
    void rollsAfterAFailedCopyOnlyIfTruncatedBytesShareAPage(int batchesKept, boolean mustRoll)
            throws IOException {
        Segment segment = segment();
        segment.onZeroCopy();
        files.disk.fail(
                DiskCall.OPEN, Disk.staged(segment.logFile())::equals, 1, DiskError.NO_SPACE);

        segment.truncateTo(batchesKept, batchesKept * BYTES, 0);

        assertThat(segment.mustRoll(SegmentConfig.DEFAULTS, BYTES, 500, 3, 0)).isEqualTo(mustRoll);
    }

    @Test
    void activeSegmentIsFoundUnderItsNewName() throws IOException {
        Segment segment = segment();

        segment.file().changeSuffix(Suffix.SWAP);

        assertThat(segment.logFile().toString()).endsWith(".log.swap");
        assertThat(segment.intactEndOffset()).isEqualTo(3);
    }
}
