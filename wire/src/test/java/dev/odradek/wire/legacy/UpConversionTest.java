package dev.odradek.wire.legacy;

import static dev.odradek.wire.record.TestRules.withDecompressedBytesMax;
import static dev.odradek.wire.record.TestRules.withRecordBytesMax;
import static dev.odradek.wire.record.TestRules.withTargetCodec;
import static dev.odradek.wire.record.TestRules.withTimestampBounds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchValidator;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.TestRules;
import dev.odradek.wire.record.ValidationOutcome;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Kafka's client library writes the message sets and reads the batches. `LegacyProduceIT` compares
/// the individual errors with those of a broker.
class UpConversionTest {
    private static final int MIB = 1 << 20;
    private static final ValidationRules RULES =
            withTimestampBounds(TestRules.standard(4 * MIB), Long.MAX_VALUE, Long.MAX_VALUE);

    private final SplittableRandom random = new SplittableRandom(83);

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP", "SNAPPY", "LZ4"})
    void keepsRecordsAndCodec(Compression type) {
        for (int round = 0; round < 40; round++) {
            ByteBuf set = set(round % 2, type, draw(1 << 17));

            ByteBuf batch = convert(set, RULES);

            assertThat(read(batch)).as("round %d", round).isEqualTo(read(set));
            assertThat(new RecordBatchView().wrap(batch, 0).compression()).isEqualTo(type);
        }
    }

    @ParameterizedTest
    @EnumSource
    void compressesPlainMessagesWithCodecOfTopic(Compression type) {
        ByteBuf set = set(1, Compression.NONE, draw(1 << 17));

        ByteBuf batch = convert(set, withTargetCodec(RULES, new Codec(type, type.levelMin())));

        assertThat(read(batch)).isEqualTo(read(set));
        assertThat(new RecordBatchView().wrap(batch, 0).compression()).isEqualTo(type);
    }

    @Test
    void dropsTrailingPartialMessage() {
        ByteBuf set = set(1, Compression.NONE, draw(16));
        for (int size = 0; size < set.writerIndex(); size++) {
            assertThat(read(convert(set.slice(0, size), RULES)))
                    .isEqualTo(read(set.slice(0, size)));
        }
    }

    @Test
    void rejectsDamagedSetOrReadsItAsKafkaDoes() {
        Set<ErrorCode> seen = EnumSet.noneOf(ErrorCode.class);
        for (int round = 0; round < 5_000; round++) {
            int magic = random.nextInt(2);
            ByteBuf set = set(magic, Compression.NONE, draw(16));
            List<SimpleRecord> original = read(set.copy());
            Compression type = Compression.values()[random.nextInt(4)];
            if (type == Compression.NONE) {
                damage(set);
            } else {
                set =
                        random.nextBoolean()
                                ? wrap(magic, type, damage(set))
                                : damage(wrap(magic, type, set));
            }
            try {
                List<SimpleRecord> records = read(convert(set, RULES));
                // A damaged length ends the set early, and Kafka would allocate that length.
                if (Collections.indexOfSubList(original, records) != 0) {
                    assertThat(records).as("round %d", round).isEqualTo(read(set));
                }
                seen.add(ErrorCode.NONE);
            } catch (RejectedMessagesException e) {
                seen.add(e.error());
            }
        }
        assertThat(seen)
                .contains(
                        ErrorCode.NONE,
                        ErrorCode.CORRUPT_MESSAGE,
                        ErrorCode.INVALID_RECORD,
                        ErrorCode.INVALID_TIMESTAMP);
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4"})
    void neverHoldsDecompressedMessage(Compression type) {
        ByteBuf set = set(1, type, new SimpleRecord(new byte[16 * MIB]));
        ByteBuf batch = convert(set, RULES).clear();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        UpConversion.convert(set, RULES, batch);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2L * MIB);
    }

    @Test
    void appliesDecompressionLimits() {
        ByteBuf set = set(1, Compression.GZIP, new SimpleRecord(new byte[MIB]));

        assertRejected(set, withDecompressedBytesMax(RULES, MIB), ErrorCode.MESSAGE_TOO_LARGE);
        assertRejected(set, withRecordBytesMax(RULES, MIB), ErrorCode.INVALID_RECORD);
    }

