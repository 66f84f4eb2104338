package dev.odradek.compat.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.hostile.Wire;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RequestHeaderData;
import org.jspecify.annotations.Nullable;

/// Writes requests and reads responses as the schemas of a Kafka release define them. Unlike
/// Kafka's message classes, it omits the fields that a version lacks, so one description of a
/// request serves all versions. Field names begin with a lowercase letter. Thread-safe.
public final class MessageCodec {
    /// The codec of the reference release.
    public static final MessageCodec REFERENCE = new MessageCodec(Uuid.class.getClassLoader());

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ClassLoader loader;
    private final Map<String, MessageSchema> schemas = new ConcurrentHashMap<>();

    MessageCodec(ClassLoader loader) {
        this.loader = loader;
    }

    /// Returns the stable versions of an API, such as `Fetch`, in ascending order.
    public List<Integer> versions(String api) {
        return schema(api + "Request").stableVersions();
    }

    /// Returns the frame of a request.
    ///
    /// @param fields numbers, booleans, strings (also for UUIDs), byte arrays, lists, and maps for
    ///   structs; an absent field has its default, or else is null where that is allowed
    public byte[] frame(String api, int version, Map<String, ?> fields) throws IOException {
        return frame(api, version, fields, null);
    }

    /// Like [#frame(String, int, Map)], with a client ID.
    public byte[] frame(String api, int version, Map<String, ?> fields, @Nullable String clientId)
            throws IOException {
        MessageSchema schema = schema(api + "Request");
        MessageLayout layout = schema.layout(version);
        var body = new ByteArrayOutputStream();
        new Writer(layout, new DataOutputStream(body)).struct(schema.json(), fields);
        var header =
                new RequestHeaderData()
                        .setRequestApiKey((short) schema.apiKey())
                        .setRequestApiVersion((short) version)
                        .setCorrelationId(Wire.CORRELATION_ID)
                        .setClientId(clientId);
        short headerVersion = (short) (layout.isFlexible() ? 2 : 1);
        return Wire.frame(Wire.written(header, headerVersion), body.toByteArray());
    }

    /// Parses a response that starts with its header. Unknown tagged fields are skipped.
    public ObjectNode response(String api, int version, ByteBuffer bytes) {
        MessageSchema schema = schema(api + "Response");
        var reader = new Reader(schema.layout(version), bytes);
        assertThat(bytes.getInt()).as("correlation ID").isEqualTo(Wire.CORRELATION_ID);
        if (!api.equals("ApiVersions")) {
            reader.struct(NODES.objectNode());
        }
        ObjectNode response = reader.struct(schema.json());
        assertThat(bytes.remaining()).as("bytes after %s response %d", api, version).isZero();
        return response;
    }

