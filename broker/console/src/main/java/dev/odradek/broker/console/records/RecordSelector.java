package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.records.RecordFilter.Scope;
import dev.odradek.broker.format.SchemaTag;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a filter to records, and copies those that match. Plain records that do not match cause
/// no allocation.
final class RecordSelector {
    /// The total size of the headers that are copied, as a multiple of `bytesMax`.
    private static final int HEADERS_FACTOR = 2;

    private static final int INTS_PER_HEADER = 4;

    private final RecordFilter filter;
    private final Decoding decoding;
    private final int bytesMax;

    /// The index and size of the name and of the value of each header to copy. A cursor can visit
    /// the headers only once, and whether they are needed is known only afterward.
    private int[] headerFields = new int[8 * INTS_PER_HEADER];

    private int headerCount;

    /// The values of the current record's headers with a schema ID.
    private byte @Nullable [] keyTag;

    private byte @Nullable [] valueTag;
    private long undecodedRecords;

    /// @param bytesMax the size at which a key, value or header is truncated
    RecordSelector(RecordFilter filter, Decoding decoding, int bytesMax) {
        this.filter = filter;
        this.decoding = decoding;
        this.bytesMax = bytesMax;
    }

    boolean selectsAll() {
        return filter.selectsAll();
    }

    /// The number of records that did not match, but could be searched only as raw bytes.
    long undecodedRecords() {
        return undecodedRecords;
    }

    /// Returns the content of the cursor's record, or null if the record does not match.
    @Nullable RecordContent select(RecordCursor record) {
        ByteBuf buffer = record.buffer();
        boolean matches =
                visitHeaders(record)
                        || filter.selectsAll()
                        || filter.matches(Scope.KEY, buffer, record.keyAt(), record.keySizeBytes())
                        || filter.matches(
                                Scope.VALUE, buffer, record.valueAt(), record.valueSizeBytes());
        Decoded key = matches || filter.covers(Scope.KEY) ? decodeKey(record) : null;
        Decoded value = matches || filter.covers(Scope.VALUE) ? decodeValue(record) : null;
        if (matches) {
            return copy(record, key, value);
        }
        if (filter.matches(Scope.KEY, key) || filter.matches(Scope.VALUE, value)) {
            return copy(
                    record,
                    key == null ? decodeKey(record) : key,
                    value == null ? decodeValue(record) : value);
        }
        if ((key != null && key.error() != null) || (value != null && value.error() != null)) {
            undecodedRecords++;
        }
        return null;
    }

    /// Returns the content that stands for a damaged batch, which has no bytes if it is withheld.
    RecordContent raw(ByteBuf batch) {
        return new RecordContent(
                null,
                batch.isReadable()
                        ? RecordData.copyOf(batch, 0, batch.readableBytes(), null, bytesMax)
                        : null,
                List.of(),
                0);
    }

    /// Notes the positions of the headers, and returns whether one of them matches.
    private boolean visitHeaders(RecordCursor record) {
        ByteBuf buffer = record.buffer();
        boolean matches = false;
        long roomBytes = (long) HEADERS_FACTOR * bytesMax;
        headerCount = 0;
        keyTag = null;
        valueTag = null;
        while (record.nextHeader()) {
            int nameBytes = record.headerKeySizeBytes();
            int valueBytes = record.headerValueSizeBytes();
            keyTag = tag(record, SchemaTag.KEY_HEADER, keyTag);
            valueTag = tag(record, SchemaTag.VALUE_HEADER, valueTag);
            matches =
                    matches
                            || filter.matchesHeaderName(buffer, record.headerKeyAt(), nameBytes)
                            || filter.matches(
                                    Scope.HEADERS, buffer, record.headerValueAt(), valueBytes);
            roomBytes -=
                    (long) RecordContent.HEADER_OVERHEAD_BYTES
                            + nameBytes
                            + Math.clamp(valueBytes, 0, bytesMax);
            if (roomBytes >= 0) {
                int at = INTS_PER_HEADER * headerCount++;
                if (at == headerFields.length) {
                    headerFields = Arrays.copyOf(headerFields, 2 * at);
                }
                headerFields[at] = record.headerKeyAt();
                headerFields[at + 1] = nameBytes;
                headerFields[at + 2] = record.headerValueAt();
                headerFields[at + 3] = valueBytes;
            }
        }
        return matches;
    }

