package dev.odradek.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.HeaderRules.GapCause;
import java.util.List;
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

    /// The checkpoint has epoch 0 from `firstOffset` on and epoch 2 from offset 10 on.
    @ParameterizedTest
    @CsvSource({
        "0, 5, 3, true",
        "0, 10, 1, false",
        "0, 10, 3, true",
        // The checkpoint has no epoch before the batch.
        "5, 5, -1, true",
        "5, 5, 0, false",
        // The checkpoint has no epoch for the batch.
        "5, 4, 3, false"
    })
    void epochIsWrongOnlyOutsideThoseAroundIt(
            long firstOffset, long baseOffset, int epoch, boolean isWrong) {
        var checkpoint =
                LeaderEpochs.of(List.of(new EpochEntry(0, firstOffset), new EpochEntry(2, 10)));

        assertThat(
                        HeaderRules.hasWrongEpoch(
                                checkpoint,
                                baseOffset,
                                null,
                                new Header(baseOffset, epoch),
                                20,
                                new Header(20, 2)))
                .isEqualTo(isWrong);
    }

    @ParameterizedTest
    @CsvSource({"0, 5, true", "5, 261, true", "6, 261, false", "5, 5, false", "261, 5, false"})
    void zeroedOffsetKeepsItsLowBytes(long found, long implied, boolean isZeroed) {
        assertThat(HeaderRules.isZeroed(found, implied)).isEqualTo(isZeroed);
    }
}
