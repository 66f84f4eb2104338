package dev.odradek.wire.generator;

import dev.odradek.wire.generator.FieldType.ListOf;
import dev.odradek.wire.generator.FieldType.Primitive;
import dev.odradek.wire.generator.FieldType.StructOf;
import java.util.List;
import java.util.Set;

/// Writes the classes that format requests and responses as JSON, as in Kafka's request log: the
/// fields that the version carries, in schema order, omitting tagged fields that have their default
/// value. The formatting code is kept out of the message classes because most nodes never need to
/// load it.
final class JsonSource {
    /// The fields whose values are hidden, although Kafka logs them.
    private static final Set<String> SECRETS =
            Set.of("hmac", "salt", "saltedPassword", "authBytes", "requestPrincipal");

    private final KafkaSchema schema;

    private JsonSource(KafkaSchema schema) {
        this.schema = schema;
    }

    static String className(KafkaSchema schema) {
        return schema.name() + "Json";
    }

    /// Returns the source of the class for one message.
    static String of(KafkaSchema schema, String javaPackage, String messages, String kafkaRelease) {
        JavaText out = new JavaText();
        out.line(
                "// Generated from %s.json of Apache Kafka %s."
                        .formatted(schema.name(), kafkaRelease));
        out.line("package " + javaPackage + ";").line("");
        out.line("import %s.%s;".formatted(messages, schema.name())).line("");
        out.open("final class " + className(schema)).line("");
        out.line("private " + className(schema) + "() {}");
        schema.structs().values().forEach(struct -> new JsonSource(schema).struct(out, struct));
        out.close();
        return out.toString();
    }

    /// Returns the source of the class that dispatches to the class for each message.
    static String registry(
            List<ApiPair> apis, String javaPackage, String messages, String kafkaRelease) {
        JavaText out = new JavaText();
        out.line(
                "// Generated from the requests and responses of Apache Kafka "
                        + kafkaRelease
                        + ".");
        out.line("package " + javaPackage + ";").line("");
        out.line("import dev.odradek.wire.codec.Message;");
        for (ApiPair api : apis) {
            out.line("import %s.%s;".formatted(messages, api.request().name()));
            out.line("import %s.%s;".formatted(messages, api.response().name()));
        }
        out.line("");
        out.line("/// Formats requests and responses as JSON.");
        out.open("public final class MessageJson").line("");
        out.line("private MessageJson() {}").line("");
        registry(out, "request", apis.stream().map(ApiPair::request).toList());
        out.line("");
        registry(out, "response", apis.stream().map(ApiPair::response).toList());
        out.close();
        return out.toString();
    }

    private static void registry(JavaText out, String kind, List<KafkaSchema> schemas) {
        out.line("/// Writes a %s as an object, with the fields of `version`.".formatted(kind));
        out.open(
                "public static void %s(Message message, short version, JsonText out)"
                        .formatted(kind));
        out.open("switch (message.apiKey())");
        for (KafkaSchema schema : schemas) {
            out.line(
                    "case %d -> %s.write((%s) message, version, out);"
                            .formatted(schema.apiKey(), className(schema), schema.name()));
        }
        out.line(
                "default -> throw new IllegalArgumentException(\"Unknown API key \" +"
                        + " message.apiKey());");
        out.close();
        out.close();
    }

    private String type(Struct struct) {
        return struct.name().equals(schema.name())
                ? struct.name()
                : schema.name() + "." + struct.name();
    }

    private void struct(JavaText out, Struct struct) {
        out.line("");
        out.open("static void write(%s from, short version, JsonText out)".formatted(type(struct)));
        out.line("out.open();");
        for (Field field : struct.fields()) {
            boolean always = field.versions().covers(struct.versions());
            String carried = always ? "" : field.versions().condition(struct.versions());
            String set = field.isTagged() ? differs(field) : "";
            String both =
                    carried.isEmpty() || set.isEmpty()
                            ? carried + set
                            : "(" + carried + ") && (" + set + ")";
            if (both.isEmpty()) {
                field(out, field);
            } else {
                out.open("if (" + both + ")");
                field(out, field);
                out.close();
            }
        }
        out.line("out.close();");
        out.close();
    }

    /// Like [Defaults#differs], for code outside the struct.
    private String differs(Field field) {
        String value = "from." + field.name() + "()";
        if (field.type() instanceof StructOf(String name) && !field.startsNull()) {
            return "!new %s.%s().equals(%s)".formatted(schema.name(), name, value);
        }
        return Defaults.differs(field)
                .replace("this." + field.name(), value)
                .replace("Uuid.", "dev.odradek.wire.codec.Uuid.");
    }

    private static void field(JavaText out, Field field) {
        String value = "from." + field.name() + "()";
        String call =
                switch (field.type()) {
                    case Primitive _ when SECRETS.contains(field.name()) ->
                            "out.secret(\"%s\");".formatted(field.name());
                    case Primitive.RECORDS ->
                            "out.size(\"%s\", %s);".formatted(field.name(), value);
                    case Primitive _ -> "out.field(\"%s\", %s);".formatted(field.name(), value);
                    case ListOf(Primitive _) ->
                            "out.list(\"%s\", %s);".formatted(field.name(), value);
                    case ListOf _ ->
                            "out.structs(\"%s\", %s, each -> write(each, version, out));"
                                    .formatted(field.name(), value);
                    case StructOf _ ->
                            "out.struct(\"%s\", %s, each -> write(each, version, out));"
                                    .formatted(field.name(), value);
                };
        out.line(call);
    }
}
