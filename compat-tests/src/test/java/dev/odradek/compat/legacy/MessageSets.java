package dev.odradek.compat.legacy;

import static dev.odradek.compat.hostile.Wire.joined;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.compat.hostile.Wire;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Message sets of old producers, by description.
final class MessageSets {
    /// The `max.message.bytes` that the sets are sized for.
    static final int BYTES_MAX = 1_000;

    private static final int GZIP = 1;
    private static final int LZ4 = 3;
    private static final int ZSTD = 4;
    private static final int APPEND_TIME = 8;
    private static final int LENGTH_AT = 8;
    private static final int CRC_AT = 12;
    private static final int MAGIC_AT = 16;
    private static final int V0_KEY_AT = 18;
    private static final int V0_WRAPPED_AT = 26;
    private static final int V1_WRAPPED_AT = 34;
    private static final byte[] TEXT = "text".getBytes(UTF_8);

    private MessageSets() {}

    static Map<String, byte[]> valid() {
        Map<String, byte[]> sets = new LinkedHashMap<>();
        for (int magic = 0; magic <= 2; magic++) {
            for (String codec : List.of("none", "gzip", "snappy", "lz4")) {
                sets.put("magic %d, %s".formatted(magic, codec), written(magic, codec));
            }
        }
        sets.put("magic 2, zstd", written(2, "zstd"));
        return sets;
    }

    /// Returns the sets whose result depends on the settings of the topic.
    static Map<String, byte[]> dependingOnTopic() throws IOException {
        byte[] many = joined(Collections.nCopies(100, plain(1)).toArray(byte[][]::new));
        Map<String, byte[]> sets = new LinkedHashMap<>();
        sets.put("magic 0", written(0, "none"));
        sets.put("magic 1, snappy", written(1, "snappy"));
        sets.put("no key", message(1, 0, 5, null, TEXT));
        sets.put("no inner key", wrapper(0, message(0, 0, 5, null, TEXT)));
        sets.put("future timestamp", message(1, 0, Long.MAX_VALUE / 2, TEXT, TEXT));
        sets.put("append time", message(1, APPEND_TIME, 5, TEXT, TEXT));
        sets.put(
                "wrapper with append time",
                message(1, GZIP | APPEND_TIME, 9, null, gzip(plain(1))));
        sets.put("too large", message(0, 0, 0, TEXT, new byte[BYTES_MAX]));
        sets.put("too large as a batch", message(0, 0, 0, TEXT, new byte[BYTES_MAX - 40]));
        sets.put("too large as a set", Arrays.copyOf(many, 2 * BYTES_MAX));
        sets.put("too many", many);
        sets.put("too many inner messages", wrapper(1, many));
        return sets;
    }

    static Map<String, byte[]> unusual() throws IOException {
        byte[] one = plain(1);
        byte[] partial = Arrays.copyOf(one, one.length - 1);
        byte[] corrupt = withInt(one, CRC_AT, 0);
        byte[] current = written(2, "none");
        Map<String, byte[]> sets = new LinkedHashMap<>();
        sets.put("empty", new byte[0]);
        sets.put("three bytes", new byte[3]);
        sets.put("partial message", partial);
        sets.put("trailing partial message", joined(one, partial));
        sets.put("partial message after wrapper", joined(wrapper(1, one), partial));
        sets.put("partial message after magic 2", joined(current, partial));
        sets.put("trailing partial inner message", wrapper(1, one, partial));
        sets.put("trailing zeros", joined(one, new byte[30]));
        sets.put("trailing inner zeros", wrapper(1, one, new byte[30]));
        sets.put("bytes after the value", sealed(joined(one, TEXT)));
        sets.put("negative length", withInt(one, LENGTH_AT, -1));
        sets.put("key size -2", sealed(withInt(message(0, 0, 0, null, TEXT), V0_KEY_AT, -2)));
        sets.put("wrong CRC", joined(one, corrupt));
        sets.put("wrong wrapper CRC", withInt(wrapper(1, one), CRC_AT, 0));
        sets.put("wrong inner CRC", wrapper(1, one, corrupt));
        sets.put("magic 3", plain(3));
        sets.put("magics 0 and 1", joined(plain(0), one));
        sets.put("magics 1 and 2", joined(one, current));
        sets.put("magics 2 and 1", joined(current, one));
        sets.put("magic 0 in magic 1", wrapper(1, plain(0)));
        sets.put("magic 1 in magic 0", wrapper(0, one));
        sets.put("two batches", joined(current, current));
        sets.put("two wrappers", joined(wrapper(1, one), wrapper(1, one)));
        sets.put("wrapper after message", joined(one, wrapper(1, one)));
        sets.put("nested wrapper", wrapper(1, wrapper(1, one)));
        sets.put("empty wrapper", wrapper(1));
        sets.put("wrapper without value", message(1, GZIP, 5, null, null));
        sets.put("wrapper with key", message(1, GZIP, 5, TEXT, gzip(one)));
        sets.put("zstd", message(1, ZSTD, 5, null, TEXT));
        sets.put("magic 0 with correct lz4 checksum", message(0, LZ4, 0, null, lz4(0, 1)));
        sets.put("unknown attributes", message(1, 0xF0, 5, TEXT, TEXT));
        sets.put("arbitrary offsets", joined(at(7, one), at(-1, one)));
        sets.put("arbitrary inner offsets", wrapper(1, at(7, one), at(3, one)));
        sets.put("low wrapper offset, magic 0", at(1, wrapper(0, at(3, plain(0)))));
        sets.put("low wrapper offset, magic 1", at(1, wrapper(1, at(3, one))));
        sets.put("no timestamp", joined(message(1, 0, -1, TEXT, TEXT), one));
        sets.put("append time without timestamp", message(1, APPEND_TIME, -1, TEXT, TEXT));
        sets.put("inner append time", wrapper(1, message(1, APPEND_TIME, -1, TEXT, TEXT)));
        return sets;
    }

