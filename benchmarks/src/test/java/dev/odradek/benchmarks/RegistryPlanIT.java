package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.Overload;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.benchmarks.work.Stage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the registry's stages at a small scale. Performance is not asserted.
@Tag("long")
class RegistryPlanIT {
    @Test
    void everyGoalGetsItsFigure() throws Exception {
        var findings = new Findings();
        Pace pace = Pace.quick().withShortWarmUp(true).withOverload(Overload.ACCEPT);

        for (Stage stage : RegistryPlan.stages()) {
            stage.run(Peer.odradek(), 1, pace, findings, _ -> {});
        }

        assertThat(findings.figures().stream().map(Figure::key))
                .containsAll(RegistryPlan.goals().stream().map(Goal::figure).toList());
    }
}
