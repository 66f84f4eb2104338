package dev.odradek.log.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.LeaderEpochs;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogStartTest {
    private static final long FIRST_SEGMENT = 100;

    /// An empty column stands for a lost file.
    @ParameterizedTest
    @CsvSource({
        "false,,,100",
        "false,,20,100",
        "false,50,20,100",
        "false,150,20,150",
        "true,50,20,50",
        "true,50,,50",
        "true,150,20,150",
        "true,,20,20",
        "true,,120,100",
        "true,,,0"
    })
    void followsItsTable(
            boolean isTiered,
            @Nullable Long checkpointed,
            @Nullable Long firstEpoch,
            long expected) {
        var start = LogStart.of(isTiered, checkpointed, null);
        LeaderEpochs epochs = firstEpoch == null ? null : LeaderEpochs.EMPTY.assign(1, firstEpoch);

        assertThat(start.offset(FIRST_SEGMENT, epochs)).isEqualTo(expected);
        assertThat(start.withMark(expected - 1).offset(FIRST_SEGMENT, epochs)).isEqualTo(expected);
        assertThat(start.withMark(200).offset(FIRST_SEGMENT, epochs)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"149,true,100", "149,false,150", "150,true,150", "150,false,150"})
    void intactLogNeverEndsBelowItsStart(long endOffset, boolean hasItsTail, long expected) {
        for (LogStart start :
                List.of(LogStart.of(false, 150L, null), LogStart.FIRST_SEGMENT.withMark(150))) {
            assertThat(start.checkedAgainst(endOffset, hasItsTail).offset(FIRST_SEGMENT, null))
                    .isEqualTo(expected);
        }
    }
}
