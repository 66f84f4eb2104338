package dev.odradek.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.HeaderRules.GapCause;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeaderRulesTest {
    /// The batch has offsets 300 to 309, and the previous one ends before offset 20.
    @ParameterizedTest
    @CsvSource({
        "310, REMOVED_BATCHES",
        "400, REMOVED_BATCHES",
        "30, WRONG_OFFSET",
        "31, DISPUTED",
        "54, DISPUTED",
        "309, DISPUTED",
        // The following batch is wrong in any case.
        "0, REMOVED_BATCHES",
        "29, REMOVED_BATCHES",
        "-1, REMOVED_BATCHES"
    })
    void followingBatchExplainsAGap(long following, GapCause expected) {
        assertThat(HeaderRules.explainGap(20, 300, 310, following)).isEqualTo(expected);
    }

    /// The checkpoint has epoch 5 for all three batches.
    @ParameterizedTest
    @CsvSource({
        "5,5,5,false",
        "5,4,5,true",
        "5,6,5,true",
        ",6,5,true",
        "5,6,,true",
        ",6,,false",
        "5,6,6,false",
        "4,6,5,false"
    })
    void checkpointNeedsTheNeighborsToOutweighABatch(
            @Nullable Integer previous, int epoch, @Nullable Integer following, boolean isWrong) {
        Header next = following == null ? null : new Header(20, following);

        assertThat(
                        HeaderRules.hasWrongEpoch(
                                LeaderEpochs.EMPTY.assign(5, 0),
                                10,
                                previous,
                                new Header(10, epoch),
                                20,
                                next))
                .isEqualTo(isWrong);
    }
}
