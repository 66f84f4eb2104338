package dev.odradek.broker.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/// Converts the text of a `.proto` file to a descriptor. Type names and custom options are resolved
/// later, when the descriptor is linked.
final class ProtoText {
    static final int NUMBER_MAX = (1 << 29) - 1;

    private static final Pattern MAP = Pattern.compile("map<([^,]+), *(.+)>");
    private static final Map<String, FieldDescriptorProto.Type> SCALARS =
            Stream.of(FieldDescriptorProto.Type.values())
                    .filter(type -> !type.name().matches("TYPE_(GROUP|MESSAGE|ENUM)"))
                    .collect(Collectors.toUnmodifiableMap(ProtoText::nameOf, type -> type));

    private final boolean isProto3;

    private ProtoText(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    static FileDescriptorProto parse(String name, String text) {
        ProtoFileElement parsed =
                ProtoParser.Companion.parse(Location.get(name), ProtoTokens.forParser(text));
        return new ProtoText(parsed.getSyntax() == Syntax.PROTO_3).file(parsed);
    }

    /// Whether valid text has nothing but whitespace and comments.
    static boolean isEmpty(String text) {
        return ProtoTokens.forParser(text).isBlank();
    }

    static String nameOf(FieldDescriptorProto.Type type) {
        return type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    /// Returns `fooBar` for `foo_bar`.
    static String camelCase(String name) {
        var result = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char each = name.charAt(i);
            if (each != '_') {
                result.append(
                        i > 0 && name.charAt(i - 1) == '_' ? Character.toUpperCase(each) : each);
            }
        }
        return result.toString();
    }

    /// Returns the name of the message that stands for the entries of a map.
    static String entryName(String field) {
        return camelCase("_" + field) + "Entry";
    }

    private FileDescriptorProto file(ProtoFileElement parsed) {
        var file = FileDescriptorProto.newBuilder().setSyntax(isProto3 ? "proto3" : "proto2");
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        file.addAllDependency(parsed.getImports()).addAllDependency(parsed.getWeakImports());
        for (String imported : parsed.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(imported);
        }
        ProtoOptions.read(parsed.getOptions(), file::getOptionsBuilder);
        types(parsed.getTypes(), file::addMessageType, file::addEnumType);
        // Wire also lists those that are nested in messages.
        Set<ExtendElement> nested =
                parsed.getTypes().stream()
                        .flatMap(ProtoText::nestedExtends)
                        .collect(Collectors.toSet());
        parsed.getExtendDeclarations().stream()
                .filter(each -> !nested.contains(each))
                .forEach(each -> file.addAllExtension(extensions(each)));
        parsed.getServices().forEach(each -> file.addService(service(each)));
        return file.build();
    }

    private static Stream<ExtendElement> nestedExtends(TypeElement type) {
        return type instanceof MessageElement message
                ? Stream.concat(
                        message.getExtendDeclarations().stream(),
                        message.getNestedTypes().stream().flatMap(ProtoText::nestedExtends))
                : Stream.of();
    }

    private void types(
            List<TypeElement> types,
            Consumer<DescriptorProto> onMessage,
            Consumer<EnumDescriptorProto> onEnum) {
        for (TypeElement type : types) {
            if (type instanceof MessageElement message) {
                onMessage.accept(message(message));
            } else if (type instanceof EnumElement constants) {
                onEnum.accept(enumType(constants));
            }
        }
    }

    /// The declared types come before those of maps and groups, so that their indexes do not depend
    /// on the fields. See [ProtoIndexes].
    private DescriptorProto message(MessageElement parsed) {
        var message = DescriptorProto.newBuilder().setName(parsed.getName());
        types(parsed.getNestedTypes(), message::addNestedType, message::addEnumType);
        ProtoOptions.read(parsed.getOptions(), message::getOptionsBuilder);
        parsed.getFields().forEach(field -> addField(message, field));
        parsed.getGroups().forEach(group -> addGroup(message, group));
        for (OneOfElement oneof : parsed.getOneOfs()) {
            int index = message.getOneofDeclCount();
            ProtoOptions.read(
                    oneof.getOptions(),
                    message.addOneofDeclBuilder().setName(oneof.getName())::getOptionsBuilder);
            oneof.getFields().forEach(field -> addField(message, field).setOneofIndex(index));
            oneof.getGroups().forEach(group -> addGroup(message, group).setOneofIndex(index));
        }
        for (var field : message.getFieldBuilderList()) {
            // Protobuf represents presence in proto3 as a oneof with one member.
            if (field.getProto3Optional()) {
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName("_" + field.getName());
            }
        }
        parsed.getReserveds()
                .forEach(each ->
                        ranges(
                                each.getValues(),
                                message::addReservedName,
                                (first, last) ->
                                        message.addReservedRangeBuilder()
                                                .setStart(first)
                                                .setEnd(last + 1)));
        parsed.getExtensions()
                .forEach(each ->
                        ranges(
                                each.getValues(),
                                _ -> {},
                                (first, last) ->
                                        message.addExtensionRangeBuilder()
                                                .setStart(first)
                                                .setEnd(extensionEnd(message, last))));
        parsed.getExtendDeclarations().forEach(each -> message.addAllExtension(extensions(each)));
        return message.build();
    }

    /// In a message set, `max` exceeds the highest field number.
    private static int extensionEnd(DescriptorProto.Builder message, int last) {
        return last == NUMBER_MAX && message.getOptions().getMessageSetWireFormat()
                ? Integer.MAX_VALUE
                : last + 1;
    }

    private static void ranges(
            List<?> values, Consumer<String> onName, BiConsumer<Integer, Integer> onRange) {
        for (Object value : values) {
            switch (value) {
                case Integer number -> onRange.accept(number, number);
                case IntRange range -> onRange.accept(range.getFirst(), range.getLast());
                default -> onName.accept(value.toString());
            }
        }
    }

    private List<FieldDescriptorProto> extensions(ExtendElement parsed) {
        var holder = DescriptorProto.newBuilder();
        parsed.getFields().forEach(field -> addField(holder, field).setExtendee(parsed.getName()));
        return holder.getFieldList();
    }

    private FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, FieldElement parsed) {
        Matcher map = MAP.matcher(parsed.getType());
        FieldDescriptorProto.Builder field;
        if (map.matches()) {
            var entry = message.addNestedTypeBuilder().setName(entryName(parsed.getName()));
            entry.getOptionsBuilder().setMapEntry(true);
            addField(entry, "key", 1, map.group(1), null);
            addField(entry, "value", 2, map.group(2), null);
            field =
                    addField(
                            message,
                            parsed.getName(),
                            parsed.getTag(),
                            entry.getName(),
                            Field.Label.REPEATED);
        } else {
            field =
                    addField(
                            message,
                            parsed.getName(),
                            parsed.getTag(),
                            parsed.getType(),
                            parsed.getLabel());
        }
        if (isProto3 && parsed.getLabel() == Field.Label.OPTIONAL) {
            field.setProto3Optional(true);
        }
        if (parsed.getJsonName() != null) {
            field.setJsonName(parsed.getJsonName());
        }
        if (parsed.getDefaultValue() instanceof String value) {
            field.setDefaultValue(
                    parsed.getType().equals("bytes")
                            ? TextFormat.escapeBytes(value.getBytes(ISO_8859_1))
                            : value);
        }
        ProtoOptions.read(parsed.getOptions(), field::getOptionsBuilder);
        return field;
    }

