package dev.odradek.broker.telemetry;

import java.nio.charset.StandardCharsets;

/// Walks through the fields of one protobuf message. A message within it gets a reader of its own,
/// so that whoever reads decides how deep that goes, and a length never reaches beyond the message
/// around it. Source: protobuf.dev, "Encoding".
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

    /// Goes to the next field, whose value must then be read or skipped.
    ///
    /// @return false at the end
    boolean next() {
        if (at == end) {
            return false;
        }
        long tag = varint();
        field = (int) (tag >>> 3);
        type = (int) (tag & 7);
        if (field == 0 || tag >>> 32 != 0) {
            throw malformed("a field without a number");
        }
        return true;
    }

    /// Whether the field is this one. One of another type counts as unknown, as for every reader of
    /// protobuf.
    boolean is(int number, int ofType) {
        return field == number && type == ofType;
    }

    long varint() {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            if (at == end) {
                throw malformed("a number is cut off");
            }
            byte next = bytes[at++];
            value |= (long) (next & 0x7F) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("a number does not end");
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
            default -> throw malformed("a field of type " + type);
        }
    }

    private int length() {
        long length = varint();
        if (length < 0 || length > end - at) {
            throw malformed("a length of " + Long.toUnsignedString(length) + " bytes");
        }
        return (int) length;
    }

    /// @return where the bytes begin that were passed
    private int advance(int length) {
        if (length > end - at) {
            throw malformed("a value is cut off");
        }
        int from = at;
        at += length;
        return from;
    }

    private MalformedMetricsException malformed(String problem) {
        return new MalformedMetricsException(problem, at);
    }
}
