package dev.odradek.wire.codec;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the primitive types of the protocol from a buffer of untrusted bytes.
///
/// Every length is checked against the remaining bytes before anything is allocated. Allocations
/// are estimated and charged to a budget of [#BUDGET_PER_BYTE] bytes of objects per byte of the
/// frame, plus [#BUDGET_FLOOR_BYTES]. Real messages stay far below this budget. The most expensive
/// known content, a list of one-letter strings, takes about 26 bytes per byte, which exceeds the
/// per-byte allowance, but such lists are never long in practice. All invalid input causes a
/// [MalformedMessageException].
///
/// `flexible` selects the encoding of lengths: compact (a varint of the length plus 1, 0 for null;
/// source: KIP-482) or fixed (int16 for strings, otherwise int32; -1 for null).
///
/// The reader advances the buffer's reader index and never retains the buffer.
public final class MessageReader {

    /// The allocation budget in estimated bytes for each byte of the frame.
    public static final int BUDGET_PER_BYTE = 16;

    /// The allocation budget in estimated bytes that every frame gets regardless of its size.
    public static final int BUDGET_FLOOR_BYTES = 256 * 1024;

    /// The maximum number of entries in an array, as in Kafka.
    public static final int LIST_LENGTH_MAX = 1_000_000;

    /// The maximum number of unknown tagged fields in one struct.
    public static final int UNKNOWN_TAGS_MAX = 128;

    /// The maximum total size of the unknown tagged fields in one message.
    public static final int UNKNOWN_TAG_BYTES_MAX = 1024 * 1024;

    private static final int OBJECT_BYTES = 24;
    private static final int REFERENCE_BYTES = 4;
    private static final int BOXED_BYTES = 16;
    private static final int BOXED_LONG_BYTES = 24;
    private static final int UUID_BYTES = 32;

    /// Learns of the reader's allocations before they happen, and may stop it by throwing.
    public interface Allocations {
        /// @param entries the length of a list, or 0
        void add(long objectBytes, int entries);
    }

    private final ByteBuf buffer;
    private final @Nullable Allocations allocations;
    private final int start;
    private long budget;
    private int unknownTagBytesLeft = UNKNOWN_TAG_BYTES_MAX;
    private byte[] scratch = {};

    /// @param buffer holds the frame as its readable bytes; the caller retains ownership
    public MessageReader(ByteBuf buffer) {
        this(buffer, null);
    }

    public MessageReader(ByteBuf buffer, @Nullable Allocations allocations) {
        this.buffer = buffer;
        this.allocations = allocations;
        this.start = buffer.readerIndex();
        this.budget = BUDGET_FLOOR_BYTES + (long) BUDGET_PER_BYTE * buffer.readableBytes();
    }

    /// The number of bytes read so far.
    public int position() {
        return buffer.readerIndex() - start;
    }

    /// The number of unread bytes.
    public int remaining() {
        return buffer.readableBytes();
    }

    /// Reads one byte; anything but 0 is true.
    public boolean readBoolean() {
        return readByte() != 0;
    }

    /// Reads an int8.
    public byte readByte() {
        require(Byte.BYTES);
        return buffer.readByte();
    }

    /// Reads an int16.
    public short readShort() {
        require(Short.BYTES);
        return buffer.readShort();
    }

    /// Reads a uint16: 0 to 65535.
    public int readUnsignedShort() {
        require(Short.BYTES);
        return buffer.readUnsignedShort();
    }

    /// Reads an int32.
    public int readInt() {
        require(Integer.BYTES);
        return buffer.readInt();
    }

    /// Reads a uint32: 0 to 2^32 - 1.
    public long readUnsignedInt() {
        require(Integer.BYTES);
        return buffer.readUnsignedInt();
    }

    /// Reads an int64.
    public long readLong() {
        require(Long.BYTES);
        return buffer.readLong();
    }

    /// Reads a float64.
    public double readDouble() {
        require(Double.BYTES);
        return buffer.readDouble();
    }

