package dev.odradek.log.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.recover.RecoveryRules.Decision;
import dev.odradek.log.recover.RecoveryRules.EndOffset;
import dev.odradek.log.recover.RecoveryRules.Flushed;
import dev.odradek.log.recover.RecoveryRules.Following;
import dev.odradek.log.recover.RecoveryRules.Gap;
import dev.odradek.log.recover.RecoveryRules.InvalidBytes;
import dev.odradek.log.recover.RecoveryRules.LastSegment;
import dev.odradek.log.recover.RecoveryRules.MetadataCut;
import dev.odradek.log.recover.RecoveryRules.MetadataDecision;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Enumerates all evidence.
class RecoveryRulesTest {
    @ParameterizedTest
    @CsvSource({"false,false,KEEP", "false,true,KEEP", "true,true,KEEP", "true,false,CUT_AND_SAVE"})
    void gapAloneNeverEndsALog(boolean wasContiguous, boolean mayBeCompacted, Decision expected) {
        assertThat(RecoveryRules.decide(new Gap(wasContiguous, mayBeCompacted)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE,  NOTHING,            CUT,             CUT,             CUT_AND_SAVE",
        "FIRST, NOTHING,            CUT_AND_SAVE,    CUT_AND_SAVE,    CUT_AND_SAVE",
        "ALL,   NOTHING,            CUT_AND_SAVE,    CUT_AND_SAVE,    CUT_AND_SAVE",
        "NONE,  RECORDS,            CUT_AND_SAVE,    CUT_AND_SAVE,    CUT_AND_SAVE",
        "FIRST, RECORDS,            CUT_AND_SAVE,    CUT_AND_SAVE,    CUT_AND_SAVE",
        "ALL,   RECORDS,            CUT_AND_SAVE,    CUT_AND_SAVE,    CUT_AND_SAVE",
        "NONE,  REPAIRABLE_RECORDS, CUT_AND_SAVE,    KEEP_AS_DAMAGED, KEEP_AS_DAMAGED",
        "FIRST, REPAIRABLE_RECORDS, CUT_AND_SAVE,    KEEP_AS_DAMAGED, KEEP_AS_DAMAGED",
        "ALL,   REPAIRABLE_RECORDS, KEEP_AS_DAMAGED, KEEP_AS_DAMAGED, KEEP_AS_DAMAGED"
    })
    void onlyAnUnflushedTailIsDiscarded(
            Flushed flushed,
            Following following,
            Decision ifTorn,
            Decision ifLong,
            Decision otherwise) {
        assertThat(decide(flushed, following, true, true)).isEqualTo(ifTorn);
        assertThat(decide(flushed, following, true, false)).isEqualTo(ifTorn);
        assertThat(decide(flushed, following, false, true)).isEqualTo(ifLong);
        assertThat(decide(flushed, following, false, false)).isEqualTo(otherwise);
    }

    private static Decision decide(
            Flushed flushed, Following following, boolean mayBeTorn, boolean isLong) {
        return RecoveryRules.decide(new InvalidBytes(flushed, following, mayBeTorn, isLong));
    }

    @ParameterizedTest
    @CsvSource({
        "false,false,KEEP_AS_DAMAGED",
        "false,true,KEEP_AS_DAMAGED",
        "true,true,KEEP_AS_DAMAGED",
        "true,false,KEEP"
    })
    void missingSegmentIsLostUnlessExplained(
            boolean isOldest, boolean hasIndexes, Decision unexplained) {
        for (boolean mayBeUnsynced : List.of(false, true)) {
            for (boolean mayBeElsewhere : List.of(false, true)) {
                assertThat(
                                RecoveryRules.decide(
                                        new RecoveryRules.MissingSegment(
                                                false,
                                                isOldest,
                                                hasIndexes,
                                                mayBeUnsynced,
                                                mayBeElsewhere)))
                        .isEqualTo(mayBeUnsynced || mayBeElsewhere ? Decision.KEEP : unexplained);
                assertThat(
                                RecoveryRules.decide(
                                        new RecoveryRules.MissingSegment(
                                                true,
                                                isOldest,
                                                hasIndexes,
                                                mayBeUnsynced,
                                                mayBeElsewhere)))
                        .isEqualTo(mayBeElsewhere ? Decision.KEEP : Decision.KEEP_AS_DAMAGED);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false, false",
        "false, false, true,  false",
        "false, true,  false, true",
        "false, true,  true,  false",
        "true,  false, false, true",
        "true,  false, true,  true",
        "true,  true,  false, true",
        "true,  true,  true,  true"
    })
    void metadataDamageIsALossUnlessASnapshotCoversIt(
            boolean wasFlushed, boolean hasLaterRecords, boolean wasOpen, boolean isDamage) {
        assertThat(
                        RecoveryRules.decide(
                                new MetadataCut(true, true, wasFlushed, hasLaterRecords, wasOpen)))
                .isEqualTo(MetadataDecision.DROP_SEGMENT);
        assertThat(
                        RecoveryRules.decide(
                                new MetadataCut(false, true, wasFlushed, hasLaterRecords, wasOpen)))
                .isEqualTo(isDamage ? MetadataDecision.RESUME_AT_SNAPSHOT : MetadataDecision.CUT);
        assertThat(
                        RecoveryRules.decide(
                                new MetadataCut(
                                        false, false, wasFlushed, hasLaterRecords, wasOpen)))
                .isEqualTo(isDamage ? MetadataDecision.REPORT_LOSS : MetadataDecision.CUT);
    }

    @ParameterizedTest
    @CsvSource({"9,true", "10,false", "11,false"})
    void logMustReachItsFlushedOffset(long endOffset, boolean isLoss) {
        assertThat(RecoveryRules.isLoss(new EndOffset(endOffset, 10))).isEqualTo(isLoss);
    }

    @ParameterizedTest
    @CsvSource({"CLEAN_STOP,false", "PAGE_CACHE,true", "FLUSHED,false"})
    void listedLastSegmentMustSurviveAProcessCrash(RecoveryRequest.Trust trust, boolean isLoss) {
        assertThat(RecoveryRules.isLoss(new LastSegment(trust, true, false))).isEqualTo(isLoss);
        assertThat(RecoveryRules.isLoss(new LastSegment(trust, true, true))).isFalse();
        assertThat(RecoveryRules.isLoss(new LastSegment(trust, false, false))).isFalse();
        assertThat(RecoveryRules.isLoss(new LastSegment(trust, false, true))).isFalse();
    }

    /// The segment ends at offset 10.
    @ParameterizedTest
    @CsvSource({
        "CLEAN_STOP, 0, -1, 0, false, false",
        "PAGE_CACHE, 0, -1, 0, false, false",
        "FLUSHED, 9, 9, 9, true, true",
        "FLUSHED, 9, 10, 9, true, false",
        "FLUSHED, 10, -1, 0, false, false",
        "FLUSHED, 0, -1, 10, false, false"
    })
    void onlyAPowerFailureTearsAClosedSegment(
            RecoveryRequest.Trust trust,
            long recoveryPoint,
            long rolledFrom,
            long startOffset,
            boolean isScanned,
            boolean mayBeTorn) {
        var window =
                new CrashWindow(
                        trust,
                        recoveryPoint,
                        rolledFrom,
                        Mark.NONE,
                        startOffset,
                        SegmentInventory.EMPTY);

        assertThat(window.isScanned(10)).isEqualTo(isScanned);
        assertThat(window.contains(10)).isEqualTo(mayBeTorn);
    }
}
