package dev.odradek.broker;

import static java.util.Objects.requireNonNull;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Builds a request of any API and version from Kafka's schemas. Fields are set by their names in
/// the schema, at any depth; other arrays have one element, and other numbers are 0.
final class SampleRequest {
    private static final Map<Type, Object> ZEROS =
            Map.of(
                    Type.BOOLEAN,
                    false,
                    Type.INT8,
                    (byte) 0,
                    Type.INT16,
                    (short) 0,
                    Type.UINT16,
                    0,
                    Type.INT32,
                    0,
                    Type.INT64,
                    0L,
                    Type.FLOAT64,
                    0.0,
                    Type.UUID,
                    Uuid.ZERO_UUID);

    private final Map<String, Object> values = new HashMap<>();
    private final Set<String> nulls = new HashSet<>();

    /// Sets the fields with these names, or the element of such an array. A list of samples sets an
    /// array of structures, with one element built by each.
    SampleRequest with(Object value, String... fields) {
        for (String field : fields) {
            values.put(field, value);
            nulls.remove(field);
        }
        return this;
    }

    /// Sets the field to null in versions in which it is nullable, until it is set again.
    SampleRequest withNullWhereAllowed(String field) {
        nulls.add(field);
        return this;
    }

    /// Gives the field `to` the value of the field `from`.
    SampleRequest copyField(String from, String to) {
        return with(requireNonNull(values.get(from)), to);
    }

    SampleRequest copy() {
        var copy = new SampleRequest();
        copy.values.putAll(values);
        copy.nulls.addAll(nulls);
        return copy;
    }

    <Q extends Message> Q build(Api<Q, ?> api, short version) {
        Struct struct = struct(ApiKeys.forId(api.key().id()).messageType.requestSchemas()[version]);
        ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(bytes);
        return api.readRequest(new MessageReader(Unpooled.wrappedBuffer(bytes.flip())), version);
    }

    private Struct struct(Schema schema) {
        var struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.name, field.def.type));
        }
        return struct;
    }

    private @Nullable Object value(String field, Type type) {
        Object given = values.get(field);
        if (nulls.contains(field) && type.isNullable()) {
            return null;
        }
        if (type.isArray()) {
            Type element = type.arrayElementType().orElseThrow();
            return given instanceof List<?> samples
                    ? samples.stream()
                            .map(sample -> ((SampleRequest) sample).struct((Schema) element))
                            .toArray()
                    : new Object[] {value(field, element)};
        }
        if (type instanceof Schema schema) {
            return struct(schema);
        }
        return given == null ? placeholder(type) : given;
    }

    private static Object placeholder(Type type) {
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        if (type.toString().endsWith("RECORDS")) {
            return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        }
        return type.toString().endsWith("BYTES")
                ? ByteBuffer.allocate(0)
                : ZEROS.getOrDefault(type, "x");
    }
}
