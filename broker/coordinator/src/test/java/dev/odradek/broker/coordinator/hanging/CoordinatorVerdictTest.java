package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_ABORT;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.transaction.TransactionState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The verdicts that [HangingRules] reach from the coordinator's log. See [RulesScenario] for the
/// epochs.
class CoordinatorVerdictTest {
    private final RulesScenario given = new RulesScenario();

    /// A decision after a failover may have replaced a lost commit, unless it is itself a commit
    /// whose epoch identifies the transaction.
    @ParameterizedTest
    @CsvSource({
        "false, true,  0, commit 5,  commit 5",
        "false, false, 0, abort 5,   abort 5",
        "false, true,  1, undecided, commit 5",
        "false, false, 1, undecided, abort 5",
        "true,  false, 0, abort 6,   abort 6",
        "true,  true,  1, commit 6,  commit 6",
        "true,  false, 1, undecided, abort 6"
    })
    void decisionAfterAFailoverNeedsASearchForMarkers(
            boolean bumpsEpochs,
            boolean commits,
            int decidedBy,
            String atOnce,
            String afterSearch) {
        given.bumpsEpochs = bumpsEpochs;
        given.assign(0);
        given.begin(10);
        given.coordinatorEpoch = decidedBy;
        given.end(commits, 20);

        assertThat(given.byCoordinator()).isEqualTo(atOnce);
        assertThat(given.verdict()).isEqualTo(afterSearch);
    }

    @Test
    void commitWithAnOldEndTxnVersionDoesNotIdentifyTheTransaction() {
        given.bumpsEpochs = true;
        given.assign(0);
        given.begin(10);
        given.coordinatorEpoch = 1;
        given.log(5, PREPARE_COMMIT, 20);

        assertThat(given.byCoordinator()).isEqualTo("undecided");
    }

    @ParameterizedTest
    @CsvSource({"true, false, known 5", "false, true, known 5", "false, false, undecided"})
    void ongoingTransactionNeedsASearchOnlyIfItIsTheFirstOfASharedEpoch(
            boolean bumpsEpochs, boolean followsMarker, String verdict) {
        given.bumpsEpochs = bumpsEpochs;
        if (followsMarker) {
            given.previousMarker(5, 0);
        }
        given.assign(0);
        given.begin(10);

        assertThat(given.byCoordinator()).isEqualTo(verdict);
        assertThat(given.verdict()).isEqualTo("known 5");
    }

    @Test
    void transactionInProgressStandsIfAnotherHasSharedItsEpoch() {
        given.assign(0);
        given.begin(10);
        given.end(true, 20);
        given.begin(30);

        assertThat(given.byCoordinator()).isEqualTo("known 5");
    }

    @Test
    void commitElsewhereOverrulesAnAbortInProgressAfterAFailover() {
        given.bumpsEpochs = true;
        given.previousMarker(0, 0);
        given.assign(0);
        given.begin(10);
        given.coordinatorEpoch = 1;
        given.log(6, PREPARE_ABORT, 500);
        assertThat(given.verdict()).isEqualTo("known 6");

        given.markerElsewhere(6, true, 0, 20);
        assertThat(given.verdict()).isEqualTo("commit 6");
    }

