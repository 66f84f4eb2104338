package dev.odradek.wire.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the primitive types of the protocol to a growing buffer. Records that are not in memory
/// are not copied: only their length is written, and they become a separate [FramePart].
///
/// `flexible` has the same meaning as in [MessageReader].
public final class MessageWriter {

    /// Kafka's limit for the length of any string, compact or not.
    public static final int STRING_BYTES_MAX = Short.MAX_VALUE;

    /// The number of characters that remain at each end of an error message that is too long.
    private static final int MESSAGE_END_CHARS = 1_000;

    private static final int[] NO_FAILURES = {};

    private final ByteBuf buffer;
    private final int start;
    private List<Attachment> attachments = List.of();
    private boolean copiesRecords = true;
    private int attachedBytes;
    private int successes;
    private int[] failures = NO_FAILURES;

    private record Attachment(int at, RecordBytes records) {}

    /// @param buffer the buffer to append to; the caller retains ownership unless it calls [#parts]
    public MessageWriter(ByteBuf buffer) {
        this.buffer = buffer;
        this.start = buffer.writerIndex();
    }

    /// Whether a string is short enough for a message or a metadata record.
    public static boolean fits(String value) {
        // A char takes at most three bytes.
        return value.length() <= STRING_BYTES_MAX / 3
                || ByteBufUtil.utf8Bytes(value) <= STRING_BYTES_MAX;
    }

    /// Makes [BufferedRecords] separate parts too.
    public MessageWriter withoutCopyingRecords() {
        copiesRecords = false;
        return this;
    }

    /// The target buffer. It does not contain the records that are separate parts.
    public ByteBuf buffer() {
        return buffer;
    }

    /// The number of bytes written so far, including records that are separate parts.
    public int sizeBytes() {
        return buffer.writerIndex() - start + attachedBytes;
    }

    /// Finishes writing and returns the parts of the frame in order. The caller's reference to the
    /// buffer passes to the parts: the receiver must release each [FramePart.Bytes], and must not
    /// release the buffer itself.
    public List<FramePart> parts() {
        if (attachments.isEmpty()) {
            return List.of(new FramePart.Bytes(buffer));
        }
        List<FramePart> parts = new ArrayList<>(2 * attachments.size() + 1);
        int from = buffer.readerIndex();
        for (Attachment attachment : attachments) {
            addBytes(parts, from, attachment.at());
            parts.add(new FramePart.Records(attachment.records()));
            from = attachment.at();
        }
        addBytes(parts, from, buffer.writerIndex());
        buffer.release();
        return parts;
    }

    private void addBytes(List<FramePart> parts, int from, int until) {
        if (until > from) {
            parts.add(new FramePart.Bytes(buffer.retainedSlice(from, until - from)));
        }
    }

    /// Reserves space for an int32 that [#fillInt] writes later.
    ///
    /// @return the index of the reserved space
    public int reserveInt() {
        int at = buffer.writerIndex();
        buffer.writeInt(0);
        return at;
    }

    /// Writes an int32 into space that [#reserveInt] reserved.
    public void fillInt(int at, int value) {
        buffer.setInt(at, value);
    }

    /// Writes 1 or 0 as one byte.
    public void writeBoolean(boolean value) {
        buffer.writeBoolean(value);
    }

    /// Writes an int8.
    public void writeByte(byte value) {
        buffer.writeByte(value);
    }

    /// Writes an int16.
    public void writeShort(short value) {
        buffer.writeShort(value);
    }

    /// Writes the error code of a response, and counts it.
    public void writeErrorCode(short code) {
        buffer.writeShort(code);
        if (code == 0) {
            successes++;
        } else {
            countFailure(code);
        }
    }

    private void countFailure(short code) {
        int index = code + 1;
        if (index < 0) {
            return; // not a known error code
        }
        if (index >= failures.length) {
            failures = Arrays.copyOf(failures, index + 1);
        }
        failures[index]++;
    }

    /// The number of error codes written that were NONE.
    public int successes() {
        return successes;
    }

    /// The counts of the other error codes written, indexed by code plus 1; usually empty.
    public int[] failures() {
        return failures;
    }

