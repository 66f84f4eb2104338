package dev.odradek.log.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrashWindowTest {
    private static CrashWindow window(Trust trust, long rolledFrom) {
        return new CrashWindow(trust, 20, rolledFrom, Mark.NONE, 0, SegmentInventory.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({"-1, 31, false", "30, 30, false", "30, 31, true"})
    void onlySegmentsAfterTheRollMarkAreKnownToBeContiguous(
            long rolledFrom, long nextBaseOffset, boolean wasContiguous) {
        assertThat(window(Trust.FLUSHED, rolledFrom).wasContiguous(nextBaseOffset))
                .isEqualTo(wasContiguous);
    }

    /// The recovery point is 20, and the indexes of the missing segment remain.
    @ParameterizedTest
    @CsvSource({
        "FLUSHED,    21, false, false",
        "FLUSHED,    20, false, true",
        "FLUSHED,    20, true,  false",
        "PAGE_CACHE, 21, false, true",
        "PAGE_CACHE, 20, true,  true",
        "CLEAN_STOP, 20, true,  true"
    })
    void powerFailureExplainsAMissingSegmentThatWasUnflushedOrOldest(
            Trust trust, long nextBaseOffset, boolean isOldest, boolean isLost) {
        assertThat(window(trust, Mark.NONE).isLost(10, nextBaseOffset, isOldest, true, false))
                .isEqualTo(isLost);
    }
}
