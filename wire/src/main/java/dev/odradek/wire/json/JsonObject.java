package dev.odradek.wire.json;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// A JSON object to be written, with its fields in insertion order. Values are strings, numbers,
/// booleans, lists, nested objects or null.
public final class JsonObject extends LinkedHashMap<String, @Nullable Object> {
    private static final long serialVersionUID = 1;

    /// Adds a field.
    public JsonObject with(String name, @Nullable Object value) {
        put(name, value);
        return this;
    }

    public byte[] toBytes() {
        return toText().getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the JSON text, which has no control characters or line breaks.
    public String toText() {
        var text = new JsonText().open();
        forEach(text::field);
        return text.close().toString();
    }
}
