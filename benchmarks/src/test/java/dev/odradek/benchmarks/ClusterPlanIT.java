package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.work.Overload;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.benchmarks.work.Stage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the cluster loads briefly to keep them working. Performance is not asserted.
@Tag("long")
class ClusterPlanIT {
    @Test
    void everyLoadDeliversItsRecords() throws Exception {
        var findings = new Findings();

        for (Stage stage : ClusterPlan.stages()) {
            stage.run(
                    Peer.odradek(),
                    1,
                    Pace.quick().withShortWarmUp(true).withOverload(Overload.ACCEPT),
                    findings,
                    _ -> {});
        }

        // A node that has just started may be too slow for the rate.
        assertThat(findings.rejections())
                .allMatch(each -> each.reason().contains("did not keep up"));
        assertThat(findings.figures().stream().map(Figure::key))
                .contains(
                        "cluster-max/rate",
                        "cluster-sparse-12/cpu",
                        "cluster-secured/settled",
                        "cluster-flushed/cpu",
                        "cluster-compacted/cpu",
                        "cluster-producers/cpu",
                        "cluster-transactions/cpu",
                        "cluster-commits/cpu",
                        "first-minute/cpu",
                        "rolling-restart/p50",
                        "first-gigabyte/warm-cpu");
    }
}