    /// Reads a uuid.
    public Uuid readUuid() {
        require(2 * Long.BYTES);
        charge(UUID_BYTES);
        long mostSignificantBits = buffer.readLong();
        long leastSignificantBits = buffer.readLong();
        return mostSignificantBits == 0 && leastSignificantBits == 0
                ? Uuid.ZERO
                : new Uuid(mostSignificantBits, leastSignificantBits);
    }

    /// Reads an unsigned varint of at most 32 bits, returned as the int with the same bits.
    public int readUnsignedVarint() {
        int at = position();
        try {
            return Varints.readUnsignedInt(buffer);
        } catch (MalformedMessageException e) {
            throw new MalformedMessageException(at, "varint is truncated or exceeds 32 bits");
        }
    }

    /// Reads a string. Invalid UTF-8 is replaced with U+FFFD, unless that makes the string too long
    /// to be written again, as to a response or a metadata record.
    public String readString(boolean flexible) {
        String value = readNullableString(flexible);
        return value == null ? rejectNull("string") : value;
    }

    /// Reads a string or null.
    public @Nullable String readNullableString(boolean flexible) {
        int at = position();
        int length = flexible ? readCompactLength() : readShort();
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > MessageWriter.STRING_BYTES_MAX || length > remaining()) {
            throw invalidLength(at, "string", length);
        }
        if (length == 0) {
            return "";
        }
        charge(2L * OBJECT_BYTES + length);
        String value = text(length);
        if (!MessageWriter.fits(value)) {
            throw new MalformedMessageException(
                    at, "string of " + length + " bytes is not valid UTF-8");
        }
        return value;
    }

    /// Reads a copy of the field's bytes.
    public byte[] readBytes(boolean flexible) {
        byte[] value = readNullableBytes(flexible);
        return value == null ? rejectNull("bytes") : value;
    }

    /// Reads a copy of the field's bytes, or null.
    public byte @Nullable [] readNullableBytes(boolean flexible) {
        int length = readLength(flexible, "bytes");
        return length == -1 ? null : copy(length);
    }

    /// Reads a records field as a view that is valid only until the frame's buffer is released.
    public RecordBytes readRecords(boolean flexible) {
        RecordBytes value = readNullableRecords(flexible);
        return value == null ? rejectNull("records") : value;
    }

    /// Like [#readRecords], but may return null.
    public @Nullable RecordBytes readNullableRecords(boolean flexible) {
        int length = readLength(flexible, "records");
        if (length == -1) {
            return null;
        }
        charge(4L * OBJECT_BYTES);
        return new BufferedRecords(buffer.readSlice(length));
    }

    /// Reads the presence byte of a nullable struct; returns false if the struct is null.
    public boolean readPresence() {
        return readByte() >= 0;
    }

    /// Reads the presence byte of a nullable struct in a tagged field. Kafka encodes null as 0
    /// here, unlike in [#readPresence].
    public boolean readTaggedPresence() {
        return readUnsignedVarint() != 0;
    }

    /// Reads the length of a list.
    ///
    /// @param elementBytesMin the minimum size of an element on the wire, at least 1
    /// @param elementObjectBytes the estimated size of an element's object, excluding what is
    ///   charged when its own fields are read
    public int readListLength(boolean flexible, int elementBytesMin, int elementObjectBytes) {
        int length = readNullableListLength(flexible, elementBytesMin, elementObjectBytes);
        return length == -1 ? rejectNull("list") : length;
    }

    /// Reads the length of a list, -1 for null. Parameters as for [#readListLength].
    public int readNullableListLength(
            boolean flexible, int elementBytesMin, int elementObjectBytes) {
        int at = position();
        int length = flexible ? readCompactLength() : readInt();
        if (length == -1) {
            return -1;
        }
        if (length < 0 || length > remaining() / elementBytesMin) {
            throw invalidLength(at, "list", length);
        }
        if (length > LIST_LENGTH_MAX) {
            throw new MalformedMessageException(
                    at, "array of " + length + " entries exceeds the limit of " + LIST_LENGTH_MAX);
        }
        charge(2L * OBJECT_BYTES + (long) length * (REFERENCE_BYTES + elementObjectBytes), length);
        return length;
    }

    /// Reads a list of int8.
    public List<Byte> readByteList(boolean flexible) {
        List<Byte> list = readNullableByteList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of int8, or null.
    public @Nullable List<Byte> readNullableByteList(boolean flexible) {
        int length = readNullableListLength(flexible, Byte.BYTES, 0);
        if (length == -1) {
            return null;
        }
        List<Byte> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(buffer.readByte());
        }
        return list;
    }

    /// Reads a list of int16.
    public List<Short> readShortList(boolean flexible) {
        List<Short> list = readNullableShortList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of int16, or null.
    public @Nullable List<Short> readNullableShortList(boolean flexible) {
        int length = readNullableListLength(flexible, Short.BYTES, BOXED_BYTES);
        if (length == -1) {
            return null;
        }
        List<Short> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(buffer.readShort());
        }
        return list;
    }

    /// Reads a list of int32.
    public List<Integer> readIntList(boolean flexible) {
        List<Integer> list = readNullableIntList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of int32, or null.
    public @Nullable List<Integer> readNullableIntList(boolean flexible) {
        int length = readNullableListLength(flexible, Integer.BYTES, BOXED_BYTES);
        if (length == -1) {
            return null;
        }
        List<Integer> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(buffer.readInt());
        }
        return list;
    }

    /// Reads a list of int64.
    public List<Long> readLongList(boolean flexible) {
        List<Long> list = readNullableLongList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of int64, or null.
    public @Nullable List<Long> readNullableLongList(boolean flexible) {
        int length = readNullableListLength(flexible, Long.BYTES, BOXED_LONG_BYTES);
        if (length == -1) {
            return null;
        }
        List<Long> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(buffer.readLong());
        }
        return list;
    }

    /// Reads a list of strings.
    public List<String> readStringList(boolean flexible) {
        List<String> list = readNullableStringList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of strings, or null.
    public @Nullable List<String> readNullableStringList(boolean flexible) {
        int length = readNullableListLength(flexible, flexible ? 1 : Short.BYTES, 0);
        if (length == -1) {
            return null;
        }
        List<String> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(readString(flexible));
        }
        return list;
    }

    /// Reads a list of uuids.
    public List<Uuid> readUuidList(boolean flexible) {
        List<Uuid> list = readNullableUuidList(flexible);
        return list == null ? rejectNull("list") : list;
    }

    /// Reads a list of uuids, or null.
    public @Nullable List<Uuid> readNullableUuidList(boolean flexible) {
        int length = readNullableListLength(flexible, 2 * Long.BYTES, 0);
        if (length == -1) {
            return null;
        }
        List<Uuid> list = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            list.add(readUuid());
        }
        return list;
    }

    /// Reads the number of tagged fields that follow. Each takes at least two bytes.
    public int readTagCount() {
        int at = position();
        int count = readUnsignedVarint();
        if (count < 0 || count > remaining() / 2) {
            throw invalidLength(at, "tag section", count);
        }
        return count;
    }

    /// Reads the next tag, which must be greater than the previous one.
    ///
    /// @param previous the previous tag in the same struct, or -1 for the first
    public int readTag(int previous) {
        int at = position();
        int tag = readUnsignedVarint();
        if (tag <= previous) {
            throw new MalformedMessageException(
                    at, "tag " + Integer.toUnsignedString(tag) + " follows tag " + previous);
        }
        return tag;
    }

    /// Reads the size of a tagged field and returns the position where the field ends.
    public int readTagEnd() {
        int at = position();
        int size = readUnsignedVarint();
        if (size < 0 || size > remaining()) {
            throw invalidLength(at, "tagged field", size);
        }
        return position() + size;
    }

    /// Checks that a tagged field had its declared size.
    ///
    /// @param end the position that [#readTagEnd] returned
    public void endTag(int end) {
        if (position() != end) {
            throw new MalformedMessageException(
                    position(), "tagged field does not end at its declared position " + end);
        }
    }

    /// Reads an unknown tagged field up to `end` and adds it to `before`.
    ///
    /// @param before the unknown fields read so far in this struct; initially an immutable empty
    ///   list
    /// @return the list with the field added: `before`, or a new list if `before` was empty
    public List<RawTaggedField> readUnknownTag(List<RawTaggedField> before, int tag, int end) {
        int size = end - position();
        if (before.size() == UNKNOWN_TAGS_MAX) {
            throw new MalformedMessageException(
                    position(), "more than " + UNKNOWN_TAGS_MAX + " unknown tagged fields");
        }
        unknownTagBytesLeft -= size;
        if (unknownTagBytesLeft < 0) {
            throw new MalformedMessageException(
                    position(),
                    "more than " + UNKNOWN_TAG_BYTES_MAX + " bytes of unknown tagged fields");
        }
        charge(3L * OBJECT_BYTES);
        List<RawTaggedField> fields = before.isEmpty() ? new ArrayList<>(2) : before;
        fields.add(new RawTaggedField(tag, copy(size)));
        return fields;
    }

    /// Reads the tag section of a struct that has no known tagged fields in this version.
    public List<RawTaggedField> readUnknownTags() {
        int count = readTagCount();
        List<RawTaggedField> fields = List.of();
        int tag = -1;
        for (int i = 0; i < count; i++) {
            tag = readTag(tag);
            fields = readUnknownTag(fields, tag, readTagEnd());
        }
        return fields;
    }

    private int readLength(boolean flexible, String type) {
        int at = position();
        int length = flexible ? readCompactLength() : readInt();
        if (length < -1 || length > remaining()) {
            throw invalidLength(at, type, length);
        }
        return length;
    }

    /// A length above 2^31 - 2 is returned as a value below -1, which every caller rejects.
    private int readCompactLength() {
        int raw = readUnsignedVarint();
        return raw == Integer.MIN_VALUE ? raw : raw - 1;
    }

    private String text(int length) {
        if (buffer.hasArray()) {
            String value =
                    new String(
                            buffer.array(),
                            buffer.arrayOffset() + buffer.readerIndex(),
                            length,
                            StandardCharsets.UTF_8);
            buffer.skipBytes(length);
            return value;
        }
        if (scratch.length < length) {
            scratch = new byte[Math.max(128, Integer.highestOneBit(length) * 2)];
        }
        buffer.readBytes(scratch, 0, length);
        return new String(scratch, 0, length, StandardCharsets.UTF_8);
    }

    private byte[] copy(int length) {
        charge(OBJECT_BYTES + (long) length);
        byte[] bytes = new byte[length];
        buffer.readBytes(bytes);
        return bytes;
    }

    private void charge(long bytes) {
        charge(bytes, 0);
    }

    private void charge(long bytes, int entries) {
        budget -= bytes;
        if (budget < 0) {
            throw new MalformedMessageException(
                    position(), "message would allocate far more memory than its size allows");
        }
        if (allocations != null) {
            allocations.add(bytes, entries);
        }
    }

    private void require(int bytes) {
        if (buffer.readableBytes() < bytes) {
            throw new MalformedMessageException(
                    position(), "message is truncated: " + bytes + " bytes expected");
        }
    }

    private MalformedMessageException invalidLength(int at, String type, int length) {
        return new MalformedMessageException(
                at,
                type
                        + " has invalid length "
                        + length
                        + " with "
                        + remaining()
                        + " bytes remaining");
    }

    private <T> T rejectNull(String type) {
        throw new MalformedMessageException(position(), "non-nullable " + type + " is null");
    }
}