    /// Writes a uint16.
    ///
    /// @throws IllegalArgumentException if `value` is not within 0 to 65535
    public void writeUnsignedShort(int value) {
        if (value < 0 || value > 0xFFFF) {
            throw new IllegalArgumentException(
                    value + " is out of range for an unsigned 16-bit integer");
        }
        buffer.writeShort(value);
    }

    /// Writes an int32.
    public void writeInt(int value) {
        buffer.writeInt(value);
    }

    /// Writes a uint32.
    ///
    /// @throws IllegalArgumentException if `value` is not within 0 to 2^32 - 1
    public void writeUnsignedInt(long value) {
        if (value < 0 || value > 0xFFFF_FFFFL) {
            throw new IllegalArgumentException(
                    value + " is out of range for an unsigned 32-bit integer");
        }
        buffer.writeInt((int) value);
    }

    /// Writes an int64.
    public void writeLong(long value) {
        buffer.writeLong(value);
    }

    /// Writes a float64.
    public void writeDouble(double value) {
        buffer.writeDouble(value);
    }

    /// Writes the 16 bytes of a uuid.
    public void writeUuid(Uuid value) {
        buffer.writeLong(value.mostSignificantBits());
        buffer.writeLong(value.leastSignificantBits());
    }

    /// Writes the bits of `value` as an unsigned varint.
    public void writeUnsignedVarint(int value) {
        Varints.writeUnsignedInt(buffer, value);
    }

