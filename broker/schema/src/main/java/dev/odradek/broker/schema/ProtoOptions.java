package dev.odradek.broker.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts the options of a `.proto` file between text and descriptors. A custom option stays
/// *uninterpreted*, with its name and value as written, until its file is linked.
final class ProtoOptions {
    private static final String UNINTERPRETED = "uninterpreted_option";
    private static final int SCOPE_CHARS_PER_STEP = 64;
    private static final int MERGED_CHARS_PER_STEP = 256;
    private static final int FIELDS_PER_STEP = 32;
    private static final Pattern NAME_PART = Pattern.compile("\\([^)]*\\)|[^.]+");

    /// Matches a string, or the name of an extension within a value.
    private static final Pattern EXTENSION_MEMBER =
            Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|\\[([\\w.]++)]:");

    private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
    private final Steps steps = new Steps();

    /// The most fields of any message that an option can contain.
    private final int fieldsMax;

    /// Uses the custom options that a file can name.
    static ProtoOptions visibleIn(FileDescriptor file) {
        var files = new LinkedHashSet<FileDescriptor>(List.of(file));
        var pending = new ArrayDeque<>(file.getDependencies());
        while (!pending.isEmpty()) {
            FileDescriptor next = pending.remove();
            if (files.add(next)) {
                pending.addAll(next.getPublicDependencies());
            }
        }
        return new ProtoOptions(
                files.stream()
                        .flatMap(each ->
                                Stream.concat(
                                        each.getExtensions().stream(),
                                        ProtoFiles.messages(each)
                                                .flatMap(message ->
                                                        message.getExtensions().stream()))));
    }

    /// Uses only the custom options at the top level of a file and of its direct imports.
    static ProtoOptions topLevelOf(FileDescriptor file) {
        return new ProtoOptions(
                Stream.concat(Stream.of(file), file.getDependencies().stream())
                        .distinct()
                        .flatMap(each -> each.getExtensions().stream()));
    }

    private ProtoOptions(Stream<FieldDescriptor> definitions) {
        var types = new ArrayList<Descriptor>();
        definitions.forEach(extension -> {
            if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                types.add(extension.getMessageType());
                extensions.add(
                        extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            } else {
                extensions.add(extension);
            }
        });
        this.fieldsMax = fieldsMax(types);
    }

