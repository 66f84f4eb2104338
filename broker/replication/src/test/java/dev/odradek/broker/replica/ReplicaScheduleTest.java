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
    void responsesInFlightSurviveFaults() {
        Seeds.forEach(10, seed -> new PipelineSchedule(seed).run());
    }
}
