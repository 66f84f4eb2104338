package dev.odradek.wire.generator;

import java.util.List;

/// Writes the classes that look up a record by its type.
final class RegistrySource {

    private final String kafkaRelease;

    RegistrySource(String kafkaRelease) {
        this.kafkaRelease = kafkaRelease;
    }

    /// Returns the source of the registry for metadata records, which are values with a type.
    String metadata(String javaPackage, List<KafkaSchema> records) {
        JavaText out = head(javaPackage, false);
        out.line("/// Reads the records of the metadata log by type.");
        out.open("public final class MetadataRecords").line("");
        out.line("private MetadataRecords() {}").line("");
        out.line("/// Reads a record.");
        out.line("///");
        out.line("/// @throws MalformedMessageException if the type is unknown");
        out.line(
                "/// @throws UnsupportedVersionException if the type does not support the"
                        + " version");
        out.open("public static Message read(MessageReader reader, short apiKey, short version)");
        readSwitch(out, "apiKey", records, "reader, version", "metadata record");
        out.close().line("");
        out.line("/// The type of a record.");
        out.open("public static short apiKeyOf(Message record)");
        out.line("return record.apiKey();");
        out.close();
        out.close();
        return out.toString();
    }

    /// Returns the source of a registry for coordinator records, whose key determines the value
    /// type.
    String coordinator(
            String javaPackage, String name, List<KafkaSchema> keys, List<KafkaSchema> values) {
        JavaText out = head(javaPackage, true);
        out.line("/// Reads keys and values by the type at the start of a record's key.");
        out.open("public final class " + name).line("");
        out.line("private " + name + "() {}").line("");
        out.line("/// Reads the part of a key that follows the type. Keys have only version 0.");
        out.line("///");
        out.line("/// @return null if the type is not known");
        out.open("public static @Nullable Message readKey(MessageReader reader, short type)");
        out.open("return switch (type)");
        for (KafkaSchema key : keys) {
            out.line(
                    "case %s.API_KEY -> %s.read(reader, (short) 0);"
                            .formatted(key.name(), key.name()));
        }
        out.line("default -> null;");
        out.closeWith("};");
        out.close().line("");
        out.line("/// Reads the part of a value that follows the version.");
        out.line("///");
        out.line("/// @param type the type of the key; a type without a value is malformed");
        out.open(
                "public static Message readValue(MessageReader reader, short type, short version)");
        readSwitch(out, "type", values, "reader, version", "value");
        out.close().line("");
        out.line("/// Returns the record type of a key or a value.");
        out.open("public static short typeOf(Message keyOrValue)");
        out.line("return keyOrValue.apiKey();");
        out.close();
        out.close();
        return out.toString();
    }

    private JavaText head(String javaPackage, boolean nullable) {
        JavaText out = new JavaText();
        out.line("// Generated from the records of Apache Kafka " + kafkaRelease + ".");
        out.line("package " + javaPackage + ";").line("");
        out.line("import dev.odradek.wire.codec.MalformedMessageException;");
        out.line("import dev.odradek.wire.codec.Message;");
        out.line("import dev.odradek.wire.codec.MessageReader;");
        if (nullable) {
            out.line("import org.jspecify.annotations.Nullable;");
        } else {
            out.line("import dev.odradek.wire.codec.UnsupportedVersionException;");
        }
        return out.line("");
    }

    private static void readSwitch(
            JavaText out,
            String subject,
            List<KafkaSchema> records,
            String arguments,
            String what) {
        out.open("return switch (" + subject + ")");
        for (KafkaSchema record : records) {
            out.line(
                    "case %s.API_KEY -> %s.read(%s);"
                            .formatted(record.name(), record.name(), arguments));
        }
        out.line("default ->");
        out.continued("throw new MalformedMessageException(");
        out.continued(
                "        reader.position(), \"unknown %s type \" + %s);".formatted(what, subject));
        out.closeWith("};");
    }
}
