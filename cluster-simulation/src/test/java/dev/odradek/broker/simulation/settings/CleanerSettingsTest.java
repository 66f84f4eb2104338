package dev.odradek.broker.simulation.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.DiskCall;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of compaction do.
class CleanerSettingsTest extends SettingsFixture {
    private static final String COMPACT =
            "topic:cleanup.policy=compact log.cleaner.backoff.ms=500 ";

    @ParameterizedTest
    @ValueSource(strings = {"log.cleanup.policy=compact", "topic:cleanup.policy=compact"})
    void compactsByPolicy(String settings) {
        start(settings);
        writeSegment("a", "a");
        run(20_000);
        assertThat(offsets()).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.cleaner.enable=false", "log.cleaner.threads=0"})
    void compactsNothingWithoutCleaner(String settings) {
        start(COMPACT + settings);
        writeSegment("a", "a");
        run(20_000);
        assertThat(offsets()).containsExactly(0L, 1L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.cleaner.backoff.ms=25000",
                "log.cleaner.min.compaction.lag.ms=25000",
                "topic:min.compaction.lag.ms=25000"
            })
    void waitsBeforeCompaction(String settings) {
        start(COMPACT + settings);
        writeSegment("a", "a");
        assertAbout(msUntil(() -> !offsets().contains(0L)), 25_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.cleaner.min.cleanable.ratio=0.1",
                "topic:min.cleanable.dirty.ratio=0.1",
                "log.cleaner.max.compaction.lag.ms=5000",
                "topic:max.compaction.lag.ms=5000"
            })
    void compactsLogThatIsMostlyClean(String settings) {
        start(COMPACT + settings);
        writeSegment("a", "b", "c", "d");
        run(2_000);
        writeSegment("a");
        run(8_000);
        assertThat(offsets()).containsExactly(1L, 2L, 3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"log.cleaner.delete.retention.ms=9000", "topic:delete.retention.ms=9000"})
    void removesTombstoneAfterRetention(String settings) {
        start(COMPACT + "topic:min.cleanable.dirty.ratio=0 " + settings);
        produce(batch("a", null));
        writeSegment("b");
        run(7_000);
        writeSegment("c");
        run(1_000);
        assertThat(offsets()).contains(0L);
        run(3_000);
        writeSegment("d");
        run(1_000);
        assertThat(offsets()).doesNotContain(0L);
    }

    @Test
    void throttlesCompaction() {
        start(COMPACT + "log.cleaner.io.max.bytes.per.second=100000");
        write(10, 100_000);
        log().roll();
        assertThat(msUntil(() -> log().sizeBytes() < 200_000)).isBetween(8_000L, 25_000L);
    }

    /// A smaller map needs more passes, and a smaller buffer more calls. The map of the reference
    /// run holds all keys.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.cleaner.dedupe.buffer.size=2000000",
                "log.cleaner.io.buffer.load.factor=0.0001",
                "log.cleaner.io.buffer.size=32768"
            })
    void readsMoreOftenWithLessMemory(String settings) {
        assertThat(readsToCompact(settings)).isGreaterThan(2 * readsToCompact(""));
    }

    private long readsToCompact(String settings) {
        start(
                COMPACT
                        + "topic:min.cleanable.dirty.ratio=0 log.cleaner.io.buffer.load.factor=0.01 "
                        + settings);
        for (int i = 0; i < 30; i++) {
            int first = i * 100;
            produce(
                    batch(
                            Codec.NONE,
                            records ->
                                    IntStream.range(first, first + 100)
                                            .forEach(key ->
                                                    records.append(
                                                            wallMs(),
                                                            Integer.toString(key % 2_999)
                                                                    .getBytes(UTF_8),
                                                            new byte[100]))));
        }
        LongSupplier reads = countDiskCalls(DiskCall.READ, "/t-0/");
        log().roll();
        run(10_000);
        long count = reads.getAsLong();
        assertThat(offsets()).hasSize(2_999);
        return count;
    }

    private void writeSegment(String... keys) {
        for (String key : keys) {
            assertError(produce(batch(key, new byte[100])).errorCode(), ErrorCode.NONE);
        }
        log().roll();
    }
}
