package dev.odradek.broker.tier.bucket;

import dev.odradek.base.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Typed access to a JSON object. A missing field or one of another type causes an
/// `IllegalArgumentException`.
record JsonFields(Map<?, ?> fields) {
    static JsonFields parse(byte[] utf8) {
        return new JsonFields(Json.object(new String(utf8, StandardCharsets.UTF_8)));
    }

    List<String> names() {
        return fields.keySet().stream().map(String::valueOf).toList();
    }

    /// Whether the field is present and not null.
    boolean has(String name) {
        Object value = fields.get(name);
        return value != null && !value.equals(Json.NULL);
    }

    JsonFields object(String name) {
        return new JsonFields(get(name, Map.class));
    }

    String text(String name) {
        return get(name, String.class);
    }

    boolean bool(String name) {
        return get(name, Boolean.class);
    }

    long number(String name) {
        return get(name, Long.class);
    }

    int integer(String name, int min, int max) {
        long value = number(name);
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", but must be from " + min + " to " + max);
        }
        return (int) value;
    }

    private <T> T get(String name, Class<T> type) {
        Object value = fields.get(name);
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(name + " is missing or has the wrong type");
        }
        return type.cast(value);
    }
}
