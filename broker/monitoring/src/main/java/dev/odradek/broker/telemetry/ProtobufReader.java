package dev.odradek.broker.telemetry;

import java.nio.charset.StandardCharsets;

/// Iterates over the fields of one protobuf message. A nested message gets its own reader, so the
/// caller controls the nesting depth, and a length never reaches beyond the enclosing message.
/// Source: protobuf.dev, "Encoding".
final class ProtobufReader {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    private static final int FIXED32 = 5;

    private static final int VARINT_BYTES_MAX = 10;

    private final byte[] bytes;
    private final int end;
    private int at;
    private int field;
    private int type;

    ProtobufReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private ProtobufReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    /// Advances to the next field, whose value must then be read or skipped.
    ///
    /// @return false at the end of the message
    boolean next() {
        if (at == end) {
            return false;
        }
        long tag = varint();
        field = (int) (tag >>> 3);
        type = (int) (tag & 7);
        if (field == 0 || tag >>> 32 != 0) {
            throw malformed("invalid field number");
        }
        return true;
    }

    /// Whether the current field has this number and wire type. As in any protobuf reader, a field
    /// with another type counts as unknown.
    boolean is(int number, int ofType) {
        return field == number && type == ofType;
    }

    long varint() {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            if (at == end) {
                throw malformed("truncated varint");
            }
            byte next = bytes[at++];
            value |= (long) (next & 0x7F) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("varint is too long");
    }

    long fixed64() {
        int from = advance(Long.BYTES);
        long value = 0;
        for (int i = Long.BYTES - 1; i >= 0; i--) {
            value = (value << Byte.SIZE) | (bytes[from + i] & 0xFF);
        }
        return value;
    }

    double number() {
        return Double.longBitsToDouble(fixed64());
    }

    ProtobufReader message() {
        int length = length();
        int from = advance(length);
        return new ProtobufReader(bytes, from, from + length);
    }

    String text() {
        int length = length();
        return new String(bytes, advance(length), length, StandardCharsets.UTF_8);
    }

    void skip() {
        switch (type) {
            case VARINT -> varint();
            case FIXED64 -> advance(Long.BYTES);
            case BYTES -> advance(length());
            case FIXED32 -> advance(Integer.BYTES);
            default -> throw malformed("unsupported wire type " + type);
        }
    }

    private int length() {
        long length = varint();
        if (length < 0 || length > end - at) {
            throw malformed("invalid length of " + Long.toUnsignedString(length) + " bytes");
        }
        return (int) length;
    }

    /// @return the index of the first skipped byte
    private int advance(int length) {
        if (length > end - at) {
            throw malformed("truncated value");
        }
        int from = at;
        at += length;
        return from;
    }

    private MalformedMetricsException malformed(String problem) {
        return new MalformedMetricsException(problem, at);
    }
}