    @ParameterizedTest
    @CsvSource({"4, undecided", "5, known 5", "6, known 6", "7, undecided"})
    void onlyRecordThatCompactionHasLeftCountsWithinOneEpochBump(int epoch, String verdict) {
        given.log(epoch, PREPARE_COMMIT, 10);

        assertThat(given.byCoordinator()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        // Over by the time of the marker.
        "4999, 5000, 0, forgotten",
        // All in the millisecond of the marker.
        "5000, 5000, 0, unknown",
        "5000, 5001, 0, commit 5",
        // Begun before the marker, which only the skew between clocks can explain.
        "4999, 6000, 0, unknown",
        "4999, 6001, 0, commit 5",
        "4999, 6001, 1, unknown"
    })
    void commitInASharedEpochMustFollowThePreviousMarker(
            long begunMs, long decidedMs, int decidedBy, String verdict) {
        given.previousMarker(5_000, 0);
        given.assign(0);
        given.begin(begunMs);
        given.coordinatorEpoch = decidedBy;
        given.end(true, decidedMs);

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"true, unknown", "false, forgotten"})
    void decisionIsNotAppliedIfThePreviousMarkerIsUnknown(boolean commits, String verdict) {
        given.isPreviousUnknown = true;
        given.assign(0);
        given.begin(10);
        given.end(commits, 20);

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "true,  400, 3, forgotten",
        "true,  399, 3, commit 5",
        "true,  400, 2, commit 5",
        "false, 400, 3, commit 5"
    })
    void transactionBegunAfterTheRestartDoesNotOwnOlderRecords(
            boolean usesTimestamps, long begunMs, int begunBy, String verdict) {
        given.usesTimestamps = usesTimestamps;
        given.restartMs = 400;
        given.assign(0);
        given.coordinatorEpoch = begunBy;
        given.begin(begunMs);
        given.end(true, 500);

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    /// The committed transaction ran between 5000 and 5200 ms. If the partition has lost the
    /// producer's state since, the open transaction is a later one.
    @ParameterizedTest
    @CsvSource({
        "false, 5201, 5200, -1, unknown",
        "false, 5200, 5200, -1, commit 5",
        "false, 5201, 5199, -1, commit 5",
        "false, 3999, 5200, -1, unknown",
        "false, 4000, 5200, -1, commit 5",
        "false, 5201, 5200,  0, commit 5",
        "true,  5150, 5199, -1, commit 5",
        "true,  5150, 5200, -1, unknown",
        "true,  5201, 5199, -1, unknown"
    })
    void commitIsNotAppliedIfThePartitionMayHaveForgottenItsMarker(
            boolean hasSuccessor,
            long writtenMs,
            long expiredUntilMs,
            int markedBy,
            String verdict) {
        given.writtenMs = writtenMs;
        given.expiredUntilMs = expiredUntilMs;
        given.markedBy = markedBy;
        given.assign(5_000);
        given.begin(5_100);
        given.end(true, 5_200);
        if (hasSuccessor) {
            given.begin(6_000);
            given.end(false, 6_100);
        }

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "true,   99, false, forgotten",
        "true,  100, false, known 5",
        "true,  100, true,  known 5",
        "false,  99, false, known 5"
    })
    void ongoingTransactionThatThePreviousMarkerHasEndedIsNotItsOwn(
            boolean usesTimestamps, long begunMs, boolean isPreviousUnknown, String verdict) {
        given.usesTimestamps = usesTimestamps;
        given.isPreviousUnknown = isPreviousUnknown;
        given.previousMarker(100, 0);
        given.assign(begunMs);
        given.begin(begunMs);

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    /// The coordinator with epoch 2 ends a transaction that lacks the partition.
    @ParameterizedTest
    @CsvSource({
        "true,  true,  1,  , commit 6",
        "true,  true,  1, 1, commit 6",
        "true,  true,  1, 0, forgotten",
        "true,  true,  2,  , forgotten",
        "true,  false, 1,  , forgotten",
        "false, true,  1,  , forgotten"
    })
    void commitWithoutThePartitionCountsIfTheProducerHasOutlivedAFailover(
            boolean bumpsEpochs,
            boolean commits,
            int assignedBy,
            @Nullable Integer markedBy,
            String verdict) {
        given.bumpsEpochs = bumpsEpochs;
        given.includesPartition = false;
        if (markedBy != null) {
            given.previousMarker(0, markedBy);
        }
        given.coordinatorEpoch = assignedBy;
        given.assign(0);
        given.coordinatorEpoch = 2;
        given.begin(10);
        given.end(commits, 20);

        assertThat(given.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "4, ONGOING,         false, 9000, true",
        "5, EMPTY,           false, 9000, true",
        "5, ONGOING,         true,     0, false",
        "5, COMPLETE_COMMIT, false, 3999, true",
        "5, COMPLETE_ABORT,  false, 3999, true",
        "5, COMPLETE_COMMIT, false, 4000, false",
        "5, COMPLETE_COMMIT, true,  9000, true",
        "6, EMPTY,           false,    0, false"
    })
    void historyIsEnoughOnceItPrecedesTheTransaction(
            int epoch, TransactionState state, boolean bumpsEpochs, long timeMs, boolean isEnough) {
        given.previousMarker(5_000, 0);
        given.bumpsEpochs = bumpsEpochs;
        given.log(epoch, state, timeMs);

        assertThat(given.hasEnoughHistory()).isEqualTo(isEnough);
    }

    @Test
    void historyIsEnoughIfNothingCanOverruleTheTransactionInProgress() {
        given.begin(10);
        assertThat(given.hasEnoughHistory()).isFalse();
        given.end(true, 20);
        given.begin(30);
        assertThat(given.hasEnoughHistory()).isTrue();

        given.usesTimestamps = true;
        assertThat(given.hasEnoughHistory()).isFalse();

        given.usesTimestamps = false;
        given.end(true, 40);
        assertThat(given.hasEnoughHistory()).isFalse();
    }

    @Test
    void producerIsFencedByALaterEpoch() {
        given.assign(0);
        assertThat(given.rules().isFenced()).isFalse();

        given.log(6, EMPTY, 10);
        assertThat(given.rules().isFenced()).isTrue();
    }

    @Test
    void transactionVersionIsThatOfTheLatestTransactionUpToItsEpoch() {
        given.log(4, ONGOING, 0);
        given.bumpsEpochs = true;
        given.begin(10);
        given.bumpsEpochs = false;
        given.end(true, 20);
        given.log(6, ONGOING, 30);

        assertThat(given.rules().bumpsEpochs()).isTrue();
    }

    @Test
    void recordsFromAfterTheLossDoNotShowThatItWasStillOpen() {
        given.log(4, EMPTY, 10);
        given.assign(20);
        given.coordinatorEpoch = 1;
        given.assign(30);
        given.log(6, EMPTY, 40);

        assertThat(given.rules().unmarkedUntilMs()).isEqualTo(20);
    }
}
