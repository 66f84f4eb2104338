package dev.odradek.broker.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.PayloadBudget;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.schema.ProtoFields.Value;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts one Protobuf message to JSON. It differs from Protobuf's JSON mapping where that would
/// hide something: fields keep the names of the schema, defaults are written, 64-bit integers are
/// numbers, and unknown fields appear under their numbers.
final class ProtobufPayload {
    private static final int MAP_KEY = 1;
    private static final int MAP_VALUE = 2;

    private final Map<String, Descriptor> types;
    private final BoundedJson out;

    /// Wrappers nest without nesting the JSON, so messages have their own limit.
    private int depth;

    static PayloadReader reader(ProtoFiles files) {
        Map<String, Descriptor> types = files.types();
        return (data, start, out) ->
                new ProtobufPayload(types, out).read(files.main(), data, start);
    }

    private ProtobufPayload(Map<String, Descriptor> types, BoundedJson out) {
        this.types = types;
        this.out = out;
    }

    private void read(FileDescriptor schema, byte[] data, int start) {
        ByteString payload = UnsafeByteOperations.unsafeWrap(data, start, data.length - start);
        try {
            CodedInputStream in = payload.newCodedInput();
            Descriptor type =
                    ProtoIndexes.read(schema, in, data, start, PayloadBudget.forOne(data.length));
            ByteString message = payload.substring(in.getTotalBytesRead());
            message(type, List.of(new Value(WireFormat.WIRETYPE_LENGTH_DELIMITED, 0, message)));
        } catch (IOException _) {
            // Protobuf's own messages are long and address programmers.
            throw new DecodingException("it is truncated, or not valid Protobuf");
        }
    }

    private void message(Descriptor type, List<Value> parts) throws IOException {
        if (++depth > BoundedJson.DEPTH_MAX) {
            throw BoundedJson.tooDeep();
        }
        ProtoFields fields = ProtoFields.parse(type, parts, out);
        switch (type.getFullName()) {
            case "google.protobuf.Any" -> any(fields);
            case String name when WellKnownTypes.isWrapper(name) -> unwrap(fields);
            default -> {
                if (!WellKnownTypes.write(fields, out)) {
                    object(fields);
                }
            }
        }
        depth--;
    }

    private void object(ProtoFields fields) throws IOException {
        out.beginObject();
        for (FieldDescriptor field : fields.type().getFields()) {
            out.step();
            List<Value> values = fields.all(field.getNumber());
            if (!values.isEmpty() || !field.hasPresence()) {
                out.name(field.getName());
                field(field, values);
            }
        }
        fields.unknown().forEach(this::unknownField);
        out.endObject();
    }

    /// Writes the only field of a message in place of the message.
    private void unwrap(ProtoFields fields) throws IOException {
        for (FieldDescriptor field : fields.type().getFields()) {
            out.step();
            List<Value> values = fields.all(field.getNumber());
            if (!values.isEmpty() || field.getContainingOneof() == null) {
                field(field, values);
                return;
            }
        }
        out.nullValue();
    }

    private void any(ProtoFields fields) throws IOException {
        String url = fields.last(1).bytes().toStringUtf8();
        Descriptor type = types.get(url.substring(url.lastIndexOf('/') + 1));
        out.beginObject();
        out.name("@type");
        out.string(url);
        out.name("value");
        if (type == null) {
            out.bytes(fields.last(2).bytes().toByteArray());
        } else {
            message(type, List.of(fields.last(2)));
        }
        out.endObject();
    }

    private void field(FieldDescriptor field, List<Value> values) throws IOException {
        if (field.isMapField()) {
            map(field.getMessageType(), values);
        } else if (field.isRepeated()) {
            out.beginArray();
            for (Value value : values) {
                single(field, List.of(value));
            }
            out.endArray();
        } else {
            single(field, values);
        }
    }

    /// The last entry of each key applies.
    private void map(Descriptor entryType, List<Value> encoded) throws IOException {
        FieldDescriptor keyField = entryType.findFieldByNumber(MAP_KEY);
        FieldDescriptor valueField = entryType.findFieldByNumber(MAP_VALUE);
        if (keyField == null || valueField == null) {
            throw new DecodingException("the schema has a map without key or value");
        }
        var entries = new LinkedHashMap<String, List<Value>>();
        for (Value each : encoded) {
            ProtoFields entry = ProtoFields.parse(entryType, List.of(each), out);
            entries.put(text(keyField, entry.last(MAP_KEY)), entry.all(MAP_VALUE));
        }
        out.beginObject();
        for (Map.Entry<String, List<Value>> entry : entries.entrySet()) {
            out.name(entry.getKey());
            single(valueField, entry.getValue());
        }
        out.endObject();
    }

    /// If a field occurs several times, messages are merged, and the last of other values applies.
    private void single(FieldDescriptor field, List<Value> values) throws IOException {
        Value last = values.isEmpty() ? Value.DEFAULT : values.getLast();
        switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType(), values);
            case ENUM -> enumValue(field, (int) last.bits());
            case STRING -> out.string(text(field, last));
            case BYTE_STRING -> out.bytes(last.bytes().toByteArray());
            case FLOAT -> out.number(Float.intBitsToFloat((int) last.bits()));
            case DOUBLE -> out.number(Double.longBitsToDouble(last.bits()));
            case INT, LONG, BOOLEAN -> out.literal(text(field, last));
        }
    }

    /// Formats a value of the types that the key of a map can have.
    private static String text(FieldDescriptor field, Value value) {
        long bits = value.bits();
        return switch (field.getType()) {
            case BOOL -> Boolean.toString(bits != 0);
            case INT32, SFIXED32 -> Integer.toString((int) bits);
            case UINT32, FIXED32 -> Integer.toUnsignedString((int) bits);
            case SINT32 -> Integer.toString(CodedInputStream.decodeZigZag32((int) bits));
            case INT64, SFIXED64 -> Long.toString(bits);
            case UINT64, FIXED64 -> Long.toUnsignedString(bits);
            case SINT64 -> Long.toString(CodedInputStream.decodeZigZag64(bits));
            default -> value.bytes().toStringUtf8();
        };
    }

    private void enumValue(FieldDescriptor field, int number) {
        EnumValueDescriptor constant = field.getEnumType().findValueByNumber(number);
        if (constant == null) {
            out.number(number);
        } else if (constant.getType().getFullName().equals("google.protobuf.NullValue")) {
            out.nullValue();
        } else {
            out.string(constant.getName());
        }
    }

    private void unknownField(int number, List<Value> values) {
        out.name(Integer.toString(number));
        out.beginArray();
        for (Value value : values) {
            switch (value.wireType()) {
                case WireFormat.WIRETYPE_LENGTH_DELIMITED, WireFormat.WIRETYPE_START_GROUP ->
                        out.bytes(value.bytes().toByteArray());
                default -> out.number(value.bits());
            }
        }
        out.endArray();
    }
}
