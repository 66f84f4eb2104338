package dev.odradek.log.recover;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.bytes;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.script;
import static dev.odradek.log.PartitionImage.withEpochs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks where recovery truncates a log, and what it keeps of the removed bytes.
final class CutSurveyTest {
    private final RecoveryFixture log;

    CutSurveyTest() throws IOException {
        log = new RecoveryFixture();
        log.trust = Trust.FLUSHED;
    }

    private static ByteBuf torn(long offset) {
        return atOffsets(Long.toString(offset)).writerIndex(30);
    }

    /// Returns the cut that recovery announces, and prevents it.
    private Cut announcedCut() {
        var cuts = new ArrayList<Cut>();
        log.check =
                new RecoveryCheck() {
                    @Override
                    public boolean isContiguous() {
                        return true;
                    }

                    @Override
                    public void beforeCut(Cut cut) throws IOException {
                        cuts.add(cut);
                        throw new IOException("rejected");
                    }
                };
        assertThatThrownBy(log::recover).hasMessage("rejected");
        return cuts.getFirst();
    }

    /// Writes segments at 3 and 5 without offset 4. They were rolled without a gap.
    private void loseOffset4() throws IOException {
        log.segment(3, atOffsets("3"));
        log.segment(5, atOffsets("5"));
        log.mark(Mark.ROLLED, 3);
    }

    @ParameterizedTest
    @CsvSource({
        "0 1 2,  false, 4",
        "0 1! 2, false, 4",
        "0 2,    false, 6",
        "1 2,    false, 6",
        "0 2,    true,  4"
    })
    void gapTruncatesTheLogUnlessAnEarlierSegmentWasCompacted(
            String offsets, boolean wasWrittenSparse, long endOffset) throws IOException {
        log.segment(0, atOffsets(offsets));
        loseOffset4();
        if (wasWrittenSparse) {
            log.mark(Mark.SPARSE, 0);
        }

        assertThat(log.recover().logEndOffset()).isEqualTo(endOffset);
    }

    @Test
    void oldMessagesMayHideCompaction() throws IOException {
        log.segment(0, withEpochs(0, "old 1 1"));
        loseOffset4();

        assertThat(log.recover().logEndOffset()).isEqualTo(6);
    }

    @Test
    void gapWithoutARollMarkTruncatesOnlyALogThatIsAlwaysContiguous() throws IOException {
        log.segment(0, atOffsets("0"));
        log.segment(2, atOffsets("2"));
        assertThat(log.recover().logEndOffset()).isEqualTo(3);

        String reason = "the next segment starts at offset 2";
        assertThat(announcedCut())
                .isEqualTo(new Cut(path("0.log"), BATCH_BYTES, 0, 1, reason, 2, true, true));
    }

    @Test
    void gapIsOversizedIfNoRelativeOffsetSpansIt() {
        assertThat(CutSurvey.isOversizedGap(5, 5L + Integer.MAX_VALUE)).isFalse();
        assertThat(CutSurvey.isOversizedGap(5, 6L + Integer.MAX_VALUE)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, '', false, false", "1, 4, true, true", "2, '', true, false"})
    void tornBatchIsSavedIfItWasFlushedOrRecordsFollow(
            long recoveryPoint, String laterOffsets, boolean savesBytes, boolean hasLaterRecords)
            throws IOException {
        log.segment(0, atOffsets("0"), torn(1));
        log.segment(3);
        log.segment(4, atOffsets(laterOffsets));
        log.recoveryPoint = recoveryPoint;

        assertThat(announcedCut())
                .isEqualTo(
                        new Cut(
                                path("0.log"),
                                BATCH_BYTES,
                                30,
                                1,
                                DamagedRange.INCOMPLETE_BATCH,
                                3,
                                savesBytes,
                                hasLaterRecords));
        assertThat(log.content("0.log")).hasSize(BATCH_BYTES + 30);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void zerosAreSavedUnlessTheyAreLongEnoughToBePreallocated(int extraBytes, boolean savesBytes)
            throws IOException {
        var zeros = new byte[BatchFileScan.DAMAGE_BYTES_MAX + extraBytes];
        log.segment(0, atOffsets("0"), Unpooled.wrappedBuffer(zeros));
        log.trust = Trust.CLEAN_STOP;

        assertThat(announcedCut().savesBytes()).isEqualTo(savesBytes);
    }

    @Test
    void cutKeepsLaterRecordsAsideAndDeletesTheirIndexes() throws IOException {
        log.segment(0, atOffsets("0"), torn(1));
        log.segment(2, atOffsets("2"));
        log.segment(3);

        assertThat(log.recover().logEndOffset()).isEqualTo(1);

        assertThat(log.names("log")).containsExactly("0.log");
        assertThat(log.names("index")).containsExactly("0.index", "0.timeindex");
        assertThat(log.names(".damaged")).containsExactly("0.log.damaged", "2.log.damaged");
        assertThat(log.content("0.log.damaged")).isEqualTo(bytes(torn(1)));
        assertThat(log.unsynced()).isEmpty();
    }

    @Test
    void cutRemovesTheAbortsAfterItFromTheIndex() throws IOException {
        log.segment(0, script(0, "txn1 abort1 txn1 abort1!"));
        log.abortIndex(0, "1:0-1/2 1:2-3/4");

        log.recover();

        assertThat(log.content("0.txnindex")).hasSize(TransactionIndex.ENTRY_BYTES);
    }

    @Test
    void fullDiskDiscardsAnUnflushedTail() throws IOException {
        failToSaveTail(1, DiskError.NO_SPACE);

        assertThat(log.recover().logEndOffset()).isEqualTo(1);
        assertThat(log.names(".damaged")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, NO_SPACE", "1, INPUT_OUTPUT"})
    void otherFailureToSaveTheTailPreventsTheCut(long recoveryPoint, DiskError error)
            throws IOException {
        failToSaveTail(recoveryPoint, error);

        assertThatThrownBy(log::recover).isInstanceOf(IOException.class);
        assertThat(log.content("0.log")).hasSize(3 * BATCH_BYTES);
    }

    private void failToSaveTail(long recoveryPoint, DiskError error) throws IOException {
        log.segment(0, atOffsets("0 1! 2"));
        log.recoveryPoint = recoveryPoint;
        log.check = RecoveryCheck.NONE;
        log.sim.fail(DiskCall.WRITE, file -> file.toString().endsWith(".damaged"), 1, error);
    }

    /// No CRC covers the base offset, and no batch follows that could contradict it.
    @Test
    void summaryRevealsAWrongOffsetInTheLastBatch() throws IOException {
        log.trust = Trust.CLEAN_STOP;
        log.segment(0, atOffsets("0 1"));
        log.summarize();
        log.write("0.log", atOffsets("0 2"));

        assertThat(announcedCut().reason()).isEqualTo("wrong base offset 2");
    }

    @Test
    void batchThatContinuesTheLogMayEndAfterTheSummary() throws IOException {
        log.trust = Trust.CLEAN_STOP;
        ByteBuf twoRecords = batch().offset(1).epoch(1).of("v", "v");
        log.segment(0, atOffsets("0"), batch().offset(1).epoch(1).of("v".repeat(9)));
        int sizeBytes = log.content("0.log").length;
        log.summarize();
        log.write("0.log", atOffsets("0"), twoRecords);

        assertThat(log.recover().logEndOffset()).isEqualTo(3);
        assertThat(log.content("0.log")).hasSize(sizeBytes);
    }
}
