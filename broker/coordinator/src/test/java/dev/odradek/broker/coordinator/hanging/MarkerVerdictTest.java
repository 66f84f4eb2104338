package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.RulesScenario.OTHER;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_ABORT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.transaction.TransactionState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The verdicts that [HangingRules] reach from the markers in other partitions. See [RulesScenario]
/// for the epochs.
class MarkerVerdictTest {
    private final RulesScenario given = new RulesScenario();

    @ParameterizedTest
    @CsvSource({"0, undecided", "1, commit 6", "2, undecided"})
    void commitMustDateFromBetweenTheBeginningAndTheDecision(int writtenBy, String verdict) {
        given.coordinatorEpoch = 1;
        given.assign(0);
        given.begin(10);
        given.coordinatorEpoch = 2;
        given.end(false, 500);
        given.markerElsewhere(6, true, writtenBy, 20);

        assertThat(given.byMarkers()).isEqualTo(verdict);
    }

    /// Only a log that reaches back can show that a later coordinator has not used the epoch again.
    @ParameterizedTest
    @CsvSource({
        "7, EMPTY,   0, undecided",
        "7, EMPTY,   1, commit 6",
        "7, EMPTY,   2, undecided",
        "4, EMPTY,   2, commit 6",
        "5, ONGOING, 2, commit 6"
    })
    void commitMustBeFromTheCoordinatorOfThePreviousMarkerIfTheLogIsCompacted(
            int epoch, TransactionState onlyRecord, int writtenBy, String verdict) {
        given.previousMarker(0, 1);
        given.coordinatorEpoch = epoch > 5 ? 3 : 1;
        given.log(epoch, onlyRecord, 10);
        given.markerElsewhere(6, true, writtenBy, 20);

        assertThat(given.byMarkers()).isEqualTo(verdict);
    }

    @Test
    void commitOfTheNextEpochCountsWithoutAnyCoordinatorRecord() {
        given.markerElsewhere(6, false, 2, 20);
        assertThat(given.byMarkers()).isEqualTo("undecided");

        given.markerElsewhere(6, true, 2, 20);
        assertThat(given.byMarkers()).isEqualTo("commit 6");
    }

    @ParameterizedTest
    @CsvSource({
        "true,  true,  0, 11, commit 5",
        "true,  false, 0, 11, abort 5",
        "true,  true,  1, 11, undecided",
        "true,  true,  0, 10, undecided",
        "false, true,  0, 10, commit 5"
    })
    void markerOfTheSameEpochEndsTheTransactionWhoseDecisionWasLost(
            boolean usesTimestamps, boolean committed, int writtenBy, long timeMs, String verdict) {
        given.usesTimestamps = usesTimestamps;
        given.assign(10);
        given.begin(10);
        given.markerElsewhere(5, committed, writtenBy, timeMs);

        assertThat(given.byMarkers(OTHER)).isEqualTo(verdict);
        assertThat(given.byMarkers()).as("outside the transaction").isEqualTo("undecided");
    }

    @Test
    void markerOfTheSameEpochNeedsAnIdentifiedTransactionInProgress() {
        given.markerElsewhere(5, true, 0, 20);
        given.assign(0);
        assertThat(given.byMarkers(OTHER)).isEqualTo("undecided");

        given.begin(10);
        given.isPreviousUnknown = true;
        assertThat(given.byMarkers(OTHER)).isEqualTo("undecided");

        given.isPreviousUnknown = false;
        given.coordinatorEpoch = 1;
        given.end(false, 500);
        assertThat(given.byMarkers(OTHER)).isEqualTo("undecided");
    }

    @ParameterizedTest
    @CsvSource({
        "  200, 5, true,  0, 200, unknown",
        "  200, 5, true,  0, 199, forgotten",
        "  200, 5, false, 0, 200, forgotten",
        "  200, 6, true,  0, 200, forgotten",
        // The current coordinator has written the marker, but has not decided a commit.
        "  200, 5, true,  3, 200, forgotten",
        // A record timestamp counts unless it is in the future.
        "10000, 5, true,  0, 200, forgotten",
        "10001, 5, true,  0, 200, unknown"
    })
    void commitOfTheSameEpochAfterTheLastWriteMayBeItsOwn(
            long writtenMs,
            int epoch,
            boolean committed,
            int writtenBy,
            long timeMs,
            String verdict) {
        given.writtenMs = writtenMs;
        given.assign(0);
        given.markerElsewhere(epoch, committed, writtenBy, timeMs);

        assertThat(given.withoutMarker()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"true, 3, unknown", "true, 2, forgotten", "false, 3, forgotten"})
    void commitMarkerFromAfterTheLossCountsIfItsCoordinatorDecidedIt(
            boolean commits, int decidedBy, String verdict) {
        given.includesPartition = false;
        given.assign(0);
        given.begin(10);
        given.coordinatorEpoch = decidedBy;
        given.end(commits, 20);
        given.markerElsewhere(5, true, 3, 500);

        assertThat(given.withoutMarker()).isEqualTo(verdict);
    }

    @Test
    void possibleCommitStopsAnAbortButNotARunningTransaction() {
        given.isPreviousUnknown = true;
        given.assign(0);
        given.begin(10);
        given.markerElsewhere(5, true, 0, 20);
        assertThat(given.withoutMarker()).isEqualTo("known 5");

        given.coordinatorEpoch = 1;
        given.log(6, PREPARE_ABORT, 500);
        assertThat(given.withoutMarker()).isEqualTo("unknown");

        given.endings.clear();
        assertThat(given.withoutMarker()).isEqualTo("known 6");
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false, true",
        "false, true,  false, false",
        "false, false, true,  false",
        "true,  true,  true,  true"
    })
    void isForgottenEverywhereIfItsEpochHasNoOtherTransaction(
            boolean bumpsEpochs,
            boolean followsMarker,
            boolean isPreviousUnknown,
            boolean isForgotten) {
        given.bumpsEpochs = bumpsEpochs;
        given.isPreviousUnknown = isPreviousUnknown;
        if (followsMarker) {
            given.previousMarker(5, 0);
        }
        given.log(4, ONGOING, 0);

        assertThat(given.rules().isForgottenEverywhere(List.of())).isEqualTo(isForgotten);
    }

    @ParameterizedTest
    @CsvSource({"false, false, true", "true, false, false", "false, true, false"})
    void isNotForgottenEverywhereAfterACommitInItsEpoch(
            boolean byCoordinator, boolean byMarker, boolean isForgotten) {
        given.begin(10);
        given.end(byCoordinator, 20);
        given.markerElsewhere(5, byMarker, 0, 20);

        assertThat(given.rules().isForgottenEverywhere(given.endings)).isEqualTo(isForgotten);
    }
}
