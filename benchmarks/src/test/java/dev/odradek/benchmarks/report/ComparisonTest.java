package dev.odradek.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.benchmarks.result.Goal;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void costRatioIsOdradekMedianDividedByRivalMedian() {
        Comparison comparison =
                new Example()
                        .samples(Example.CPU, "kafka", 4, 100, 5)
                        .samples(Example.CPU, "odradek", 1, 1.5, 0)
                        .comparison();

        assertThat(comparison.share(Example.CPU, "kafka"))
                .hasValueSatisfying(share -> assertThat(share.value()).isEqualTo(0.2));
        assertThat(comparison.share(Example.CPU, "kafka-tuned")).isEmpty();
    }

    @Test
    void throughputRatioIsInvertedSoThatBelowOneIsBetter() {
        Comparison faster =
                new Example()
                        .samples(Example.THROUGHPUT, "kafka", 100)
                        .samples(Example.THROUGHPUT, "odradek", 160)
                        .comparison();

        assertThat(faster.share(Example.THROUGHPUT, "kafka"))
                .hasValueSatisfying(share -> {
                    assertThat(share.value()).isEqualTo(0.625);
                    assertThat(share.isBelowOne()).isTrue();
                });
    }

    @Test
    void rejectedRoundYieldsNoRatioOrVerdictForItsWorkload() {
        Comparison comparison =
                new Example()
                        .samples(Example.CPU, "kafka", 4)
                        .samples(Example.CPU, "odradek", 1)
                        .samples(Example.CALLS, "kafka", 16)
                        .samples(Example.CALLS, "odradek", 4)
                        .rejected("bulk-1k", "kafka", "3 records lost")
                        .goal(new Goal("bulk", "bulk-1k/cpu", 0.33))
                        .goal(new Goal("calls", "single/calls", 0.5))
                        .comparison();

        assertThat(comparison.share(Example.CPU, "kafka")).isEmpty();
        assertThat(comparison.share(Example.CALLS, "kafka")).isPresent();
        assertThat(comparison.verdicts().getFirst())
                .isEqualTo(
                        new Verdict.NotMeasured(
                                new Goal("bulk", "bulk-1k/cpu", 0.33),
                                "bulk-1k was rejected for kafka"));
        assertThat(comparison.verdicts().getLast().outcome()).isEqualTo("met");
    }

    @Test
    void omitsRatiosWithZeroDivisor() {
        Comparison comparison =
                new Example()
                        .samples(Example.CPU, "kafka", 0)
                        .samples(Example.CPU, "odradek", 0)
                        .samples(Example.THROUGHPUT, "kafka", 5)
                        .samples(Example.THROUGHPUT, "odradek", 0)
                        .goal(new Goal("bulk", "bulk-1k/cpu", 0.33))
                        .comparison();

        assertThat(comparison.shares("kafka")).isEmpty();
        assertThat(comparison.verdicts().getFirst().outcome()).isEqualTo("not measured");
    }

    @Test
    void absoluteGoalIgnoresKafkasFigure() {
        Comparison comparison =
                new Example()
                        .samples(Example.CALLS, "kafka", 0)
                        .samples(Example.CALLS, "odradek", 2)
                        .goal(Goal.atMost("few", "single/calls", 2))
                        .goal(Goal.atMost("none", "single/calls", 0))
                        .comparison();

        assertThat(comparison.verdicts())
                .extracting(Verdict::outcome)
                .containsExactly("met", "missed");
        assertThat(new MarkdownReport(comparison).text()).contains("absolute 2");
    }

    @Test
    void throughputGoalIsLowerBound() {
        Comparison comparison =
                new Example()
                        .samples(Example.THROUGHPUT, "kafka", 100)
                        .samples(Example.THROUGHPUT, "odradek", 129)
                        .goal(new Goal("fast", "bulk-1k/throughput", 1.3))
                        .goal(new Goal("fairly fast", "bulk-1k/throughput", 1.25))
                        .comparison();

        assertThat(comparison.verdicts())
                .extracting(Verdict::outcome)
                .containsExactly("missed", "met");
        assertThat(((Verdict.Judged) comparison.verdicts().getFirst()).reached())
                .isEqualTo(1.29, within(1e-12));
    }

    @Test
    void goalWithMissingFigureIsNotMeasured() {
        Comparison comparison =
                new Example()
                        .samples(Example.CPU, "kafka", 5)
                        .goal(new Goal("bulk", "bulk-1k/cpu", 0.33))
                        .goal(new Goal("other", "other/cpu", 0.33))
                        .comparison();

        assertThat(comparison.verdicts())
                .extracting(verdict -> ((Verdict.NotMeasured) verdict).reason())
                .containsExactly("no result for odradek", "no such figure in this run");
    }
}