    private static int fieldsMax(List<Descriptor> roots) {
        var seen = new HashSet<Descriptor>();
        for (var pending = new ArrayDeque<>(roots); !pending.isEmpty(); ) {
            Descriptor type = pending.remove();
            if (seen.add(type)) {
                type.getFields().stream()
                        .filter(each -> each.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                        .forEach(each -> pending.add(each.getMessageType()));
            }
        }
        return seen.stream().mapToInt(Descriptor::getFieldCount).max().orElse(0);
    }

    /// Adds options to a builder such as that of `FieldOptions`. An uninterpreted option has its
    /// value as written in `aggregate_value`, and in its normal form in `identifier_value`.
    static void read(List<OptionElement> parsed, Supplier<Message.Builder> options) {
        for (OptionElement each : parsed) {
            Message.Builder target = options.get();
            var name = new StringBuilder(nameOf(each));
            OptionElement last = each;
            while (last.getValue() instanceof OptionElement nested) {
                name.append('.').append(nameOf(nested));
                last = nested;
            }
            String value = text(last.getKind(), last.getValue());
            if (each.isParenthesized()
                    || !merge(name + ": " + value, ExtensionRegistry.getEmptyRegistry(), target)) {
                var option =
                        UninterpretedOption.newBuilder()
                                .setAggregateValue(value)
                                .setIdentifierValue(
                                        text(last.getKind(), normalized(last.getValue())));
                option.addNameBuilder()
                        .setNamePart(name.toString())
                        .setIsExtension(each.isParenthesized());
                target.addRepeatedField(uninterpreted(target), option.build());
            }
        }
    }

    private static String nameOf(OptionElement option) {
        return option.isParenthesized() ? "(" + option.getName() + ")" : option.getName();
    }

    /// Returns a value in Protobuf's text format.
    private static String text(OptionElement.@Nullable Kind kind, Object value) {
        return switch (value) {
            case OptionElement.OptionPrimitive primitive ->
                    text(primitive.getKind(), primitive.getValue());
            case List<?> list ->
                    list.stream()
                            .map(each -> text(null, each))
                            .collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(each -> each.getKey() + ": " + text(null, each.getValue()) + " ")
                            .collect(Collectors.joining("", "{ ", "}"));
            default ->
                    kind == null || kind == OptionElement.Kind.STRING
                            ? quoted(value.toString())
                            : value.toString();
        };
    }

    /// Sorts the members of messages, omits their empty lists, and unwraps their lists of one
    /// element, as Confluent's normal form does even if no import defines the option.
    private static Object normalized(Object value) {
        return switch (value) {
            case List<?> list -> list.stream().map(ProtoOptions::normalized).toList();
            case Map<?, ?> map -> {
                var members = new TreeMap<String, Object>();
                map.forEach((name, member) -> {
                    if (!(member instanceof List<?> list) || list.size() > 1) {
                        members.put(name.toString(), normalized(member));
                    } else if (!list.isEmpty()) {
                        members.put(name.toString(), normalized(list.getFirst()));
                    }
                });
                yield members;
            }
            default -> value;
        };
    }

    static String quoted(String text) {
        var quoted = new StringBuilder("\"");
        text.chars()
                .forEach(c ->
                        quoted.append(
                                c == '"' || c == '\\'
                                        ? "\\" + (char) c
                                        : c < ' '
                                                ? "\\%03o".formatted(c)
                                                : String.valueOf((char) c)));
        return quoted.append('"').toString();
    }

    private static boolean merge(
            String text, ExtensionRegistry extensions, Message.Builder target) {
        ProtoTokens.checkWords(text);
        try {
            Message.Builder parsed = target.getDefaultInstanceForType().newBuilderForType();
            TextFormat.merge(text, extensions, parsed);
            target.mergeFrom(parsed.buildPartial());
            return true;
        } catch (TextFormat.ParseException _) {
            return false;
        }
    }

    private static FieldDescriptor uninterpreted(Message.Builder options) {
        return options.getDescriptorForType().findFieldByName(UNINTERPRETED);
    }

    /// Resolves the custom options of a text, and the unknown fields of a descriptor's options.
    ///
    /// @param scope the full name of the innermost package or message around the options
    /// @param keepsUnknown whether those that no import defines stay uninterpreted
    void interpret(Message.Builder options, String scope, boolean keepsUnknown) {
        FieldDescriptor field = uninterpreted(options);
        List<?> written = List.copyOf((List<?>) options.getField(field));
        try {
            ByteString encoded = options.clearField(field).buildPartial().toByteString();
            options.clear().mergeFrom(encoded, extensions);
        } catch (InvalidProtocolBufferException e) {
            throw new DecodingException("it has an invalid option: " + e.getMessage());
        }
        long mergedChars = 0;
        for (Object each : written) {
            var option = (UninterpretedOption) each;
            // Merging an option copies the earlier ones.
            steps.take(mergedChars / MERGED_CHARS_PER_STEP);
            mergedChars += option.getSerializedSize();
            if (!interpret(option, scope, options) && keepsUnknown) {
                options.addRepeatedField(field, each);
            }
        }
    }

    /// Turns `(a).b = 1` into `[scope.a] { b: 1 }`.
    private boolean interpret(UninterpretedOption option, String scope, Message.Builder options) {
        String name = option.getNameCount() == 1 ? option.getName(0).getNamePart() : "";
        if (!name.startsWith("(") || name.length() > SchemaFormat.NAME_CHARS_MAX) {
            return false;
        }
        List<String> path =
                NAME_PART
                        .matcher(name)
                        .results()
                        .map(MatchResult::group)
                        .map(each ->
                                each.startsWith("(") && each.endsWith(")")
                                        ? "["
                                                + fullName(
                                                        each.substring(1, each.length() - 1), scope)
                                                + "]"
                                        : each)
                        .toList();
        String text =
                String.join(" { ", path)
                        + ": "
                        + qualified(option.getAggregateValue(), scope)
                        + " }".repeat(path.size() - 1);
        // Building a message visits all fields of its type.
        long messages = text.chars().filter(each -> each == '{' || each == '<').count();
        steps.take(messages * fieldsMax / FIELDS_PER_STEP);
        return merge(text, extensions, options);
    }

    /// Gives the extensions within a value their full names, which the text format requires.
    private String qualified(String value, String scope) {
        return EXTENSION_MEMBER
                .matcher(value)
                .replaceAll(each ->
                        each.group(1) == null ? "$0" : "[" + fullName(each.group(1), scope) + "]:");
    }

    /// Searches the enclosing scopes for an extension, from the innermost.
    private String fullName(String name, String scope) {
        for (String prefix = name.startsWith(".") ? "" : scope;
                ;
                prefix = prefix.substring(0, Math.max(0, prefix.lastIndexOf('.')))) {
            steps.take(1L + prefix.length() / SCOPE_CHARS_PER_STEP);
            String extension = (prefix + "." + name).replaceFirst("^\\.+", "");
            if (prefix.isEmpty() || extensions.findImmutableExtensionByName(extension) != null) {
                return extension;
            }
        }
    }

    /// Returns each option as `name = value`.
    ///
    /// @param sorts whether to sort the entries of maps, which clients serialize in any order
    static List<String> print(Message options, boolean sorts) {
        var printed = new ArrayList<String>();
        options.getAllFields()
                .forEach((field, value) -> {
                    for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                        if (each instanceof UninterpretedOption option) {
                            printed.add(
                                    option.getName(0).getNamePart()
                                            + " = "
                                            + (sorts
                                                    ? option.getIdentifierValue()
                                                    : option.getAggregateValue()));
                        } else {
                            printed.add(
                                    (field.isExtension()
                                                    ? "(" + field.getFullName() + ")"
                                                    : field.getName())
                                            + " = "
                                            + print(field, each, sorts));
                        }
                    }
                });
        return printed;
    }

    private static String print(FieldDescriptor field, Object value, boolean sorts) {
        if (value instanceof List<?> list) {
            Stream<String> elements = list.stream().map(each -> print(field, each, sorts));
            return (sorts && field.isMapField() ? elements.sorted() : elements)
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        if (value instanceof String text) {
            return quoted(text);
        }
        if (value instanceof Message message) {
            var members = new StringBuilder("{ ");
            message.getAllFields()
                    .forEach((member, each) ->
                            members.append(
                                            member.isExtension()
                                                    ? "[" + member.getFullName() + "]"
                                                    : member.getName())
                                    .append(": ")
                                    .append(print(member, each, sorts))
                                    .append(' '));
            return members.append('}').toString();
        }
        try {
            var text = new StringBuilder();
            TextFormat.printer().printFieldValue(field, value, text);
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
