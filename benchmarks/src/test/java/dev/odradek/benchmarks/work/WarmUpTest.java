package dev.odradek.benchmarks.work;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.measure.ProcessorTime;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    @Test
    void steadyOnceNoLaterStepExceedsTwentyPercent() {
        assertThat(WarmUp.steadyAfter(steps(9, 5, 3, 1.1, 1, 1, 1, 1), 1)).isEqualTo(3);
    }

    @Test
    void ignoresSingleExpensiveStep() {
        assertThat(WarmUp.steadyAfter(steps(9, 5, 1, 1, 4, 1, 1, 1), 1)).isEqualTo(2);
    }

    @Test
    void twoExpensiveStepsDelaySteadyState() {
        assertThat(WarmUp.steadyAfter(steps(1, 1, 4, 4, 1, 1, 1), 1)).isEqualTo(4);
    }

    @Test
    void returnsZeroWhenSteadyFromStart() {
        assertThat(WarmUp.steadyAfter(steps(1, 1, 1, 1, 1), 1)).isZero();
    }

    @Test
    void returnsAllStepsWhenNeverSteady() {
        assertThat(WarmUp.steadyAfter(steps(2, 2, 2, 2), 1)).isEqualTo(4);
    }

    @Test
    void includesJitCompilationTime() {
        List<ProcessorTime> steps =
                List.of(
                        new ProcessorTime(1, 0, 3),
                        new ProcessorTime(1, 0, 3),
                        new ProcessorTime(1, 0, 0),
                        new ProcessorTime(1, 0, 0),
                        new ProcessorTime(1, 0, 0));

        assertThat(WarmUp.steadyAfter(steps, 1)).isEqualTo(2);
    }

    private static List<ProcessorTime> steps(double... seconds) {
        return Arrays.stream(seconds).mapToObj(each -> new ProcessorTime(each, 0, 0)).toList();
    }
}
