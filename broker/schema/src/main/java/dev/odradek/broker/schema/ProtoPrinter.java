package dev.odradek.broker.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Message;
import dev.odradek.broker.format.DecodingException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Prints a descriptor as the text of a `.proto` file. Messages always keep their order, because
/// records name their type by its index.
final class ProtoPrinter {
    /// Indentation and qualified names can make the text far longer than its source.
    private static final int CHARS_MAX = 4 << 20;

    /// By number and name, as in Confluent's normal form, except that 0 comes first, which proto3
    /// requires.
    static final Comparator<EnumValueDescriptorProto> CONSTANT_ORDER =
            Comparator.comparing((EnumValueDescriptorProto each) -> each.getNumber() != 0)
                    .thenComparingInt(EnumValueDescriptorProto::getNumber)
                    .thenComparing(EnumValueDescriptorProto::getName);

    private final StringBuilder text = new StringBuilder();
    private final boolean isProto3;
    private final boolean sorts;
    private String indent = "";

    private ProtoPrinter(boolean isProto3, boolean sorts) {
        this.isProto3 = isProto3;
        this.sorts = sorts;
    }

    /// @param sorts whether to sort imports, options, fields, constants, extensions and
    ///   reservations, and to print every map as `map<,>`
    static String print(FileDescriptorProto file, boolean sorts) {
        var printer = new ProtoPrinter(file.getSyntax().equals("proto3"), sorts);
        printer.file(file);
        return printer.text.toString();
    }

    private void file(FileDescriptorProto file) {
        line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        Set<Integer> exported = Set.copyOf(file.getPublicDependencyList());
        Stream<String> imports =
                IntStream.range(0, file.getDependencyCount())
                        .boxed()
                        .sorted(Comparator.comparing(exported::contains))
                        .map(i ->
                                "import "
                                        + (exported.contains(i) ? "public " : "")
                                        + ProtoOptions.quoted(file.getDependency(i))
                                        + ";");
        paragraph((sorts ? imports.distinct() : imports).toList());
        paragraph(statements(file.getOptions()));
        text.append('\n');
        file.getMessageTypeList().forEach(this::message);
        file.getEnumTypeList().forEach(this::enumType);
        extensions(file.getExtensionList());
        file.getServiceList().forEach(this::service);
    }

    private void message(DescriptorProto message) {
        block("message " + message.getName(), () -> members(message));
    }

    private void members(DescriptorProto message) {
        lines(statements(message.getOptions()));
        reserved(
                message.getReservedRangeList().stream()
                        .map(each -> range(each.getStart(), each.getEnd() - 1)),
                message.getReservedNameList());
        Map<String, DescriptorProto> implied = impliedTypes(message);
        var oneofs = new TreeMap<Integer, List<FieldDescriptorProto>>();
        for (FieldDescriptorProto field :
                ordered(
                        message.getFieldList(),
                        Comparator.comparingInt(FieldDescriptorProto::getNumber))) {
            if (field.hasOneofIndex() && !field.getProto3Optional()) {
                oneofs.computeIfAbsent(field.getOneofIndex(), _ -> new ArrayList<>()).add(field);
            } else {
                field(field, implied);
            }
        }
        for (var oneof :
                ordered(
                        List.copyOf(oneofs.entrySet()),
                        Comparator.comparingInt(each -> each.getValue().getFirst().getNumber()))) {
            var declaration = message.getOneofDecl(oneof.getKey());
            block(
                    "oneof " + declaration.getName(),
                    () -> {
                        lines(statements(declaration.getOptions()));
                        oneof.getValue().forEach(field -> field(field, implied));
                    });
        }
        lines(
                message.getExtensionRangeList().stream()
                        .map(each ->
                                "extensions " + range(each.getStart(), each.getEnd() - 1) + ";")
                        .toList());
        message.getNestedTypeList().stream()
                .filter(each -> !implied.containsKey(each.getName()))
                .forEach(this::message);
        message.getEnumTypeList().forEach(this::enumType);
        extensions(message.getExtensionList());
    }

    /// Returns the nested types that the syntax of a map or a group declares, by name. The entry of
    /// a map is declared explicitly if that keeps the index of a later type, except in sorted text,
    /// which must not depend on where a map was declared.
    private Map<String, DescriptorProto> impliedTypes(DescriptorProto message) {
        Set<String> groups =
                message.getFieldList().stream()
                        .filter(each -> each.getType() == Type.TYPE_GROUP)
                        .map(ProtoPrinter::simpleType)
                        .collect(Collectors.toSet());
        Set<String> entries =
                message.getFieldList().stream()
                        .filter(each ->
                                simpleType(each).equals(ProtoText.entryName(each.getName())))
                        .map(ProtoPrinter::simpleType)
                        .collect(Collectors.toSet());
        var implied = new HashMap<String, DescriptorProto>();
        boolean isAtEnd = true;
        for (DescriptorProto nested : message.getNestedTypeList().reversed()) {
            boolean isGroup = groups.contains(nested.getName());
            boolean isEntry =
                    nested.getOptions().getMapEntry()
                            && nested.getFieldCount() == 2
                            && entries.contains(nested.getName());
            isAtEnd &= isGroup || isEntry;
            if (isGroup || isAtEnd || (sorts && isEntry)) {
                implied.put(nested.getName(), nested);
            }
        }
        return implied;
    }

    private static String simpleType(FieldDescriptorProto field) {
        return field.getTypeName().substring(field.getTypeName().lastIndexOf('.') + 1);
    }