    private MessageSchema schema(String name) {
        return schemas.computeIfAbsent(
                name,
                _ -> {
                    String path = "common/message/" + name + ".json";
                    try (InputStream in =
                            Objects.requireNonNull(loader.getResourceAsStream(path), path)) {
                        return new MessageSchema(ReleaseJars.JSON.readTree(in));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private static String nameOf(JsonNode field) {
        String name = field.path("name").asText();
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    private record Writer(MessageLayout layout, DataOutputStream out) {
        void struct(JsonNode struct, Map<?, ?> values) throws IOException {
            for (JsonNode field : layout.fields(struct, false)) {
                Object value = values.get(nameOf(field));
                value(field, field.path("type").asText(), value == null ? absent(field) : value);
            }
            if (layout.isFlexible()) {
                List<JsonNode> tagged =
                        layout.fields(struct, true).stream()
                                .filter(field -> values.containsKey(nameOf(field)))
                                .toList();
                varint(tagged.size());
                for (JsonNode field : tagged) {
                    var bytes = new ByteArrayOutputStream();
                    new Writer(layout, new DataOutputStream(bytes))
                            .value(field, field.path("type").asText(), values.get(nameOf(field)));
                    varint(field.path("tag").asInt());
                    varint(bytes.size());
                    bytes.writeTo(out);
                }
            }
        }

        private @Nullable Object absent(JsonNode field) {
            String text = field.path("default").asText();
            if (layout.isIn(field.path("nullableVersions"))) {
                return null;
            }
            return switch (field.path("type").asText()) {
                case "bool" -> Boolean.parseBoolean(text);
                case "string" -> text;
                case "uuid" -> Uuid.ZERO_UUID.toString();
                case "bytes" -> new byte[0];
                case String type when type.startsWith("[]") -> List.of();
                default -> text.isEmpty() ? 0L : Long.decode(text);
            };
        }

        private void value(JsonNode field, String type, @Nullable Object value) throws IOException {
            switch (value) {
                case null -> {
                    if (Character.isUpperCase(type.charAt(0))) {
                        out.writeByte(-1);
                    } else {
                        length(type, -1);
                    }
                }
                case Boolean flag -> out.writeBoolean(flag);
                case Number number -> {
                    switch (type) {
                        case "int8" -> out.writeByte(number.intValue());
                        case "int16" -> out.writeShort(number.intValue());
                        case "int32" -> out.writeInt(Math.toIntExact(number.longValue()));
                        default -> out.writeLong(number.longValue());
                    }
                }
                case String text when type.equals("uuid") -> {
                    out.writeLong(Uuid.fromString(text).getMostSignificantBits());
                    out.writeLong(Uuid.fromString(text).getLeastSignificantBits());
                }
                case String text -> value(field, type, text.getBytes(UTF_8));
                case byte[] bytes -> {
                    length(type, bytes.length);
                    out.write(bytes);
                }
                case List<?> elements -> {
                    length(type, elements.size());
                    for (Object element : elements) {
                        value(field, type.substring(2), element);
                    }
                }
                default -> {
                    if (isNullableStruct(layout, field)) {
                        out.writeByte(1);
                    }
                    struct(layout.structOf(field), (Map<?, ?>) value);
                }
            }
        }

        private void length(String type, int length) throws IOException {
            if (layout.isFlexible()) {
                varint(length + 1);
            } else if (type.equals("string")) {
                out.writeShort(length);
            } else {
                out.writeInt(length);
            }
        }

        private void varint(int value) throws IOException {
            int rest = value;
            for (; rest > 0x7F; rest >>>= 7) {
                out.writeByte(rest | 0x80);
            }
            out.writeByte(rest);
        }
    }

    private record Reader(MessageLayout layout, ByteBuffer in) {
        ObjectNode struct(JsonNode struct) {
            ObjectNode values = NODES.objectNode();
            for (JsonNode field : layout.fields(struct, false)) {
                values.set(nameOf(field), value(field, field.path("type").asText()));
            }
            for (int tags = layout.isFlexible() ? varint() : 0; tags > 0; tags--) {
                int tag = varint();
                int size = varint();
                int end = in.position() + size;
                for (JsonNode field : layout.fields(struct, true)) {
                    if (field.path("tag").asInt() == tag) {
                        values.set(nameOf(field), value(field, field.path("type").asText()));
                    }
                }
                in.position(end);
            }
            return values;
        }

        private JsonNode value(JsonNode field, String type) {
            return switch (type) {
                case "bool" -> NODES.booleanNode(in.get() != 0);
                case "int8" -> NODES.numberNode((int) in.get());
                case "int16" -> NODES.numberNode((int) in.getShort());
                case "uint16" -> NODES.numberNode(Short.toUnsignedInt(in.getShort()));
                case "int32" -> NODES.numberNode(in.getInt());
                case "int64" -> NODES.numberNode(in.getLong());
                case "uuid" -> NODES.textNode(new Uuid(in.getLong(), in.getLong()).toString());
                case String name when Character.isUpperCase(name.charAt(0)) ->
                        isNullableStruct(layout, field) && in.get() < 0
                                ? NODES.nullNode()
                                : struct(layout.structOf(field));
                default -> sized(field, type);
            };
        }

        private JsonNode sized(JsonNode field, String type) {
            int length;
            if (layout.isFlexible()) {
                length = varint() - 1;
            } else {
                length = type.equals("string") ? in.getShort() : in.getInt();
            }
            if (length < 0) {
                return NODES.nullNode();
            }
            if (type.startsWith("[]")) {
                ArrayNode elements = NODES.arrayNode();
                for (int i = 0; i < length; i++) {
                    elements.add(value(field, type.substring(2)));
                }
                return elements;
            }
            byte[] bytes = new byte[length];
            in.get(bytes);
            return type.equals("string")
                    ? NODES.textNode(new String(bytes, UTF_8))
                    : NODES.binaryNode(bytes);
        }

        private int varint() {
            int value = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = in.get();
                value |= (next & 0x7F) << shift;
                if (next >= 0) {
                    return value;
                }
            }
        }
    }

    private static boolean isNullableStruct(MessageLayout layout, JsonNode field) {
        return !field.path("type").asText().startsWith("[]")
                && layout.isIn(field.path("nullableVersions"));
    }
}
