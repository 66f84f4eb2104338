package dev.odradek.wire.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Kafka's classes write the batches and read the messages.
class DownConverterTest {
    private static final int MIB = 1 << 20;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4");

    private final Random random = new Random(1);

    private record Seen(
            long offset,
            long timestamp,
            boolean isAppendTime,
            String codec,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value) {}

    @Test
    void consumerReadsEveryRecordOnceWhateverTheLimits() {
        for (int seed = 0; seed < 400; seed++) {
            random.setSeed(seed);
            int magic = seed % 2;
            ByteBuf log = Unpooled.buffer();
            for (int i = 0; i < 4; i++) {
                log.writeBytes(randomBatch(random.nextInt(3), 1 + 100L * i));
            }
            List<Seen> expected = read(log, magic, 0);

            List<Seen> actual = new ArrayList<>();
            for (long offset = 0;
                    actual.size() < expected.size();
                    offset = actual.getLast().offset() + 1) {
                var converter = new DownConverter((byte) magic, 1 << random.nextInt(16), MIB);
                ByteBuf messages = convert(converter, log, offset, random.nextInt(5_000));
                assertThat(MemoryRecords.readableRecords(messages.nioBuffer()).batches())
                        .allMatch(message -> message.magic() <= magic);
                assertThat(actual.addAll(read(messages, magic, 0)))
                        .as("progress with seed %d", seed)
                        .isTrue();
            }
            assertThat(actual).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void malformedRecordsThrowKnownExceptionsAndLeaveValidMessages() {
        int failures = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            random.setSeed(seed);
            int storedMagic = 1 + seed % 2;
            ByteBuf batch = randomBatch(storedMagic, 1);
            var view = new RecordBatchView().wrap(batch, 0);
            // From the record count or the key size on.
            batch.setByte(
                    random.nextInt(storedMagic == 2 ? 57 : 26, view.sizeBytes()), random.nextInt());
            var converter = new DownConverter((byte) random.nextInt(storedMagic), MIB, MIB);
            converter.begin(0, MIB);
            try {
                converter.add(view);
            } catch (MalformedBatchException
                    | MalformedCompressionException
                    | OversizedRecordException
                    | DecompressionLimitException _) {
                failures++;
            }
            var messages = MemoryRecords.readableRecords(converter.finish().nioBuffer());
            assertThat(messages.validBytes()).as("seed %d", seed).isEqualTo(messages.sizeInBytes());
            messages.batches().forEach(message -> message.ensureValid());
        }
        assertThat(failures).isGreaterThan(500);
    }

    /// Kafka's reader would accept a wrong lz4 header checksum in magic 0.
    @ParameterizedTest
    @CsvSource({"0,none", "1,none", "0,lz4", "1,lz4"})
    void writesTheBytesThatKafkaWrites(byte magic, String codec) {
        assertThat(convert(new DownConverter(magic, MIB, MIB), zeros(2, codec, 3, 100), 0, MIB))
                .isEqualTo(zeros(magic, codec, 3, 100));
    }

    @ParameterizedTest
    @CsvSource({"none,3,2", "gzip,3,2", "none,5,0", "gzip,5,0"})
    void dropsRecordsBeforeTheFetchOffset(String codec, long offset, int count) {
        var converter = new DownConverter((byte) 1, MIB, MIB);
        converter.begin(offset, MIB);
        converter.add(new RecordBatchView().wrap(zeros(2, codec, 5, 1), 0));

        assertThat(read(converter.finish(), 1, 0)).hasSize(count);
    }

    @Test
    void workIsProportionalToTheRecordsOfHighlyCompressedBatch() {
        int records = 32 * 1024;
        ByteBuf batch = zeros(2, "lz4", records, 1_000);
        long workBytes = 0;
        for (long offset = 0; offset < records; ) {
            var converter = new DownConverter((byte) 1, MIB / 8, MIB);
            offset = read(convert(converter, batch, offset, MIB), 1, offset).getLast().offset() + 1;
            assertThat(converter.records()).isLessThan(records / 4);
            workBytes += converter.workBytes();
        }
        assertThat(workBytes).isLessThan(3L * 1_000 * records);
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void rejectsRecordAboveTheMemoryLimit(int storedMagic) {
        ByteBuf batch = zeros(storedMagic, "gzip", 1, 2 * MIB);

        assertThatThrownBy(() -> convert(new DownConverter((byte) 0, MIB, MIB), batch, 0, MIB))
                .isInstanceOfAny(OversizedRecordException.class, DecompressionLimitException.class);
    }

    private static ByteBuf convert(
            DownConverter converter, ByteBuf log, long offset, int bytesMax) {
        converter.begin(offset, bytesMax);
        var scanner = new BatchScanner().over(log);
        boolean hasRoom = true;
        while (hasRoom && scanner.next()) {
            hasRoom = scanner.batch().lastOffset() < offset || converter.add(scanner.batch());
        }
        return converter.finish();
    }

    /// Returns what a client of `magic` can know of the records.
    private static List<Seen> read(ByteBuf bytes, int magic, long from) {
        List<Seen> seen = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes.nioBuffer()).batches()) {
            batch.ensureValid();
            boolean isAppendTime =
                    magic > 0 && batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            for (var record : batch) {
                record.ensureValid();
                if (record.offset() >= from) {
                    seen.add(
                            new Seen(
                                    record.offset(),
                                    magic == 0 ? -1 : record.timestamp(),
                                    isAppendTime,
                                    batch.compressionType().name,
                                    record.key(),
                                    record.value()));
                }
            }
        }
        return seen;
    }

    private static ByteBuf zeros(int magic, String codec, int count, int valueBytes) {
        var records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(7, new byte[valueBytes]));
        return Unpooled.wrappedBuffer(
                MemoryRecords.withRecords((byte) magic, Compression.of(codec).build(), records)
                        .buffer());
    }

    /// The offsets have gaps, as after compaction.
    private ByteBuf randomBatch(int magic, long baseOffset) {
        var type =
                magic > 0 && random.nextBoolean()
                        ? TimestampType.LOG_APPEND_TIME
                        : TimestampType.CREATE_TIME;
        var codec = Compression.of(CODECS.get(random.nextInt(CODECS.size()))).build();
        var builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(1024), (byte) magic, codec, type, baseOffset, 5_000);
        for (int delta = random.nextInt(3); delta < 60; delta += 1 + random.nextInt(8)) {
            var headers = new RecordHeader[magic == 2 ? random.nextInt(3) : 0];
            Arrays.fill(headers, new RecordHeader("header", bytes()));
            builder.appendWithOffset(
                    baseOffset + delta, random.nextInt(1_000), bytes(), bytes(), headers);
        }
        return Unpooled.wrappedBuffer(builder.build().buffer());
    }

    private byte @Nullable [] bytes() {
        byte[] bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
        return random.nextInt(6) == 0 ? null : bytes;
    }
}
