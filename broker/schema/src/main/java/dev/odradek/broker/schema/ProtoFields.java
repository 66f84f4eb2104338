package dev.odradek.broker.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The values in one encoded message, grouped by field. Nested messages stay encoded. Source: the
/// Protobuf encoding guide.
final class ProtoFields {
    /// @param bits the value of a numeric wire type
    /// @param bytes the content of a length-delimited value or a group; a view, not a copy
    record Value(int wireType, long bits, ByteString bytes) {
        static final Value DEFAULT = new Value(WireFormat.WIRETYPE_VARINT, 0, ByteString.EMPTY);
    }

    private final Descriptor type;
    private final BoundedJson budget;
    private final Map<Integer, List<Value>> known = new HashMap<>();
    private final Map<Integer, List<Value>> unknown = new TreeMap<>();
    private final Map<OneofDescriptor, Integer> oneofCases = new HashMap<>();

    private ProtoFields(Descriptor type, BoundedJson budget) {
        this.type = type;
        this.budget = budget;
    }

    /// @param parts the occurrences of the message, which are merged
    /// @param budget is charged a step for each value
    static ProtoFields parse(Descriptor type, List<Value> parts, BoundedJson budget)
            throws IOException {
        var fields = new ProtoFields(type, budget);
        for (Value part : parts) {
            CodedInputStream in = part.bytes().newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                fields.add(WireFormat.getTagFieldNumber(tag), fields.read(in, tag, part.bytes()));
            }
        }
        return fields;
    }

    Descriptor type() {
        return type;
    }

    /// Returns the values of a field of the schema, in the order of the encoding.
    List<Value> all(int number) {
        return known.getOrDefault(number, List.of());
    }

    /// Returns the value of a scalar field of the schema.
    Value last(int number) {
        List<Value> values = all(number);
        return values.isEmpty() ? Value.DEFAULT : values.getLast();
    }

    /// Returns the values whose number or wire type the schema does not have, by number.
    Map<Integer, List<Value>> unknown() {
        return unknown;
    }

    private void add(int number, Value value) throws IOException {
        FieldDescriptor field = type.findFieldByNumber(number);
        if (field != null && value.wireType() == field.getLiteType().getWireType()) {
            selectInOneof(field);
            append(known, number, value);
        } else if (field != null
                && field.isPackable()
                && value.wireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            CodedInputStream packed = value.bytes().newCodedInput();
            while (!packed.isAtEnd()) {
                append(
                        known,
                        number,
                        read(packed, field.getLiteType().getWireType(), value.bytes()));
            }
        } else {
            append(unknown, number, value);
        }
    }

    private void selectInOneof(FieldDescriptor field) {
        if (field.getContainingOneof() != null) {
            Integer previous = oneofCases.put(field.getContainingOneof(), field.getNumber());
            if (previous != null && previous != field.getNumber()) {
                known.remove(previous);
            }
        }
    }

    private static void append(Map<Integer, List<Value>> values, int number, Value value) {
        values.computeIfAbsent(number, _ -> new ArrayList<>(1)).add(value);
    }

    /// @param source the bytes that `in` reads
    private Value read(CodedInputStream in, int tag, ByteString source) throws IOException {
        budget.step();
        int wireType = WireFormat.getTagWireType(tag);
        return switch (wireType) {
            case WireFormat.WIRETYPE_VARINT ->
                    new Value(wireType, in.readInt64(), ByteString.EMPTY);
            case WireFormat.WIRETYPE_FIXED64 ->
                    new Value(wireType, in.readFixed64(), ByteString.EMPTY);
            case WireFormat.WIRETYPE_FIXED32 ->
                    new Value(wireType, Integer.toUnsignedLong(in.readFixed32()), ByteString.EMPTY);
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                int length = in.readRawVarint32();
                int start = in.getTotalBytesRead();
                in.skipRawBytes(length);
                yield new Value(wireType, 0, source.substring(start, start + length));
            }
            case WireFormat.WIRETYPE_START_GROUP -> new Value(wireType, 0, group(in, tag, source));
            default -> throw new DecodingException("it has the unexpected wire type " + wireType);
        };
    }

    /// Returns the bytes between the tags that start and end a group.
    private static ByteString group(CodedInputStream in, int startTag, ByteString source)
            throws IOException {
        int start = in.getTotalBytesRead();
        in.skipField(startTag);
        int endTagBytes = CodedOutputStream.computeUInt32SizeNoTag(startTag);
        return source.substring(start, in.getTotalBytesRead() - endTagBytes);
    }
}
