package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.wire.TopicPartition;
import org.junit.jupiter.api.Test;

/// Constructed histories of groups that the checks must reject.
class GroupHistoriesTest {
    private static final int DELIVERIES_MAX = 5;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final GroupHistory history = new GroupHistory("g");

    @Test
    void acceptsOnlyAnEarlierCommitAfterALoss() {
        commit(5);
        commit(9);
        history.onLoss();
        fetch(5);

        GroupHistory.ONLY_COMMITS_FETCHED.assertViolatedBy(() -> fetch(7));
    }

    @Test
    void detectsThatACommitAfterALossIsNotKept() {
        commit(5);
        commit(9);
        history.onLoss();
        commit(7);

        GroupHistory.OFFSETS_KEPT.assertViolatedBy(() -> fetch(5));
    }

    private void commit(long offset) {
        history.committing(ORDERS, offset);
        history.acknowledged("member", ORDERS, offset, history.committed(ORDERS));
    }

    private void fetch(long offset) {
        history.fetched("member", ORDERS, offset, history.committed(ORDERS));
    }

    @Test
    void detectsDeadLetterOfRecordThatWasNotRejected() {
        var outcomes = new ShareOutcomes("g", DELIVERIES_MAX);
        outcomes.delivered(0, 1);
        outcomes.rejectSent(0, 0);
        outcomes.deadLetterRead(0, 1);

        DeadLetterHistory.NOT_ACCEPTED.assertViolatedBy(() -> outcomes.deadLetterRead(1, 1));
    }

    @Test
    void detectsDeadLetterForMarker() {
        var outcomes = new ShareOutcomes("g:t-0", DELIVERIES_MAX);
        outcomes.markerAt(1);

        DeadLetterHistory.NO_GAP.assertViolatedBy(() -> outcomes.deadLetterRead(1, DELIVERIES_MAX));
    }
}
