package dev.odradek.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ScrubberTest {
    private static final long HOUR_MS = 3_600_000;

    /// One step, which is at most one segment, every 64 seconds.
    private static final ScrubSettings SLOW = new ScrubSettings(24 * HOUR_MS, 1024);

    private static final ScrubSettings FAST = new ScrubSettings(HOUR_MS, 16 * 1024 * 1024);

    private final Replicas replicas =
            new Replicas(new SplittableRandom(1), 1, false, ScrubSettings.OFF, HOUR_MS);
    private final Replica replica = replicas.get(1);

    ScrubberTest() {
        replicas.append(300);
    }

    private long scrubbedBytes() {
        return replica.context().scrubbedBytes.count();
    }

    private long logBytes() {
        return replica.segments().values().stream().mapToLong(each -> each.length).sum();
    }

    private long ageMs() {
        return replica.guard().status().lastScrubAgeMs();
    }

    private void restart(ScrubSettings settings) {
        replica.stop();
        replicas.scrub = settings;
        replicas.start(replica);
    }

    @Test
    void readsNothingUntilItIsEnabled() {
        replicas.tasks.runForMs(HOUR_MS);

        assertThat(scrubbedBytes()).isZero();
        assertThat(ageMs()).isEqualTo(-1);

        replica.guard().configure(FAST);
        replicas.tasks.runForMs(1_000);

        assertThat(scrubbedBytes()).isGreaterThanOrEqualTo(logBytes());
        assertThat(ageMs()).isBetween(0L, 1_000L);
    }

    @Test
    void keepsItsIntervalAcrossARestart() {
        restart(FAST);
        replicas.tasks.runForMs(HOUR_MS / 2);

        restart(FAST);
        replicas.tasks.runForMs(HOUR_MS / 4);
        assertThat(scrubbedBytes()).isZero();
        assertThat(ageMs()).isGreaterThan(HOUR_MS / 2);

        replicas.tasks.runForMs(HOUR_MS / 2);
        assertThat(scrubbedBytes()).isGreaterThanOrEqualTo(logBytes());
    }

    @Test
    void resumesAfterARestart() {
        restart(SLOW);
        assertThat(
                        replicas.tasks.runUntil(
                                () -> scrubbedBytes() > logBytes() * 2 / 3, 12 * HOUR_MS))
                .isTrue();

        restart(FAST);
        assertThat(replicas.tasks.runUntil(() -> ageMs() >= 0, 1_000)).isTrue();

        assertThat(scrubbedBytes()).isBetween(1L, logBytes() * 3 / 4);
    }

    @Test
    void startsOverIfItsProgressIsUnreadable() throws IOException {
        restart(FAST);
        replicas.tasks.runForMs(1_000);
        replica.stop();
        var file = Replica.LOG_DIR.resolve(ScrubProgress.FILE_NAME);
        replica.machine.disk().flipBit(file, 6);

        replicas.start(replica);
        replicas.tasks.runForMs(1_000);

        assertThat(scrubbedBytes()).isGreaterThanOrEqualTo(logBytes());
    }
}
