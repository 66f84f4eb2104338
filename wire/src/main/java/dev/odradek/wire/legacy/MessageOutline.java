package dev.odradek.wire.legacy;

import static dev.odradek.wire.ErrorCode.CORRUPT_MESSAGE;
import static dev.odradek.wire.ErrorCode.INVALID_RECORD;

import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ValidationOutcome.Fault;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A verified message of magic 0 or 1, without the bytes of its key and value.
///
/// @param length the size after the offset and length fields
/// @param timestampMs -1 if the message has none
record MessageOutline(
        long offset, int length, int attributes, long timestampMs, Span key, Span value) {
    private static final int LENGTH_MIN =
            BatchLayout.sizeBytesMin((byte) 0) - BatchLayout.PREFIX_BYTES;

    /// The location of a key or value in its [MessageStream].
    ///
    /// @param sizeBytes -1 for null
    record Span(long at, int sizeBytes) {}

    /// Consumes the next message.
    ///
    /// @return null at the end of the stream. As in Kafka, a partial last message also counts as
    ///   the end
    /// @throws RejectedMessagesException if the message is malformed or has another magic
    static @Nullable MessageOutline read(MessageStream in, byte magic) throws IOException {
        try {
            return in.hasRemaining() ? readComplete(in, magic) : null;
        } catch (EOFException _) {
            return null;
        }
    }

    private static MessageOutline readComplete(MessageStream in, byte magic) throws IOException {
        long offset = in.read(Long.BYTES);
        int length = checkLength((int) in.read(Integer.BYTES));
        long endAt = in.position() + length;
        long crc = in.read(Integer.BYTES);
        in.takeCrc();
        boolean hasMagic = in.read(Byte.BYTES) == magic;
        int attributes = (int) in.read(Byte.BYTES);
        long timestampMs = magic == 0 ? BatchLayout.NO_TIMESTAMP : in.read(Long.BYTES);
        Span key = readSpan(in, endAt);
        Span value = readSpan(in, endAt);
        in.skipTo(endAt);
        if (!hasMagic) {
            throw new RejectedMessagesException(
                    INVALID_RECORD, Fault.WRONG_MAGIC, "not all messages have magic " + magic);
        }
        checkCrc(in.takeCrc() == crc);
        if (key == null || value == null) {
            throw new RejectedMessagesException(
                    INVALID_RECORD, "a key or value extends beyond the end of its message");
        }
        return new MessageOutline(offset, length, attributes, timestampMs, key, value);
    }

    /// Consumes a key or value, and returns its location, or null if it does not end by `endAt`.
    private static @Nullable Span readSpan(MessageStream in, long endAt) throws IOException {
        long at = in.position() + Integer.BYTES;
        if (at > endAt) {
            return null;
        }
        int sizeBytes = Math.max(-1, (int) in.read(Integer.BYTES));
        if (at + sizeBytes > endAt) {
            return null;
        }
        in.skipTo(at + sizeBytes);
        return new Span(at, sizeBytes);
    }

    static int checkLength(int length) {
        if (length < LENGTH_MIN) {
            throw new RejectedMessagesException(
                    CORRUPT_MESSAGE, "invalid message length " + length);
        }
        return length;
    }

    static void checkCrc(boolean matches) {
        if (!matches) {
            throw new RejectedMessagesException(
                    CORRUPT_MESSAGE, Fault.WRONG_CRC, "a message is corrupt: CRC mismatch");
        }
    }
}
