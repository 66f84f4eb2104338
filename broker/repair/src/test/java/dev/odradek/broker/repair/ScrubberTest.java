package dev.odradek.broker.repair;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recovery-point-offset-checkpoint",
                "orders-0/leader-epoch-checkpoint",
                "orders-0/partition.metadata"
            })
    void rewritesAStateFileWithAnyWrongBit(String name) throws IOException {
        restart(new ScrubSettings(1_000, FAST.bytesPerSecond()));
        Path file = Replica.LOG_DIR.resolve(name);
        byte[] original = requireNonNull(replica.machine.disk().peek(file));

        // The last character before the line break, where a digit can become another.
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            replica.machine.disk().flipBit(file, 8L * (original.length - 2) + bit);
            replicas.tasks.runForMs(2_000);
            assertThat(replica.machine.disk().peek(file)).as("bit %d", bit).isEqualTo(original);
        }
        replica.disk().delete(file);
        replicas.tasks.runForMs(2_000);

        assertThat(replica.machine.disk().peek(file)).isEqualTo(original);
        assertThat(replica.context().repairs.count()).isEqualTo(Byte.SIZE + 1);
    }

    @Test
    void rebuildsProducerSnapshots() throws IOException {
        restart(new ScrubSettings(1_000, FAST.bytesPerSecond()));
        List<Long> offsets = List.copyOf(replica.segments().keySet());
        Path corrupt = Replica.file(offsets.get(2), Kind.PRODUCER_SNAPSHOT);
        Path missing = Replica.file(offsets.get(3), Kind.PRODUCER_SNAPSHOT);
        List<String> original = List.of(producersIn(corrupt), producersIn(missing));

        replica.machine.disk().flipBit(corrupt, 200);
        replica.disk().delete(missing);
        replicas.tasks.runForMs(2_000);

        assertThat(List.of(producersIn(corrupt), producersIn(missing))).isEqualTo(original);
    }

    private String producersIn(Path snapshot) {
        byte[] content = requireNonNull(replica.machine.disk().peek(snapshot));
        return requireNonNull(ProducerSnapshot.decode(content)).toString();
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
