package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.broker.simulation.node.ClusterPlan;
import org.junit.jupiter.api.Test;

/// Constructed histories of groups that the checks must reject.
class GroupHistoriesTest {
    @Test
    void detectsDeadLetterOfRecordThatWasNotRejected() {
        var outcomes = new ShareOutcomes("g");
        outcomes.delivered(0, 1);
        outcomes.rejectSent(0, 0);
        outcomes.deadLetterRead(0, 1);

        DeadLetterHistory.NOT_ACCEPTED.assertViolatedBy(() -> outcomes.deadLetterRead(1, 1));
    }

    @Test
    void detectsDeadLetterForMarker() {
        var outcomes = new ShareOutcomes("g:t-0");
        outcomes.markerAt(1);

        DeadLetterHistory.NO_GAP.assertViolatedBy(
                () -> outcomes.deadLetterRead(1, ClusterPlan.SHARE_MAX_DELIVERIES));
    }
}
