package dev.odradek.broker.tier.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoreHealthTest {
    private final SimClock clock = new SimClock();
    private final StoreHealth health = new StoreHealth(clock);

    private void fail(Operation operation, Kind kind, String message) {
        health.onFailure(operation, new StoreException(kind, message));
    }

    @Test
    void aCopyEndsAnOutageOfReadsButAProbeDoesNot() {
        fail(Operation.READ, Kind.UNAVAILABLE, "timed out");
        health.onSuccess(Operation.PROBE);
        assertThat(health.failure()).isEqualTo("Failed to read from remote storage: timed out");

        health.onSuccess(Operation.COPY);

        assertThat(health.failure()).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void onlyACopyEndsAFailureOfCopies(Kind kind) {
        fail(Operation.COPY, kind, "the store is full");

        List.of(Operation.READ, Operation.DELETE, Operation.PROBE).forEach(health::onSuccess);
        assertThat(health.failure()).contains("the store is full");

        health.onSuccess(Operation.COPY);
        assertThat(health.failure()).isNull();
    }

    @Test
    void addsNoAdviceToThatOfTheStore() {
        try (var log = new CapturedLog(StoreHealth.class.getName(), Level.INFO)) {
            fail(Operation.PROBE, Kind.MISCONFIGURED, "NoSuchBucket. Create the bucket");

            assertThat(log.lines())
                    .containsExactly(
                            "Failed to access remote storage: NoSuchBucket. Create the bucket. Retrying");
        }
    }

    @Test
    void forgetsAFailureThatIsNotRepeated() {
        fail(Operation.READ, Kind.UNAVAILABLE, "timed out");
        new SimTasks(clock, new Random(1)).runForMs(5 * 60_000);

        assertThat(health.failure()).isNull();
    }

    @Test
    void logsEachDamagedObjectOnceWithoutFailingTheStore() {
        try (var log = new CapturedLog(StoreHealth.class.getName(), Level.INFO)) {
            List.of("a", "b", "a").forEach(key -> fail(Operation.READ, Kind.DAMAGED, key));

            assertThat(log.lines())
                    .containsExactly(
                            "Failed to read from remote storage: a",
                            "Failed to read from remote storage: b");
        }
        assertThat(health.failure()).isNull();
    }
}
