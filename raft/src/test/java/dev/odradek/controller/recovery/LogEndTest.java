package dev.odradek.controller.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogEndTest {
    /// @param epochs such as `1@0 2@9`: each epoch with its start offset
    private static LogEnd log(String epochs, long endOffset, long highWatermark) {
        var parsed = new ArrayList<LogEnd.Epoch>();
        for (String each : epochs.split(" ", -1)) {
            String[] parts = each.split("@", -1);
            parsed.add(new LogEnd.Epoch(Integer.parseInt(parts[0]), Long.parseLong(parts[1])));
        }
        return new LogEnd(endOffset, highWatermark, parsed, false);
    }

    @Test
    void equalLogIsNotAhead() {
        assertThat(log("1@0", 9, 0).isAheadOf(log("1@0", 9, 0))).isFalse();
    }

    /// The first log ends at offset 12, and the second at offset 9.
    @ParameterizedTest
    @CsvSource({
        "1@0 2@9, 0, 1@0, false",
        "1@0 2@8, 8, 1@0, true",
        "1@0 2@8, 9, 1@0, false",
        "0@0, 5, 0@0 1@5, true",
        "0@0 1@5, 5, 0@0 2@7, true",
        "0@0 1@5, 6, 0@0 2@7, false",
        "1@0 4@6, 6, 2@0, true",
        "1@0 4@6, 7, 2@0, false"
    })
    void overwritesOnlyIfItsFirstDifferentRecordIsUncommitted(
            String epochs, long highWatermark, String otherEpochs, boolean overwrites) {
        assertThat(log(epochs, 12, highWatermark).wouldOverwrite(log(otherEpochs, 9, 0)))
                .isEqualTo(overwrites);
    }
}
