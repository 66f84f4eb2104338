package dev.odradek.broker.liveness;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.PauseDetector;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderDoubtTest {
    private static final List<Integer> ISR = List.of(1, 2, 3);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FollowerFetches fetches = new FollowerFetches(clock, id -> id <= 4);
    private boolean lacksController = true;
    private final LeaderDoubt doubt = new LeaderDoubt(1, fetches, () -> lacksController);

    @Test
    void beginsThreeSecondsAfterLastFetchOfAnyMember() {
        run(1_000, true);
        fetch(3);
        run(2_750, true);
        assertThat(doubt.appliesTo(ISR)).isFalse();
        assertThat(doubt.appliesTo(List.of(1, 2))).isTrue();

        run(250, true);
        assertThat(doubt.appliesTo(ISR)).isTrue();
    }

    @Test
    void ignoresFollowersOutsideTheIsr() {
        run(3_000, true);
        fetch(4);

        assertThat(doubt.appliesTo(ISR)).isTrue();
    }

    @Test
    void neverAppliesToSoleMember() {
        run(10_000, true);

        assertThat(doubt.appliesTo(List.of(1))).isFalse();
    }

    @Test
    void appliesOnlyWhileLeaderMayBeReplaced() {
        run(10_000, false);
        assertThat(doubt.appliesTo(ISR)).isFalse();
        run(250, true);
        assertThat(doubt.appliesTo(ISR)).isTrue();
        run(250, false);
        assertThat(doubt.appliesTo(ISR)).isFalse();
    }

    @Test
    void endsWithControllerBeforeNextCheck() {
        run(3_000, true);

        lacksController = false;

        assertThat(doubt.appliesTo(ISR)).isFalse();
    }

    @Test
    void endsWithFetchAndDoesNotReturnWhileThatWaits() {
        run(3_000, true);

        requireNonNull(fetches.of(2)).onFetch();

        assertThat(doubt.appliesTo(ISR)).isFalse();
        run(10_000, true);
        assertThat(doubt.appliesTo(ISR)).isFalse();
    }

    @Test
    void pauseNeitherCausesNorEndsDoubt() {
        run(1_000, true);
        tasks.runForMs(10_000);
        run(2_750, true);
        assertThat(doubt.appliesTo(ISR)).isFalse();
        run(250, true);
        assertThat(doubt.appliesTo(ISR)).isTrue();

        tasks.runForMs(10_000);
        run(250, true);
        assertThat(doubt.appliesTo(ISR)).isTrue();
    }

    @Test
    void tracksOnlyRegisteredBrokers() {
        assertThat(fetches.of(5)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "0,true",
        "14999,true",
        "15000,false",
        "59999,false",
        "60000,true",
        "64999,true",
        "65000,false",
        "120000,true"
    })
    void withholdsMetadataInWindows(long doubtMs, boolean isWithheld) {
        assertThat(LeaderDoubt.withholdsMetadata(doubtMs)).isEqualTo(isWithheld);
    }

    private void fetch(int brokerId) {
        FollowerFetches.FetchingBroker broker = requireNonNull(fetches.of(brokerId));
        broker.onFetch();
        broker.onResponse();
    }

    private void run(long durationMs, boolean mayBeReplaced) {
        doubt.onCheck(clock.monotonicMs(), mayBeReplaced);
        for (long ms = 0; ms < durationMs; ms += PauseDetector.INTERVAL_MS) {
            tasks.runForMs(PauseDetector.INTERVAL_MS);
            doubt.onCheck(clock.monotonicMs(), mayBeReplaced);
        }
    }
}
