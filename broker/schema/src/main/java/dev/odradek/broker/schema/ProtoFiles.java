package dev.odradek.broker.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.Steps;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A Protobuf schema that is linked with its references.
///
/// @param references by import path
record ProtoFiles(FileDescriptor main, Map<String, FileDescriptor> references) {
    /// Some clients register a serialized descriptor instead of text, and some registries return it
    /// unchanged.
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=]+");

    /// Links each file with the last file before it that has the imported name.
    ///
    /// @param allowsUnknownTypes whether a type may be missing, as after an import that is neither
    ///   a reference nor built in
    /// @throws DecodingException if a file is invalid
    static ProtoFiles link(List<Source> sources, boolean allowsUnknownTypes) {
        var files = new HashMap<String, FileDescriptor>();
        var steps = new Steps();
        for (Source reference : sources.subList(0, sources.size() - 1)) {
            // Options must extend the library's own descriptors.
            if (!reference.name().equals(ProtoImports.DESCRIPTORS)) {
                files.put(reference.name(), link(reference, files, allowsUnknownTypes, steps));
            }
        }
        return new ProtoFiles(link(sources.getLast(), files, allowsUnknownTypes, steps), files);
    }

    static boolean isSerialized(Source source) {
        return BASE64.matcher(source.text()).matches();
    }

    private static FileDescriptor link(
            Source source,
            Map<String, FileDescriptor> files,
            boolean allowsUnknownTypes,
            Steps steps) {
        try {
            FileDescriptorProto parsed =
                    isSerialized(source)
                            ? FileDescriptorProto.parseFrom(
                                    Base64.getDecoder().decode(source.text()))
                            : ProtoText.parse(source.name(), source.text());
            ProtoLimits.check(parsed, files.size(), steps);
            if (allowsUnknownTypes) {
                parsed = onlyTypes(parsed);
            }
            FileDescriptor[] imports =
                    parsed.getDependencyList().stream()
                            .map(name -> files.getOrDefault(name, ProtoImports.find(name)))
                            .filter(Objects::nonNull)
                            .toArray(FileDescriptor[]::new);
            return FileDescriptor.buildFrom(
                    parsed.toBuilder().setName(source.name()).build(), imports, allowsUnknownTypes);
        } catch (DescriptorValidationException
                | InvalidProtocolBufferException
                | RuntimeException e) {
            // The parser reports syntax errors with several kinds of unchecked exceptions.
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
    }

    /// Removes what records can be read without. It may not link if a type is unknown.
    private static FileDescriptorProto onlyTypes(FileDescriptorProto file) {
        FileDescriptorProto.Builder types = file.toBuilder().clearService().clearExtension();
        // In an edition, options select the encoding.
        if (!file.hasEdition()) {
            types.getMessageTypeBuilderList().forEach(ProtoFiles::keepOnlyTypes);
        }
        return types.build();
    }

    private static void keepOnlyTypes(DescriptorProto.Builder message) {
        message.clearExtension()
                .getFieldBuilderList()
                .forEach(field -> field.clearDefaultValue().clearOptions());
        message.getNestedTypeBuilderList().forEach(ProtoFiles::keepOnlyTypes);
    }

    /// Returns the messages that an `Any` may contain, by full name.
    Map<String, Descriptor> types() {
        var types = new HashMap<String, Descriptor>();
        Stream.of(ProtoImports.all(), references.values(), List.of(main))
                .flatMap(Collection::stream)
                .flatMap(ProtoFiles::messages)
                .forEach(message -> types.put(message.getFullName(), message));
        return types;
    }

    /// Returns a file's messages, including nested ones.
    static Stream<Descriptor> messages(FileDescriptor file) {
        return file.getMessageTypes().stream().flatMap(ProtoFiles::withNested);
    }

    /// Returns a file's enums, including nested ones.
    static Stream<EnumDescriptor> enums(FileDescriptor file) {
        return Stream.concat(
                file.getEnumTypes().stream(),
                messages(file).flatMap(each -> each.getEnumTypes().stream()));
    }

    private static Stream<Descriptor> withNested(Descriptor message) {
        return Stream.concat(
                Stream.of(message),
                message.getNestedTypes().stream().flatMap(ProtoFiles::withNested));
    }
}
