package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.work.Stage;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BenchmarkPlanTest {
    @Test
    void everyGoalRefersToPlannedWorkload() {
        Set<String> parts = new HashSet<>();
        for (Stage stage : BenchmarkPlan.stages()) {
            parts.addAll(stage.parts());
        }

        assertThat(BenchmarkPlan.goals())
                .allSatisfy(goal -> assertThat(parts).contains(goal.figure().split("/", -1)[0]));
    }

    @Test
    void tunedWorkloadsExist() {
        assertThat(BenchmarkPlan.names()).containsAll(BenchmarkPlan.TUNED_WORKLOADS);
    }
}
