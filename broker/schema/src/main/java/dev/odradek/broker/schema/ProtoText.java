package dev.odradek.broker.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts the text of a `.proto` file to a descriptor. Services, extensions, defaults and options
/// are left out, because records can be read without them. Type names are resolved later, when the
/// descriptor is linked.
final class ProtoText {
    private static final Pattern MAP = Pattern.compile("map<([^,]+), *(.+)>");

    private static final Map<String, FieldDescriptorProto.Type> SCALARS =
            Stream.of(FieldDescriptorProto.Type.values())
                    .filter(type -> !type.name().matches("TYPE_(GROUP|MESSAGE|ENUM)"))
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    type ->
                                            type.name()
                                                    .substring("TYPE_".length())
                                                    .toLowerCase(Locale.ROOT),
                                    type -> type));

    private final boolean isProto3;

    private ProtoText(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    static FileDescriptorProto parse(String name, String text) {
        ProtoFileElement parsed = ProtoParser.Companion.parse(Location.get(name), text);
        return new ProtoText(parsed.getSyntax() == Syntax.PROTO_3).file(parsed);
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
        for (TypeElement type : parsed.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message));
            } else if (type instanceof EnumElement constants) {
                file.addEnumType(enumType(constants));
            }
        }
        return file.build();
    }

    /// The declared types come before those of maps and groups, because the message indexes of a
    /// record count only the former.
    private DescriptorProto message(MessageElement parsed) {
        var message = DescriptorProto.newBuilder().setName(parsed.getName());
        for (TypeElement type : parsed.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                message.addNestedType(message(nested));
            } else if (type instanceof EnumElement constants) {
                message.addEnumType(enumType(constants));
            }
        }
        // Registries that print a descriptor declare the entries of maps explicitly.
        if (parsed.getOptions().stream()
                .anyMatch(option ->
                        option.getName().equals("map_entry")
                                && option.getValue().toString().equals("true"))) {
            message.getOptionsBuilder().setMapEntry(true);
        }
        parsed.getFields().forEach(field -> addField(message, field));
        parsed.getGroups().forEach(group -> addGroup(message, group));
        for (OneOfElement oneof : parsed.getOneOfs()) {
            int index = message.getOneofDeclCount();
            message.addOneofDeclBuilder().setName(oneof.getName());
            oneof.getFields().forEach(field -> addField(message, field).setOneofIndex(index));
            oneof.getGroups().forEach(group -> addGroup(message, group).setOneofIndex(index));
        }
        return message.build();
    }

    private FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, FieldElement parsed) {
        Matcher map = MAP.matcher(parsed.getType());
        if (map.matches()) {
            var entry = message.addNestedTypeBuilder().setName("_MapEntry" + parsed.getTag());
            entry.getOptionsBuilder().setMapEntry(true);
            addField(entry, "key", 1, map.group(1), false);
            addField(entry, "value", 2, map.group(2), false);
            return addField(message, parsed.getName(), parsed.getTag(), entry.getName(), true);
        }
        boolean isRepeated = parsed.getLabel() == Field.Label.REPEATED;
        return addField(message, parsed.getName(), parsed.getTag(), parsed.getType(), isRepeated)
                .setProto3Optional(isProto3 && parsed.getLabel() == Field.Label.OPTIONAL);
    }

    private FieldDescriptorProto.Builder addGroup(
            DescriptorProto.Builder message, GroupElement parsed) {
        var type = message.addNestedTypeBuilder().setName(parsed.getName());
        parsed.getFields().forEach(field -> addField(type, field));
        String name = parsed.getName().toLowerCase(Locale.ROOT);
        boolean isRepeated = parsed.getLabel() == Field.Label.REPEATED;
        return addField(message, name, parsed.getTag(), parsed.getName(), isRepeated)
                .setType(FieldDescriptorProto.Type.TYPE_GROUP);
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message,
            String name,
            int number,
            String type,
            boolean isRepeated) {
        var field =
                message.addFieldBuilder()
                        .setName(name)
                        .setNumber(number)
                        .setLabel(
                                isRepeated
                                        ? FieldDescriptorProto.Label.LABEL_REPEATED
                                        : FieldDescriptorProto.Label.LABEL_OPTIONAL);
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private static EnumDescriptorProto enumType(EnumElement parsed) {
        var type = EnumDescriptorProto.newBuilder().setName(parsed.getName());
        for (var constant : parsed.getConstants()) {
            type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
        }
        return type.build();
    }
}
