package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.benchmarks.work.Stage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the faults that have a goal. Each loses no record with `acks=all`; times are not asserted.
@Tag("long")
class FaultPlanIT {
    @Test
    void everyGoalGetsItsFigure() throws Exception {
        var findings = new Findings();
        List<String> wanted = FaultPlan.goals().stream().map(Goal::figure).toList();

        for (Stage stage : FaultPlan.stages()) {
            if (wanted.stream().anyMatch(figure -> figure.startsWith(stage.name() + "/"))) {
                stage.run(Peer.odradek(), 1, Pace.quick(), findings, _ -> {});
            }
        }

        assertThat(findings.figures().stream().map(Figure::key)).containsAll(wanted);
    }
}