    private FieldDescriptorProto.Builder addGroup(
            DescriptorProto.Builder message, GroupElement parsed) {
        var type = message.addNestedTypeBuilder().setName(parsed.getName());
        parsed.getFields().forEach(field -> addField(type, field));
        String name = parsed.getName().toLowerCase(Locale.ROOT);
        return addField(message, name, parsed.getTag(), parsed.getName(), parsed.getLabel())
                .setType(FieldDescriptorProto.Type.TYPE_GROUP);
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message,
            String name,
            int number,
            String type,
            Field.@Nullable Label label) {
        var field =
                message.addFieldBuilder()
                        .setName(name)
                        .setNumber(number)
                        .setLabel(
                                switch (label) {
                                    case REPEATED -> Label.LABEL_REPEATED;
                                    case REQUIRED -> Label.LABEL_REQUIRED;
                                    case null, default -> Label.LABEL_OPTIONAL;
                                });
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private static EnumDescriptorProto enumType(EnumElement parsed) {
        var type = EnumDescriptorProto.newBuilder().setName(parsed.getName());
        ProtoOptions.read(parsed.getOptions(), type::getOptionsBuilder);
        for (var constant : parsed.getConstants()) {
            ProtoOptions.read(
                    constant.getOptions(),
                    type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag())
                            ::getOptionsBuilder);
        }
        parsed.getReserveds()
                .forEach(each ->
                        ranges(
                                each.getValues(),
                                type::addReservedName,
                                (first, last) ->
                                        type.addReservedRangeBuilder()
                                                .setStart(first)
                                                .setEnd(last)));
        return type.build();
    }

    private static ServiceDescriptorProto service(ServiceElement parsed) {
        var service = ServiceDescriptorProto.newBuilder().setName(parsed.getName());
        ProtoOptions.read(parsed.getOptions(), service::getOptionsBuilder);
        for (var rpc : parsed.getRpcs()) {
            var method =
                    service.addMethodBuilder()
                            .setName(rpc.getName())
                            .setInputType(rpc.getRequestType())
                            .setOutputType(rpc.getResponseType())
                            .setClientStreaming(rpc.getRequestStreaming())
                            .setServerStreaming(rpc.getResponseStreaming());
            ProtoOptions.read(rpc.getOptions(), method::getOptionsBuilder);
        }
        return service.build();
    }
}