    /// Returns the sets for which Kafka has no specific error.
    static Map<String, byte[]> unexpected() {
        Map<String, byte[]> sets = new LinkedHashMap<>();
        sets.put("not gzip", message(1, GZIP, 5, null, TEXT));
        sets.put("magic 1 with wrong lz4 checksum", message(1, LZ4, 5, null, lz4(1, 0)));
        sets.put("unknown codec", message(1, 7, 5, null, TEXT));
        sets.put("negative timestamp", message(1, 0, -2, TEXT, TEXT));
        sets.put("key beyond the message", sealed(withInt(plain(0), V0_KEY_AT, 100)));
        return sets;
    }

    static byte[] plain(int magic) {
        return message(magic, 0, 5, TEXT, TEXT);
    }

    static byte[] message(
            int magic,
            int attributes,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value) {
        byte[] time = magic == 0 ? new byte[0] : ByteBuffer.allocate(8).putLong(timestamp).array();
        byte[] format = {(byte) magic, (byte) attributes};
        return sealed(joined(new byte[MAGIC_AT], format, time, sized(key), sized(value)));
    }

    private static byte[] written(int magic, String codec) {
        return Utils.toArray(
                MemoryRecords.withRecords(
                                (byte) magic,
                                Compression.of(codec).build(),
                                new SimpleRecord(7, TEXT, TEXT),
                                new SimpleRecord(9, TEXT, null),
                                new SimpleRecord(3, new byte[0], new byte[0]))
                        .buffer());
    }

    /// Returns an lz4 frame with messages of one magic and the header checksum of another.
    private static byte[] lz4(int magic, int checksumMagic) {
        int checksumAt = 6;
        byte[] frame = lz4(magic);
        frame[checksumAt] = lz4(checksumMagic)[checksumAt];
        return frame;
    }

    private static byte[] lz4(int magic) {
        byte[] set = written(magic, "lz4");
        return Arrays.copyOfRange(set, magic == 0 ? V0_WRAPPED_AT : V1_WRAPPED_AT, set.length);
    }

    private static byte[] wrapper(int magic, byte[]... inner) throws IOException {
        return message(magic, GZIP, 9, null, gzip(joined(inner)));
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    private static byte[] sized(byte @Nullable [] bytes) {
        return bytes == null ? Wire.bytes(-1, -1, -1, -1) : Wire.frame(bytes);
    }

    /// Sets the length and the CRC.
    private static byte[] sealed(byte[] message) {
        var crc = new CRC32();
        crc.update(message, MAGIC_AT, message.length - MAGIC_AT);
        return withInt(
                withInt(message, LENGTH_AT, message.length - CRC_AT), CRC_AT, (int) crc.getValue());
    }

    private static byte[] at(long offset, byte[] message) {
        return ByteBuffer.wrap(message.clone()).putLong(0, offset).array();
    }

    private static byte[] withInt(byte[] message, int at, int value) {
        return ByteBuffer.wrap(message.clone()).putInt(at, value).array();
    }
}
