package dev.odradek.compat.traffic;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// The records that writers send. The writer ID and the record's number are in a header, because a
/// tombstone has no value. The key and the value are derived from them.
///
/// ```
/// header "n"   writer (int32), number (int32)
/// key          "<writer>-<key>", null unless the topic is compacted
/// value        incompressible bytes; null for about one in eight keyed records
/// ```
final class Numbered {
    /// The number of keys that one writer uses in one partition.
    static final int KEYS = 400;

    private static final String HEADER = "n";
    private static final int TOMBSTONES_ONE_IN = 8;

    // Generating each value separately would cost more than sending it.
    private static final byte[] NOISE = new byte[1 << 20];

    static {
        new SplittableRandom(1).nextBytes(NOISE);
    }

    private Numbered() {}

    /// Identifies a record by its writer and number.
    record Name(int writer, int number) {
        static Name of(ConsumerRecord<byte[], byte[]> record) {
            ByteBuffer header = ByteBuffer.wrap(record.headers().lastHeader(HEADER).value());
            return new Name(header.getInt(), header.getInt());
        }
    }

    /// Returns record `number` of a strand.
    ///
    /// @param valueBytesMax the maximum value size; values are at least half as large
    @SuppressWarnings(
            "NullAway") // the client accepts null keys and values but does not annotate them
    static ProducerRecord<byte[], byte[]> record(Strand strand, int number, int valueBytesMax) {
        byte[] name =
                ByteBuffer.allocate(Long.BYTES).putInt(strand.writer()).putInt(number).array();
        boolean keyed = strand.keeping() == Keeping.LAST_OF_KEY;
        byte[] key =
                keyed
                        ? (strand.writer() + "-" + key(strand, number))
                                .getBytes(StandardCharsets.US_ASCII)
                        : null;
        byte[] value =
                keyed && isTombstone(strand, number) ? null : value(strand, number, valueBytesMax);
        return new ProducerRecord<>(
                strand.partition().topic(),
                strand.partition().partition(),
                key,
                value,
                List.of(new RecordHeader(HEADER, name)));
    }

    /// Whether a value is the one that was sent, given its length.
    static boolean isValueOf(Strand strand, int number, byte @Nullable [] value) {
        if (strand.keeping() == Keeping.LAST_OF_KEY && isTombstone(strand, number)) {
            return value == null;
        }
        return value != null && Arrays.equals(value, noise(mix(strand, number), value.length));
    }

    /// Returns the key of record `number`, from 0 (inclusive) to [#KEYS] (exclusive).
    static int key(Strand strand, int number) {
        return (int) Long.remainderUnsigned(mix(strand, number), KEYS);
    }

    static boolean isTombstone(Strand strand, int number) {
        return (mix(strand, number) >>> 40) % TOMBSTONES_ONE_IN == 0;
    }

    private static byte[] value(Strand strand, int number, int bytesMax) {
        long mixed = mix(strand, number);
        int bytes = bytesMax / 2 + (int) Long.remainderUnsigned(mixed, bytesMax / 2 + 1);
        return noise(mixed, bytes);
    }

    private static byte[] noise(long mixed, int bytes) {
        int from = (int) Long.remainderUnsigned(mixed >>> 20, NOISE.length - bytes);
        return Arrays.copyOfRange(NOISE, from, from + bytes);
    }

    private static long mix(Strand strand, int number) {
        long mixed =
                0x9E3779B97F4A7C15L
                        * ((long) strand.partition().partition() << 40
                                ^ (long) strand.writer() << 32
                                ^ number);
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