    /// Returns the value of the cursor's header if it has that name.
    private static byte @Nullable [] tag(
            RecordCursor record, String name, byte @Nullable [] otherwise) {
        return record.headerKeySizeBytes() == name.length()
                        && record.headerValueSizeBytes() > 0
                        && record.buffer().getByte(record.headerKeyAt()) == name.charAt(0)
                        && record.headerKey().equals(name)
                ? ByteBufUtil.getBytes(
                        record.buffer(), record.headerValueAt(), record.headerValueSizeBytes())
                : otherwise;
    }

    /// Returns the data as it would be with its tag before it, instead of in a header.
    private static byte[] tagged(byte[] tag, ByteBuf buffer, int at, int sizeBytes) {
        byte[] data = Arrays.copyOf(tag, tag.length + sizeBytes);
        buffer.getBytes(at, data, tag.length, sizeBytes);
        return data;
    }

    private @Nullable Decoded decodeKey(RecordCursor record) {
        if (keyTag != null && record.hasKey()) {
            return decoding.key(
                    tagged(keyTag, record.buffer(), record.keyAt(), record.keySizeBytes()));
        }
        return mayDecode(record.buffer(), record.keyAt(), record.keySizeBytes())
                ? decoding.key(keyBytes(record))
                : null;
    }

    private @Nullable Decoded decodeValue(RecordCursor record) {
        if (valueTag != null && record.valueSizeBytes() >= 0) {
            return decoding.value(
                    null,
                    tagged(valueTag, record.buffer(), record.valueAt(), record.valueSizeBytes()));
        }
        if (!mayDecode(record.buffer(), record.valueAt(), record.valueSizeBytes())) {
            return null;
        }
        return decoding.value(
                record.hasKey() ? keyBytes(record) : null,
                ByteBufUtil.getBytes(record.buffer(), record.valueAt(), record.valueSizeBytes()));
    }

    private boolean mayDecode(ByteBuf buffer, int at, int sizeBytes) {
        return sizeBytes > 0 && decoding.mayDecode(buffer.getByte(at));
    }

    private static byte[] keyBytes(RecordCursor record) {
        return ByteBufUtil.getBytes(record.buffer(), record.keyAt(), record.keySizeBytes());
    }

    private RecordContent copy(
            RecordCursor record, @Nullable Decoded key, @Nullable Decoded value) {
        ByteBuf buffer = record.buffer();
        var headers = new ArrayList<RecordContent.Header>(headerCount);
        for (int at = 0; at < INTS_PER_HEADER * headerCount; at += INTS_PER_HEADER) {
            headers.add(
                    new RecordContent.Header(
                            buffer.toString(
                                    headerFields[at], headerFields[at + 1], StandardCharsets.UTF_8),
                            !ByteBufUtil.isText(
                                    buffer,
                                    headerFields[at],
                                    headerFields[at + 1],
                                    StandardCharsets.UTF_8),
                            RecordData.copyOf(
                                    buffer,
                                    headerFields[at + 2],
                                    headerFields[at + 3],
                                    null,
                                    bytesMax)));
        }
        return new RecordContent(
                RecordData.copyOf(buffer, record.keyAt(), record.keySizeBytes(), key, bytesMax),
                RecordData.copyOf(
                        buffer, record.valueAt(), record.valueSizeBytes(), value, bytesMax),
                headers,
                record.headerCount() - headerCount);
    }
}
