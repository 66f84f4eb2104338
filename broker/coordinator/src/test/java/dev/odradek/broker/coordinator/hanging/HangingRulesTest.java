package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.groups.transaction.TransactionState.COMPLETE_COMMIT;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_ABORT;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.hanging.CoordinatorHistory.Change;
import dev.odradek.broker.coordinator.hanging.HangingRules.Subject;
import dev.odradek.broker.coordinator.hanging.HangingRules.Verdict;
import dev.odradek.broker.coordinator.hanging.ProducerTrace.Ending;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The transaction is open in producer epoch 5, after a marker at 100 ms. The coordinator had epoch
/// 0 before the loss, and has epoch 1 now.
class HangingRulesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition OTHER = new TopicPartition("other", 0);
    private static final short EPOCH = 5;

    private final List<Change> changes = new ArrayList<>();
    private final List<Ending> endings = new ArrayList<>();
    private boolean mayLackMarkers;
    private long writtenMs;
    private int coordinatorEpoch = 1;

    @Test
    void commitOfAReusedEpochIsNotItsOwn() {
        log(4, EMPTY, 0, 0);
        log(5, EMPTY, 500, 1);
        endings.add(new Ending(OTHER, (short) 6, true, 1, 600));
        assertThat(decide(false)).isInstanceOf(Verdict.Forgotten.class);

        endings.add(new Ending(OTHER, (short) 6, true, 0, 200));
        assertThat(decide(false))
                .isEqualTo(new Verdict.Ended(true, 6, "other-0 has this marker of it"));
    }

    @Test
    void commitThatIsOlderThanItsRecordsDecidesNothingAfterTwoFailovers() {
        log(4, EMPTY, 0, 0);
        endings.add(new Ending(OTHER, (short) 6, true, 0, 200));
        writtenMs = 200 + HangingRules.SKEW_MS + 1;
        assertThat(decide(true)).isInstanceOf(Verdict.Ended.class);

        coordinatorEpoch = 2;
        assertThat(decide(true)).isInstanceOf(Verdict.Unknown.class);

        writtenMs--;
        assertThat(decide(true)).isInstanceOf(Verdict.Ended.class);
    }

    @Test
    void outcomeIsUnknownIfCompactionHasRemovedItsEpoch() {
        log(7, EMPTY, 500, 1);
        assertThat(decide(true)).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void decisionInProgressStandsIfCompactionHasLeftNothingElse() {
        log(6, PREPARE_ABORT, 500, 1);
        assertThat(decide(true)).isEqualTo(new Verdict.Known(6));
    }

    @Test
    void outcomeIsUnknownIfAMarkerMayBeDeleted() {
        log(5, EMPTY, 0, 0);
        mayLackMarkers = true;
        assertThat(decide(true)).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void onlyASingleClockOverrulesATransactionInProgress() {
        log(5, EMPTY, 0, 0);
        log(5, ONGOING, 110, 0);
        log(5, PREPARE_COMMIT, 120, 0);
        log(5, COMPLETE_COMMIT, 130, 0);
        log(5, ONGOING, 140, 0);
        log(6, PREPARE_ABORT, 500, 1);

        assertThat(decide(false)).isEqualTo(new Verdict.Known(6));
        assertThat(decide(true)).isInstanceOf(Verdict.Ended.class);
    }

    @Test
    void clockThatWasSetBackOverrulesNothing() {
        log(5, COMPLETE_COMMIT, 100, 0);
        log(5, ONGOING, 10, 0);
        log(5, PREPARE_COMMIT, 20, 0);
        assertThat(decide(true)).isEqualTo(new Verdict.Known(5));
    }

    @Test
    void repeatedDecisionOfThePreviousTransactionIsNotItsOwn() {
        log(5, EMPTY, 0, 0);
        log(5, ONGOING, 10, 0);
        log(5, PREPARE_COMMIT, 100, 0);
        assertThat(decide(true)).isInstanceOf(Verdict.Forgotten.class);
    }

    private void log(int epoch, TransactionState state, long timeMs, int coordinatorEpoch) {
        Set<TopicPartition> listed =
                state == ONGOING || state.isPrepared() ? Set.of(ORDERS) : Set.of();
        changes.add(new Change(epoch, state, listed, false, timeMs, coordinatorEpoch));
    }

    private Verdict decide(boolean usesTimestamps) {
        var previous = new ProducerTrace(EPOCH, new EndTxnMarker(true, 0), 100);
        var subject =
                new Subject(
                        ORDERS,
                        new ActiveProducer(7, EPOCH, 0, writtenMs, 0, 9),
                        previous,
                        false,
                        0,
                        400);
        var rules =
                new HangingRules(
                        subject, new CoordinatorHistory(changes, coordinatorEpoch), usesTimestamps);
        return Optional.ofNullable(rules.byCoordinator())
                .or(() -> Optional.ofNullable(rules.byMarkers(endings, Set.of())))
                .orElseGet(() -> rules.withoutMarker(endings, mayLackMarkers, 1_000));
    }
}