    private void field(FieldDescriptorProto field, Map<String, DescriptorProto> implied) {
        DescriptorProto type = implied.get(simpleType(field));
        if (type != null && field.getType() == Type.TYPE_GROUP) {
            block(
                    label(field) + "group " + type.getName() + " = " + field.getNumber(),
                    () -> members(type));
            return;
        }
        var options = new ArrayList<>(ProtoOptions.print(field.getOptions(), sorts));
        if (field.hasDefaultValue()) {
            options.add(
                    "default = "
                            + switch (field.getType()) {
                                case TYPE_STRING -> ProtoOptions.quoted(field.getDefaultValue());
                                case TYPE_BYTES -> "\"" + field.getDefaultValue() + "\"";
                                default -> field.getDefaultValue();
                            });
        }
        if (field.hasJsonName()
                && !field.getJsonName().equals(ProtoText.camelCase(field.getName()))) {
            options.add("json_name = " + ProtoOptions.quoted(field.getJsonName()));
        }
        boolean isMap = type != null && type.getName().equals(ProtoText.entryName(field.getName()));
        String declared =
                type != null && isMap
                        ? "map<" + type(type.getField(0)) + ", " + type(type.getField(1)) + ">"
                        : label(field) + type(field);
        line(
                declared
                        + " "
                        + field.getName()
                        + " = "
                        + field.getNumber()
                        + bracketed(options)
                        + ";");
    }

    private String label(FieldDescriptorProto field) {
        if (field.getLabel() != Label.LABEL_OPTIONAL) {
            return field.getLabel() == Label.LABEL_REPEATED ? "repeated " : "required ";
        }
        return field.getProto3Optional() || (!isProto3 && !field.hasOneofIndex())
                ? "optional "
                : "";
    }

    private static String type(FieldDescriptorProto field) {
        return field.getTypeName().isEmpty()
                ? ProtoText.nameOf(field.getType())
                : field.getTypeName();
    }

    private void enumType(EnumDescriptorProto type) {
        block(
                "enum " + type.getName(),
                () -> {
                    lines(statements(type.getOptions()));
                    reserved(
                            type.getReservedRangeList().stream()
                                    .map(each -> range(each.getStart(), lastOf(each))),
                            type.getReservedNameList());
                    ordered(type.getValueList(), CONSTANT_ORDER)
                            .forEach(each ->
                                    line(
                                            each.getName()
                                                    + " = "
                                                    + each.getNumber()
                                                    + bracketed(
                                                            ProtoOptions.print(
                                                                    each.getOptions(), sorts))
                                                    + ";"));
                });
    }

    /// The parser reads `max` as the highest field number, even in an enum.
    private int lastOf(EnumDescriptorProto.EnumReservedRange range) {
        return sorts && range.getEnd() == ProtoText.NUMBER_MAX && range.getStart() != range.getEnd()
                ? Integer.MAX_VALUE
                : range.getEnd();
    }

    private void extensions(List<FieldDescriptorProto> fields) {
        ordered(
                        fields,
                        Comparator.comparing(FieldDescriptorProto::getExtendee)
                                .thenComparingInt(FieldDescriptorProto::getNumber))
                .forEach(
                        each -> block("extend " + each.getExtendee(), () -> field(each, Map.of())));
    }

    private void service(ServiceDescriptorProto service) {
        block(
                "service " + service.getName(),
                () -> {
                    lines(statements(service.getOptions()));
                    for (var method : service.getMethodList()) {
                        String signature =
                                "rpc %s (%s%s) returns (%s%s)"
                                        .formatted(
                                                method.getName(),
                                                method.getClientStreaming() ? "stream " : "",
                                                method.getInputType(),
                                                method.getServerStreaming() ? "stream " : "",
                                                method.getOutputType());
                        List<String> options = statements(method.getOptions());
                        if (options.isEmpty()) {
                            line(signature + ";");
                        } else {
                            block(signature, () -> lines(options));
                        }
                    }
                });
    }

    private void reserved(Stream<String> ranges, List<String> names) {
        lines(
                Stream.concat(ranges, names.stream().map(ProtoOptions::quoted))
                        .map(each -> "reserved " + each + ";")
                        .toList());
    }

    private static String range(int first, int last) {
        return first == last ? Integer.toString(first) : first + " to " + last;
    }

    private List<String> statements(Message options) {
        return ProtoOptions.print(options, sorts).stream()
                .map(each -> "option " + each + ";")
                .toList();
    }

    private String bracketed(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", sorted(options)) + "]";
    }

    /// The values of a repeated option keep their order.
    private List<String> sorted(List<String> lines) {
        return ordered(lines, Comparator.comparing(each -> each.split(" = ", 2)[0]));
    }

    private <T> List<T> ordered(List<T> items, Comparator<T> order) {
        return sorts ? items.stream().sorted(order).toList() : items;
    }

    private void block(String head, Runnable body) {
        line(head + " {");
        String outer = indent;
        indent += "  ";
        body.run();
        indent = outer;
        line("}");
    }

    private void paragraph(List<String> lines) {
        if (!lines.isEmpty()) {
            text.append('\n');
            lines(lines);
        }
    }

    private void lines(List<String> lines) {
        sorted(lines).forEach(this::line);
    }

    private void line(String line) {
        text.append(indent).append(line).append('\n');
        if (text.length() > CHARS_MAX) {
            throw new DecodingException("its printed form exceeds " + CHARS_MAX + " characters");
        }
    }
}
