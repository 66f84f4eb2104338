package dev.odradek.broker.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.WireFormat;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that bytes are a message of a schema, without keeping it. Unlike Protobuf's parsers, it
/// rejects a declared field with another wire type, which they would skip as unknown.
final class ProtobufValidator {
    private static final int FIELDS_PER_STEP = 16;

    private final CodedInputStream in;
    private final Steps steps;
    private final Map<Descriptor, List<FieldDescriptor>> required = new HashMap<>();

    private boolean hasUnknownField;

    private ProtobufValidator(CodedInputStream in, Steps steps) {
        this.in = in;
        this.steps = steps;
    }

    /// @param start the index of the message indexes
    /// @throws DecodingException if they are not
    static void validate(FileDescriptor schema, byte[] data, int start, Steps steps) {
        CodedInputStream in = CodedInputStream.newInstance(data, start, data.length - start);
        try {
            new ProtobufValidator(in, steps)
                    .skipMessage(ProtoIndexes.read(schema, in, data, start, steps), 0, 0);
        } catch (IOException _) {
            throw new DecodingException("it is truncated, or not valid Protobuf");
        }
    }

    /// Whether the bytes from `start` are a valid message that has only declared fields at its top
    /// level.
    static boolean fits(Descriptor type, byte[] data, int start, Steps steps) {
        var validator =
                new ProtobufValidator(
                        CodedInputStream.newInstance(data, start, data.length - start), steps);
        try {
            validator.skipMessage(type, 0, 0);
            return !validator.hasUnknownField;
        } catch (IOException | DecodingException _) {
            return false;
        }
    }

    /// @param endTag the tag that ends a group; 0 for a message, which ends at the current limit
    private void skipMessage(Descriptor type, int endTag, int depth) throws IOException {
        if (depth > SchemaFormat.DEPTH_MAX) {
            throw BoundedJson.tooDeep();
        }
        Set<FieldDescriptor> missing =
                new LinkedHashSet<>(required.computeIfAbsent(type, this::requiredFields));
        steps.take(1L + missing.size());
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null) {
                missing.remove(field);
                skipField(field, tag, depth);
            } else if (tag == 0 || !in.skipField(tag)) {
                throw new EOFException();
            } else if (depth == 0) {
                hasUnknownField = true;
            }
        }
        if (!missing.isEmpty()) {
            throw new DecodingException(
                    "it lacks the required field " + missing.iterator().next().getFullName());
        }
    }

    private List<FieldDescriptor> requiredFields(Descriptor type) {
        steps.take(type.getFieldCount() / FIELDS_PER_STEP);
        return type.getFields().stream().filter(FieldDescriptor::isRequired).toList();
    }

    private void skipField(FieldDescriptor field, int tag, int depth) throws IOException {
        int wireType = WireFormat.getTagWireType(tag);
        int declared = field.getLiteType().getWireType();
        if (wireType != declared
                && !(field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
            throw new DecodingException(
                    "field " + field.getFullName() + " has the wrong wire type " + wireType);
        }
        int tagWithoutType = tag - wireType;
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            skipMessage(
                    field.getMessageType(),
                    tagWithoutType + WireFormat.WIRETYPE_END_GROUP,
                    depth + 1);
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            skipMessage(field.getMessageType(), 0, depth + 1);
            in.popLimit(outer);
        } else if (wireType != declared) {
            int outer = in.pushLimit(in.readRawVarint32());
            while (!in.isAtEnd()) {
                in.skipField(tagWithoutType + declared);
            }
            in.popLimit(outer);
        } else if (field.needsUtf8Check()) {
            var _ = in.readStringRequireUtf8();
        } else {
            in.skipField(tag);
        }
    }
}
