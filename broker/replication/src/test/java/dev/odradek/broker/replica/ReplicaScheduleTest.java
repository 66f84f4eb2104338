package dev.odradek.broker.replica;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks random schedules of one partition's replicas. [Seeds] describes the options.
class ReplicaScheduleTest {
    @Test
    void completeFollowersAndNoOthersJoinTheIsr() {
        Seeds.forEach(30, seed -> new IsrSchedule(seed).run());
    }

    @Test
    void copiesOfACompactedLogReviveNoKey() {
        Seeds.forEach(10, seed -> new CompactedCopySchedule(seed).run());
    }

    @Test
    void rewrittenResponsesLeaveNoTrace() {
        Seeds.forEach(100, seed -> new RewriteSchedule(seed).run());
    }

    @Test
    void followersKeepCommittedRecordsFromAWrongLeader() {
        Seeds.forEach(50, seed -> new WrongLeaderSchedule(seed).run());
    }

    @Test
    void responsesInFlightSurviveFaults() {
        Seeds.forEach(10, seed -> new PipelineSchedule(seed).run());
    }
}
