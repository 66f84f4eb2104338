package dev.odradek.broker.simulation.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of segments, retention and accepted records do.
class LogSettingsTest extends SettingsFixture {
    private static final String PROMPT =
            "log.initial.task.delay.ms=0 log.retention.check.interval.ms=1000 ";
    private static final Path FOLDER = DATA.resolve("t-0");
    private static final String FIRST = "00000000000000000000";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.segment.bytes=1048576",
                "topic:segment.bytes=1048576",
                "topic:internal.segment.bytes=1000000"
            })
    void rollsBySize(String settings) {
        start(settings);
        write(2, 400_000);
        assertThat(log().segmentCount()).isEqualTo(1);
        write(1, 400_000);
        assertThat(log().segmentCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.roll.ms=7200000", "log.roll.hours=2", "topic:segment.ms=7200000"})
    void rollsByAge(String settings) {
        start(settings);
        assertThat(segmentsAfter(2 * HOUR_MS - 10_000)).isEqualTo(1);
        assertThat(segmentsAfter(20_000)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.roll.jitter.ms=3600000",
                "log.roll.jitter.hours=1",
                "topic:segment.jitter.ms=3600000"
            })
    void rollsEarlierByJitter(String settings) {
        start("log.roll.hours=2 " + settings);
        assertThat(segmentsAfter(HOUR_MS - 10_000)).isEqualTo(1);
        assertThat(segmentsAfter(HOUR_MS)).isEqualTo(2);
    }

    private int segmentsAfter(long ageMs) {
        write(1, 1);
        skip(ageMs);
        write(1, 1);
        return log().segmentCount();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.index.size.max.bytes=48", "topic:segment.index.bytes=48"})
    void rollsWhenIndexIsFull(String settings) {
        start(settings);
        write(10, 5_000);
        assertThat(log().segmentCount()).isBetween(2, 4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.index.interval.bytes=100", "topic:index.interval.bytes=100"})
    void indexesAtInterval(String settings) {
        start(settings);
        write(10, 200);
        restart(1);
        assertThat(disk().peek(FOLDER.resolve(FIRST + ".index"))).hasSize(9 * 8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.retention.ms=7200000",
                "log.retention.minutes=120",
                "log.retention.hours=2",
                "topic:retention.ms=7200000"
            })
    void deletesByAge(String settings) {
        start(PROMPT + settings);
        write(1, 1);
        skip(2 * HOUR_MS - 10_000);
        run(2_000);
        assertThat(offsets()).containsExactly(0L);
        run(12_000);
        assertThat(offsets()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.retention.bytes=1500", "topic:retention.bytes=1500"})
    void deletesBySize(String settings) {
        start(PROMPT + "topic:internal.segment.bytes=1500 " + settings);
        write(5, 1_000);
        run(3_000);
        assertThat(offsets()).containsExactly(3L, 4L);
    }

    @ParameterizedTest
    @CsvSource({
        "log.initial.task.delay.ms=7000, 7000",
        "log.initial.task.delay.ms=0 log.retention.check.interval.ms=9000, 9000"
    })
    void checksRetentionAtConfiguredTimes(String settings, long expectedMs) {
        start("topic:retention.ms=1 " + settings);
        write(1, 1);
        assertAbout(msUntil(() -> log().logStartOffset() == 1), expectedMs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.segment.delete.delay.ms=9000", "topic:file.delete.delay.ms=9000"})
    void removesFilesAfterDelay(String settings) {
        start(PROMPT + "topic:retention.ms=1 " + settings);
        write(1, 1);
        await(() -> log().logStartOffset() == 1);
        assertAbout(
                msUntil(() ->
                        disk().peekNames(FOLDER).stream()
                                .noneMatch(name -> name.startsWith(FIRST))),
                9_000);
    }

    @Test
    void expiresIdleProducer() {
        start(
                "producer.id.expiration.ms=5000 producer.id.expiration.check.interval.ms=200 log.initial.task.delay.ms=0");
        produce(
                batch(
                        Codec.NONE,
                        records ->
                                records.producer(7, (short) 0, 0)
                                        .append(wallMs(), new byte[1], new byte[1])));
        assertAbout(msUntil(() -> !log().hasProducer(7)), 5_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.message.timestamp.type=LogAppendTime",
                "topic:message.timestamp.type=LogAppendTime"
            })
    void replacesTimestamps(String settings) {
        start(settings);
        produceAt(1);
        assertThat(read(TOPIC, (batch, _) -> batch.maxTimestamp()).getFirst())
                .isCloseTo(wallMs(), within(1_000L));
    }

    @ParameterizedTest
    @CsvSource({
        "log.message.timestamp.before.max.ms=5000, -1",
        "topic:message.timestamp.before.max.ms=5000, -1",
        "log.message.timestamp.after.max.ms=5000, 1",
        "topic:message.timestamp.after.max.ms=5000, 1"
    })
    void rejectsDistantTimestamps(String settings, int direction) {
        start(settings);
        assertError(produceAt(wallMs() + direction * 4_000L), ErrorCode.NONE);
        assertError(produceAt(wallMs() + direction * 6_000L), ErrorCode.INVALID_TIMESTAMP);
    }

    private short produceAt(long timestampMs) {
        return produce(
                        batch(
                                Codec.NONE,
                                records -> records.append(timestampMs, new byte[1], new byte[1])))
                .errorCode();
    }

    @ParameterizedTest
    @ValueSource(strings = {"message.max.bytes=1000", "topic:max.message.bytes=1000"})
    void rejectsLargeBatch(String settings) {
        start(settings);
        write(1, 900);
        assertError(
                produce(batch("key", new byte[1_000])).errorCode(), ErrorCode.MESSAGE_TOO_LARGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max.decompressed.message.bytes=1000",
                "topic:max.decompressed.message.bytes=1000"
            })
    void rejectsLargeCompressedRecord(String settings) {
        start(settings);
        assertThat(produceCompressed(900)).isZero();
        assertThat(produceCompressed(1_100)).isNotZero();
    }

    /// The header has only the highest timestamp.
    @ParameterizedTest
    @CsvSource({"true, INVALID_TIMESTAMP", "false, NONE"})
    void checksEachRecordIfEnabled(boolean isEnabled, ErrorCode expected) {
        start(
                "log.message.timestamp.before.max.ms=5000 odradek.produce.records.checked="
                        + isEnabled);
        ByteBuf batch =
                batch(
                        Codec.NONE,
                        records ->
                                LongStream.of(wallMs(), 1, wallMs())
                                        .forEach(ms ->
                                                records.append(ms, new byte[1], new byte[1])));
        assertError(produce(batch).errorCode(), expected);
    }

    private short produceCompressed(int valueBytes) {
        return produce(
                        batch(
                                Codec.of(Compression.GZIP),
                                records ->
                                        records.append(
                                                wallMs(), new byte[1], new byte[valueBytes])))
                .errorCode();
    }

    @ParameterizedTest
    @CsvSource({
        "compression.type=gzip compression.gzip.level=1, GZIP, 1",
        "compression.type=lz4 compression.lz4.level=17, LZ4, 17",
        "compression.type=zstd compression.zstd.level=-50, ZSTD, -50",
        "topic:compression.type=gzip topic:compression.gzip.level=1, GZIP, 1",
        "topic:compression.type=lz4 topic:compression.lz4.level=17, LZ4, 17",
        "topic:compression.type=zstd topic:compression.zstd.level=-50, ZSTD, -50"
    })
    void compressesAtLevel(String settings, Compression compression, int level) {
        start(settings);
        byte[] text = new Random(1).ints(5_000, 0, 300).boxed().toList().toString().getBytes(UTF_8);
        produce(batch("k", text));
        ByteBuf expected =
                batch(
                        new Codec(compression, level),
                        records -> records.append(0, new byte[] {'k'}, text));
        assertThat(log().sizeBytes()).isEqualTo(expected.readableBytes());
    }
}
