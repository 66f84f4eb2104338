package dev.odradek.broker.replica.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LatencyProbesTest {
    private static final List<String> TARGETS = List.of("disk");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
    private final LatencyProbes<String> probes =
            new LatencyProbes<>(
                    clock,
                    tasks.queue("lifecycle", 10),
                    (_, completion) -> inFlight.add(() -> completion.onDone(true)));

    @Test
    void reportsMedianOfLatestSamplesOnceThereAreThree() {
        sample(4_000, 2);
        assertThat(probes.latenciesMs()).isEmpty();
        sample(1, 3, 900);
        assertThat(probes.latenciesMs()).isEqualTo(Map.of("disk", 3));
        sample(700, 800);
        assertThat(probes.latenciesMs()).isEqualTo(Map.of("disk", 700));
    }

    @Test
    void startsNoOperationWhileOneIsBlocked() {
        probes.probe(TARGETS);
        probes.probe(TARGETS);

        assertThat(inFlight).hasSize(1);
    }

    @Test
    void forgetsTargetsThatAreNoLongerProbed() {
        sample(1, 1, 1);

        probes.probe(List.of());

        assertThat(probes.latenciesMs()).isEmpty();
    }

    private void sample(int... latenciesMs) {
        for (int latencyMs : latenciesMs) {
            probes.probe(TARGETS);
            tasks.runForMs(latencyMs);
            inFlight.remove().run();
            tasks.runDue();
        }
    }

    @Test
    void immediateFailureCountsAsATimeout() {
        var failing =
                new LatencyProbes<Integer>(
                        clock,
                        tasks.queue("failing", 10),
                        (_, completion) -> completion.onDone(false));

        for (int i = 0; i < 3; i++) {
            failing.probe(List.of(1));
            tasks.runDue();
        }

        assertThat(failing.latenciesMs()).containsEntry(1, SlownessReport.NO_RESPONSE_MS);
    }
}
