package dev.odradek.base.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MomentTest {
    private final List<Moment> reached = new ArrayList<>();

    private enum Step implements Moment {
        FIRST,
        SECOND
    }

    @Test
    void reportsMomentsOnlyDuringTheObservation() {
        Step.FIRST.reach();
        try (var _ = Moment.observe(reached::add)) {
            Step.SECOND.reach();
        }
        Step.FIRST.reach();

        assertThat(reached).containsExactly(Step.SECOND);
    }

    @Test
    void observesOnlyThreadsThatAreCreatedLater() throws InterruptedException {
        Thread earlier = Thread.ofVirtual().unstarted(Step.FIRST::reach);
        try (var _ = Moment.observe(reached::add)) {
            Thread later = Thread.ofVirtual().unstarted(Step.SECOND::reach);
            for (Thread thread : List.of(earlier, later)) {
                thread.start();
                assertThat(thread.join(Duration.ofMinutes(1))).isTrue();
            }
        }

        assertThat(reached).containsExactly(Step.SECOND);
    }
}
