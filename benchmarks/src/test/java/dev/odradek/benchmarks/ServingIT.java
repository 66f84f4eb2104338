package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Sample;
import dev.odradek.benchmarks.work.FixedRate;
import dev.odradek.benchmarks.work.Overload;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.benchmarks.work.Producers;
import dev.odradek.benchmarks.work.Rate;
import dev.odradek.benchmarks.work.Serving;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the load generator against a real node to keep it working. Performance is not asserted.
class ServingIT {
    /// The rate is low enough to saturate neither the client nor a node that has just started.
    @Test
    void smallestLoadIsMeasured() throws Exception {
        var findings = new Findings();
        var producer = new Producers(RecordShape.plain(100, 1), 1, Producers.ALL);
        var load = new FixedRate("smoke", producer, 1, new Rate.Requests(100), 1);
        var pace =
                new Pace(
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(3),
                        Duration.ZERO,
                        0.001,
                        true,
                        Overload.REJECT);

        new Serving(List.of(load)).run(Peer.odradek(), 1, pace, findings, _ -> {});

        assertThat(findings.rejections()).isEmpty();
        assertThat(findings.figures().stream().map(Figure::key))
                .contains("cold-start/wall", "smoke/cpu");
        assertThat(findings.samples()).allSatisfy(ServingIT::isPlausible);
    }

    @Test
    @Tag("long")
    void shortRoundProducesFiguresWithoutRejections() throws Exception {
        var findings = new Findings();

        BenchmarkPlan.warmUp()
                .run(Peer.odradek(), 1, Pace.quick().withShortWarmUp(true), findings, _ -> {});

        assertThat(findings.rejections()).isEmpty();
        assertThat(findings.figures().stream().map(Figure::key))
                .contains("cold-start/wall", "bulk-1k/cpu", "one-record/p99", "hot-fetch/rate");
        assertThat(findings.samples()).allSatisfy(ServingIT::isPlausible);
    }

    private static void isPlausible(Sample sample) {
        assertThat(sample.value()).as(sample.figure().key()).isBetween(0.0, 1e6);
    }
}
