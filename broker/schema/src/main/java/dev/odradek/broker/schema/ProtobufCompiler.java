package dev.odradek.broker.schema;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Parses and links Protobuf schemas. The console loads it by name.
public final class ProtobufCompiler implements SchemaCompiler {
    /// Some clients register a serialized descriptor instead of text, and some registries return it
    /// unchanged.
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=]+");

    @Override
    public PayloadReader compile(List<Source> sources) {
        var files = new HashMap<String, FileDescriptor>();
        for (Source reference : sources.subList(0, sources.size() - 1)) {
            files.put(reference.name(), link(reference, files));
        }
        FileDescriptor main = link(sources.getLast(), files);
        var types = new HashMap<String, Descriptor>();
        ProtoImports.all().forEach(file -> addTypes(file.getMessageTypes(), types));
        files.values().forEach(file -> addTypes(file.getMessageTypes(), types));
        addTypes(main.getMessageTypes(), types);
        return (data, start, out) -> new ProtobufPayload(types, out).read(main, data, start);
    }

    /// An import that is neither a reference nor built in is no error, because most such files only
    /// declare options. The fields of its types are shown by number.
    private static FileDescriptor link(Source source, Map<String, FileDescriptor> files) {
        try {
            FileDescriptorProto file = parse(source).toBuilder().setName(source.name()).build();
            FileDescriptor[] imports =
                    file.getDependencyList().stream()
                            .map(name -> files.getOrDefault(name, ProtoImports.find(name)))
                            .filter(Objects::nonNull)
                            .toArray(FileDescriptor[]::new);
            return FileDescriptor.buildFrom(file, imports, true);
        } catch (DescriptorValidationException
                | InvalidProtocolBufferException
                | RuntimeException e) {
            // The parser reports syntax errors with several kinds of unchecked exceptions.
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
    }

    private static FileDescriptorProto parse(Source source) throws InvalidProtocolBufferException {
        return BASE64.matcher(source.text()).matches()
                ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(source.text()))
                : ProtoText.parse(source.name(), source.text());
    }

    private static void addTypes(List<Descriptor> messages, Map<String, Descriptor> types) {
        for (Descriptor message : messages) {
            types.put(message.getFullName(), message);
            addTypes(message.getNestedTypes(), types);
        }
    }
}