    @Test
    void stopsAsSoonAsBatchIsTooLarge() {
        var records = Stream.generate(() -> new SimpleRecord(new byte[100])).limit(1_000);
        ByteBuf set = set(0, Compression.NONE, records.toArray(SimpleRecord[]::new));

        ByteBuf written =
                assertRejected(set, TestRules.standard(1_000), ErrorCode.MESSAGE_TOO_LARGE);

        assertThat(written.writerIndex()).isLessThan(1_200);
    }

    private static ByteBuf assertRejected(ByteBuf set, ValidationRules rules, ErrorCode error) {
        ByteBuf target = Unpooled.buffer();
        assertThatThrownBy(() -> UpConversion.convert(set, rules, target))
                .isInstanceOfSatisfying(
                        RejectedMessagesException.class,
                        e -> assertThat(e.error()).isEqualTo(error));
        return target;
    }

    /// Also asserts that the validator accepts the batch without correcting it.
    private static ByteBuf convert(ByteBuf set, ValidationRules rules) {
        ByteBuf batch = Unpooled.buffer();
        if (UpConversion.convert(set, rules, batch) > 0) {
            ByteBuf copy = batch.copy();
            assertThat(
                            new BatchValidator(UnpooledByteBufAllocator.DEFAULT)
                                    .validate(copy, rules, 0))
                    .isInstanceOf(ValidationOutcome.Accepted.class);
            assertThat(ByteBufUtil.equals(copy, batch)).isTrue();
        }
        return batch;
    }

    /// Changes a byte of the first message, and usually corrects its CRC.
    private ByteBuf damage(ByteBuf set) {
        var first = new RecordBatchView().wrap(set, 0);
        int sizeBytes = first.sizeBytes();
        set.setByte(random.nextInt(sizeBytes), random.nextInt(256));
        if (first.sizeBytes() == sizeBytes && random.nextInt(4) > 0) {
            set.setInt(BatchLayout.PREFIX_BYTES, first.computeCrc());
        }
        return set;
    }

    private static ByteBuf wrap(int magic, Compression type, ByteBuf inner) {
        ByteBuf value = Unpooled.buffer();
        Codec.of(type).compress(inner, 0, inner.writerIndex(), value);
        ByteBuf wrapper =
                set(magic, Compression.NONE, new SimpleRecord(ByteBufUtil.getBytes(value)));
        wrapper.setByte(BatchLayout.MAGIC_AT + 1, type.id());
        return wrapper.setInt(
                BatchLayout.PREFIX_BYTES, new RecordBatchView().wrap(wrapper, 0).computeCrc());
    }

    private SimpleRecord[] draw(int valueBytesMax) {
        return Stream.generate(() ->
                        new SimpleRecord(
                                random.nextLong(-1, 1L << random.nextInt(42)),
                                bytes(16),
                                bytes(valueBytesMax)))
                .limit(random.nextInt(1, 20))
                .toArray(SimpleRecord[]::new);
    }

    private byte @Nullable [] bytes(int sizeMax) {
        byte[] bytes = new byte[random.nextInt(sizeMax) >> random.nextInt(8)];
        if (random.nextBoolean()) {
            random.nextBytes(bytes);
        }
        return random.nextInt(5) == 0 ? null : bytes;
    }

    private static ByteBuf set(int magic, Compression type, SimpleRecord... records) {
        var codec = org.apache.kafka.common.compress.Compression.of(type.configName()).build();
        return Unpooled.copiedBuffer(
                MemoryRecords.withRecords((byte) magic, codec, records).buffer());
    }

    private static List<SimpleRecord> read(ByteBuf bytes) {
        List<SimpleRecord> records = new ArrayList<>();
        MemoryRecords.readableRecords(bytes.nioBuffer())
                .records()
                .forEach(record -> records.add(new SimpleRecord(record)));
        return records;
    }
}
