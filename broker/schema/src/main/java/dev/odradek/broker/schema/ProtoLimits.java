package dev.odradek.broker.schema;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.util.List;

/// Rejects a file that would be too expensive to link. Linking builds the full name of every
/// member, and looks for each type in every enclosing scope of every visible file.
final class ProtoLimits {
    private static final int CHARS_PER_STEP = 512;

    /// Looking for a name in one file takes as long as building this many of its characters.
    private static final int CHARS_PER_FILE = 4;

    private final int files;
    private final long packageScopes;
    private final Steps steps;

    private ProtoLimits(FileDescriptorProto file, int files, Steps steps) {
        this.files = files;
        this.packageScopes = 1 + file.getPackage().chars().filter(each -> each == '.').count();
        this.steps = steps;
    }

    /// @param files the number of references that it may import
    /// @throws DecodingException if it exceeds a limit
    static void check(FileDescriptorProto file, int files, Steps steps) {
        new ProtoLimits(file, files, steps).check(file, file.getPackage().length(), 0);
    }

    private void check(Message part, int nameChars, int depth) {
        if (nameChars > 2 * SchemaFormat.NAME_CHARS_MAX || depth > SchemaFormat.DEPTH_MAX + 1) {
            throw new DecodingException("it is nested too deeply, or has a name that is too long");
        }
        if (part instanceof FieldDescriptorProto field) {
            checkLookup(field.getTypeName(), nameChars, depth);
            checkLookup(field.getExtendee(), nameChars, depth);
            if (field.getType() != Type.TYPE_STRING && field.getType() != Type.TYPE_BYTES) {
                ProtoTokens.checkLength(field.getDefaultValue().length());
            }
        } else if (part instanceof MethodDescriptorProto method) {
            checkLookup(method.getInputType(), nameChars, depth);
            checkLookup(method.getOutputType(), nameChars, depth);
        }
        part.getAllFields()
                .forEach((field, value) -> {
                    FieldDescriptor name =
                            field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                                    ? field.getMessageType().findFieldByName("name")
                                    : null;
                    if (name != null && value instanceof List<?> members) {
                        for (Object each : members) {
                            var member = (Message) each;
                            int chars = member.getField(name).toString().length();
                            check(member, nameChars + 1 + chars, depth + 1);
                        }
                    }
                });
    }

    private void checkLookup(String type, int nameChars, int depth) {
        ProtoTokens.checkLength(type.length());
        if (!type.isEmpty() && !type.startsWith(".")) {
            long chars = nameChars + type.length() + (long) CHARS_PER_FILE * files;
            steps.take((packageScopes + depth) * chars / CHARS_PER_STEP);
        }
    }
}
