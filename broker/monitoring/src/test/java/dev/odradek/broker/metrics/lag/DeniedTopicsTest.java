package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeniedTopicsTest {
    @Test
    void retriesEachTopicAfterItsOwnDelay() {
        long retryMs = TimeUnit.MINUTES.toMillis(DeniedTopics.RETRY_MINUTES);
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var denied = new DeniedTopics(clock, "Read", "lag in time");

        denied.add(1, "first");
        tasks.runForMs(retryMs - 1);
        denied.add(1, "second");
        assertThat(denied.contains("first")).isTrue();
        assertThat(denied.contains("other")).isFalse();

        tasks.runForMs(1);
        assertThat(denied.contains("first")).isFalse();
        assertThat(denied.contains("second")).isTrue();
    }
}
