package dev.odradek.broker.simulation;

import dev.odradek.broker.share.DeadLetterHistory;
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
}