    /// Writes a string as UTF-8.
    ///
    /// @throws IllegalArgumentException if it has more than 32767 bytes
    public void writeString(String value, boolean flexible) {
        int length = ByteBufUtil.utf8Bytes(value);
        if (length > STRING_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "string of " + length + " bytes exceeds the limit of " + STRING_BYTES_MAX);
        }
        if (flexible) {
            writeUnsignedVarint(length + 1);
        } else {
            buffer.writeShort(length);
        }
        ByteBufUtil.reserveAndWriteUtf8(buffer, value, length);
    }

    /// Writes a string as UTF-8, or null.
    ///
    /// @throws IllegalArgumentException if it has more than 32767 bytes
    public void writeNullableString(@Nullable String value, boolean flexible) {
        if (value != null) {
            writeString(value, flexible);
        } else if (flexible) {
            buffer.writeByte(0);
        } else {
            buffer.writeShort(-1);
        }
    }

    /// Writes the error message of a response, or null. A message that quotes a client's string may
    /// exceed the limit, and then loses its middle.
    public void writeErrorMessage(@Nullable String message, boolean flexible) {
        writeNullableString(
                message == null || fits(message)
                        ? message
                        : message.substring(0, MESSAGE_END_CHARS)
                                + "..."
                                + message.substring(message.length() - MESSAGE_END_CHARS),
                flexible);
    }

    /// Writes a length and the bytes.
    public void writeBytes(byte[] value, boolean flexible) {
        writeLength(value.length, flexible);
        buffer.writeBytes(value);
    }

    /// Writes a length and the bytes, or null.
    public void writeNullableBytes(byte @Nullable [] value, boolean flexible) {
        if (value == null) {
            writeLength(-1, flexible);
        } else {
            writeBytes(value, flexible);
        }
    }

    /// Writes a length and the records. [BufferedRecords] are copied by default; other records are
    /// only referenced.
    public void writeRecords(RecordBytes records, boolean flexible) {
        int size = records.sizeBytes();
        writeLength(size, flexible);
        if (copiesRecords && records instanceof BufferedRecords(ByteBuf bytes)) {
            buffer.writeBytes(bytes, bytes.readerIndex(), size);
        } else if (size > 0) {
            if (attachments.isEmpty()) {
                attachments = new ArrayList<>();
            }
            attachments.add(new Attachment(buffer.writerIndex(), records));
            attachedBytes = Math.addExact(attachedBytes, size);
        }
    }

    /// Like [#writeRecords], but accepts null.
    public void writeNullableRecords(@Nullable RecordBytes records, boolean flexible) {
        if (records == null) {
            writeLength(-1, flexible);
        } else {
            writeRecords(records, flexible);
        }
    }

    /// Writes the presence byte of a nullable struct.
    public void writePresence(boolean present) {
        buffer.writeByte(present ? 1 : -1);
    }

    /// Writes the presence byte of a nullable struct in a tagged field.
    public void writeTaggedPresence(boolean present) {
        buffer.writeByte(present ? 1 : 0);
    }

    /// Writes the length of bytes, records or a list; -1 for null.
    public void writeLength(int length, boolean flexible) {
        if (flexible) {
            writeUnsignedVarint(length + 1);
        } else {
            buffer.writeInt(length);
        }
    }

    /// Writes a list of int8.
    public void writeByteList(List<Byte> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (byte value : list) {
            buffer.writeByte(value);
        }
    }

    /// Writes a list of int16.
    public void writeShortList(List<Short> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (short value : list) {
            buffer.writeShort(value);
        }
    }

    /// Writes a list of int32.
    public void writeIntList(List<Integer> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (int value : list) {
            buffer.writeInt(value);
        }
    }

    /// Writes a list of int64.
    public void writeLongList(List<Long> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (long value : list) {
            buffer.writeLong(value);
        }
    }

    /// Writes a list of strings.
    public void writeStringList(List<String> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (String value : list) {
            writeString(value, flexible);
        }
    }

    /// Writes a list of uuids.
    public void writeUuidList(List<Uuid> list, boolean flexible) {
        writeLength(list.size(), flexible);
        for (Uuid value : list) {
            writeUuid(value);
        }
    }

    /// Writes a list of int8, or null.
    public void writeNullableByteList(@Nullable List<Byte> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeByteList(list, flexible);
        }
    }

    /// Writes a list of int16, or null.
    public void writeNullableShortList(@Nullable List<Short> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeShortList(list, flexible);
        }
    }

    /// Writes a list of int32, or null.
    public void writeNullableIntList(@Nullable List<Integer> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeIntList(list, flexible);
        }
    }

    /// Writes a list of int64, or null.
    public void writeNullableLongList(@Nullable List<Long> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeLongList(list, flexible);
        }
    }

    /// Writes a list of strings, or null.
    public void writeNullableStringList(@Nullable List<String> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeStringList(list, flexible);
        }
    }

    /// Writes a list of uuids, or null.
    public void writeNullableUuidList(@Nullable List<Uuid> list, boolean flexible) {
        if (list == null) {
            writeLength(-1, flexible);
        } else {
            writeUuidList(list, flexible);
        }
    }

    /// Begins a tagged field. Its size is not known yet, so one byte is reserved for it.
    ///
    /// @return the index to pass to [#endTag]
    public int beginTag(int tag) {
        writeUnsignedVarint(tag);
        int at = buffer.writerIndex();
        buffer.writeByte(0);
        return at;
    }

    /// Ends a tagged field and writes its size. The content of a field longer than 127 bytes is
    /// shifted in the buffer, because its size needs more than the one reserved byte.
    public void endTag(int at) {
        int from = at + 1;
        int size = buffer.writerIndex() - from;
        int extra = Varints.sizeOfUnsignedInt(size) - 1;
        if (extra > 0) {
            byte[] content = new byte[size];
            buffer.getBytes(from, content);
            buffer.ensureWritable(extra);
            buffer.setBytes(from + extra, content);
        }
        buffer.writerIndex(at);
        writeUnsignedVarint(size);
        buffer.writerIndex(from + extra + size);
    }

    /// Writes the unknown tagged fields with tags below `tag`, starting at index `next`.
    ///
    /// @return the index of the first field not yet written
    public int writeUnknownTags(List<RawTaggedField> fields, int next, int tag) {
        int index = next;
        while (index < fields.size() && fields.get(index).tag() < tag) {
            writeRaw(fields.get(index));
            index++;
        }
        return index;
    }

    /// Writes the remaining unknown tagged fields, starting at index `next`.
    public void writeUnknownTags(List<RawTaggedField> fields, int next) {
        for (int index = next; index < fields.size(); index++) {
            writeRaw(fields.get(index));
        }
    }

    /// Writes the tag section of a struct that has no known tagged field to write.
    public void writeTagSection(List<RawTaggedField> fields) {
        writeUnsignedVarint(fields.size());
        writeUnknownTags(fields, 0);
    }

    private void writeRaw(RawTaggedField field) {
        writeUnsignedVarint(field.tag());
        writeUnsignedVarint(field.data().length);
        buffer.writeBytes(field.data());
    }
}
