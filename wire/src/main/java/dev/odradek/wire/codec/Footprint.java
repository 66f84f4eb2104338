package dev.odradek.wire.codec;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Estimates the memory that a response takes as objects, and once it is encoded, at a fraction of
/// the cost of encoding it. An object that occurs twice counts twice. The content of records is
/// excluded, because the response does not own it. A string counts only with its length, because
/// nearly all of them belong to the request or to the node's state.
public final class Footprint {
    private static final int REFERENCE_BYTES = 4;
    private static final int BOXED_BYTES = 16;
    private static final int ARRAY_BYTES = 16;
    private static final int OBJECT_BYTES = 24;

    /// The longest encoding of a length.
    private static final int LENGTH_BYTES = 4;

    private final Consumer<RecordBytes> onRecords;
    private long objectBytes;
    private long textBytes;
    private long encodedBytes;

    private Footprint(Consumer<RecordBytes> onRecords) {
        this.onRecords = onRecords;
    }

    public static Footprint of(Message response) {
        var footprint = new Footprint(_ -> {});
        response.addTo(footprint);
        return footprint;
    }

    /// Visits the records of a response that are not empty.
    public static void forEachRecords(Message response, Consumer<RecordBytes> action) {
        response.addTo(new Footprint(action));
    }

    public long objectBytes() {
        return objectBytes + textBytes;
    }

    /// Returns [#objectBytes] without the strings, for a caller that also counts [#encodedBytes].
    public long structureBytes() {
        return objectBytes;
    }

    /// Returns an upper bound for every version, provided that the strings are ASCII.
    public long encodedBytes() {
        return encodedBytes;
    }

    /// Adds a struct, without the strings, lists and structs that it references.
    public void addStruct(int ownObjectBytes, int ownEncodedBytes, List<RawTaggedField> tags) {
        objectBytes += ownObjectBytes;
        encodedBytes += ownEncodedBytes;
        for (int i = 0; i < tags.size(); i++) {
            encodedBytes += LENGTH_BYTES;
            add(tags.get(i).data());
        }
    }

    public void add(@Nullable String value) {
        encodedBytes += LENGTH_BYTES;
        if (value != null) {
            textBytes += value.length();
            encodedBytes += value.length();
        }
    }

    public void add(byte @Nullable [] value) {
        encodedBytes += LENGTH_BYTES;
        if (value != null) {
            objectBytes += ARRAY_BYTES + value.length;
            encodedBytes += value.length;
        }
    }

    public void add(@Nullable RecordBytes records) {
        encodedBytes += LENGTH_BYTES;
        if (records != null && records.sizeBytes() > 0) {
            objectBytes += 4 * OBJECT_BYTES;
            onRecords.accept(records);
        }
    }

    /// Adds a list without its elements.
    public void addList(@Nullable List<?> list) {
        encodedBytes += LENGTH_BYTES;
        if (list != null) {
            objectBytes += OBJECT_BYTES + (long) REFERENCE_BYTES * list.size();
        }
    }

    /// Adds a list whose elements each take `elementBytes` on the wire.
    public void addValues(@Nullable List<?> list, int elementBytes) {
        addList(list);
        if (list != null) {
            objectBytes += (long) BOXED_BYTES * list.size();
            encodedBytes += (long) elementBytes * list.size();
        }
    }

    public void addStrings(@Nullable List<String> list) {
        addList(list);
        if (list != null) {
            for (String value : list) {
                add(value);
            }
        }
    }
}
