package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.oldMessage;
import static dev.odradek.log.PartitionImage.script;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.log.PartitionImage;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the end offset of a recovered log, and its conflicts with the log start offset.
final class RecoveredLogEndTest {
    private static final long FAR = 1L << 32;

    private final RecoveryFixture log;

    RecoveredLogEndTest() throws IOException {
        log = new RecoveryFixture();
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "TRUNCATE", "RENAME", "DELETE", "FORCE", "SYNC_DIRECTORY"})
    void interruptedCutLeavesNoGapInACompactedLog(DiskCall failed) throws IOException {
        int interruptions = 0;
        while (recoversAgainAfter(failed, interruptions + 1)) {
            interruptions++;
        }
        assertThat(interruptions).isPositive();
    }

    /// Returns false if recovery makes fewer than `nth` such calls.
    private static boolean recoversAgainAfter(DiskCall failed, int nth) throws IOException {
        var torn = new RecoveryFixture();
        torn.isCompacted = true;
        torn.trust = Trust.FLUSHED;
        torn.segment(0, atOffsets("0 1 2"));
        torn.segment(3, atOffsets("3"));
        torn.segment(4, atOffsets("4"));
        byte[] content = torn.disk().read(PartitionImage.path("0.log"));
        content[content.length - 2] ^= 1;
        torn.write("0.log", content);
        var calls = new AtomicInteger();
        torn.sim.fail(failed, _ -> calls.incrementAndGet() == nth, 1, DiskError.INPUT_OUTPUT);

        Throwable failure = catchThrowable(torn::recover);

        if (calls.get() < nth) {
            assertThat(failure).isNull();
            return false;
        }
        assertThat(torn.recover().logEndOffset()).as("after call %d", nth).isEqualTo(2);
        return true;
    }

    @Test
    void checkCanRejectTheEndBeforeTheLogRestarts() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.start = LogStart.of(false, 10L, null);
        log.check =
                new RecoveryCheck() {
                    @Override
                    public void atEnd(long endOffset) throws IOException {
                        throw new IOException("ends at " + endOffset);
                    }
                };

        assertThatThrownBy(log::recover).hasMessage("ends at 2");
        assertThat(log.names(".log")).containsExactly("0.log");
    }

    @ParameterizedTest
    @CsvSource({
        "CLEAN_STOP, 2, 3, 0, 0.log",
        "PAGE_CACHE, 1, 3, 0, 0.log",
        "CLEAN_STOP, 0, 2, 2, 0.log",
        "CLEAN_STOP, 0, 3, 3, 0.log.damaged 3.log",
        "CLEAN_STOP, 3, 3, 3, 0.log.damaged 3.log",
        "FLUSHED,    2, 3, 3, 3.log"
    })
    void logRestartsAtAHigherStartOffsetOnlyIfItMayHaveLostItsEnd(
            Trust trust, long recoveryPoint, long checkpointed, long startOffset, String names)
            throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.trust = trust;
        log.recoveryPoint = recoveryPoint;
        log.start = LogStart.of(false, checkpointed, null);

        RecoveredLog recovered = log.recover();

        assertThat(recovered.logStartOffset()).isEqualTo(startOffset);
        assertThat(recovered.logEndOffset()).isEqualTo(Math.max(2, startOffset));
        assertThat(log.names("")).filteredOn(name -> name.contains(".log")).isEqualTo(words(names));
    }

    @Test
    void restartedLogKeepsNoStateOfItsRecords() throws IOException {
        log.segment(0, script(0, "txn1"));
        log.trust = Trust.FLUSHED;
        log.start = LogStart.of(false, 10L, null);

        RecoveredLog recovered = log.recover();

        assertThat(recovered.segments()).extracting(Segment::baseOffset).containsExactly(10L);
        assertThat(recovered.epochs().entries()).isEmpty();
        assertThat(recovered.producers().entries()).isEmpty();
    }

    @Test
    void restartIsAnnouncedAndDeletesTheSnapshots() throws IOException {
        log.segment(0, script(0, "txn1"));
        log.snapshot(10, script(0, "txn1"));
        log.snapshot(9, script(0, "txn1"));
        log.start = LogStart.of(false, 10L, null);

        log.recover();

        assertThat(log.repairs).isOne();
        assertThat(log.names(".snapshot")).isEmpty();
    }

    @Test
    void segmentsBeforeARestartCannotReappear() throws IOException {
        log.segment(0, oldMessage(0));
        log.checkpoint("");
        log.start = LogStart.of(false, 10L, null);

        log.recover();

        assertThat(log.unsynced()).noneMatch(name -> name.startsWith("0."));
    }

    @Test
    void emptyDirectoryNeedsNoRepair() throws IOException {
        assertThat(log.recover().logEndOffset()).isZero();
        assertThat(log.repairs).isZero();
        assertThat(log.names(".log")).isEmpty();
    }

    @Test
    void logEndsBeforeAnOversizedGapThatNoBatchFollows() throws IOException {
        log.segment(0, atOffsets("0"));
        log.segment(FAR);
        assertThat(log.recover().logEndOffset()).isOne();

        log.segment(FAR, atOffsets(Long.toString(FAR)));
        assertThat(log.recover().logEndOffset()).isEqualTo(FAR + 1);
    }

    @Test
    void logEndsAfterAnOrdinaryGap() throws IOException {
        log.segment(0, atOffsets("0"));
        log.segment(5);

        assertThat(log.recover().logEndOffset()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovery point", "start offset", "inventory", "damage"})
    void logEndsAfterAnOversizedGapThatItMayHaveCrossed(String evidence) throws IOException {
        log.segment(0, atOffsets("0"));
        log.segment(FAR);
        switch (evidence) {
            case "recovery point" -> log.recoveryPoint = FAR;
            case "start offset" -> log.start = LogStart.of(false, FAR, null);
            case "inventory" -> log.inventory(0, FAR);
            default -> {
                log.write("0.log", atOffsets("0 1!"));
                log.delete("0.index");
            }
        }

        assertThat(log.recover().logEndOffset()).isEqualTo(FAR);
    }
}
