package dev.odradek.broker.registry.rules;

import dev.odradek.broker.registry.state.Fields;
import java.util.List;
import java.util.Map;

/// Text that may not be a valid schema, compared without whitespace and the order of keys.
///
/// @param value the text itself if it is not JSON
record PlainJson(Object value, int hash) {
    static PlainJson of(String text) {
        Object value = parse(text);
        return new PlainJson(value, value.hashCode());
    }

    private static Object parse(String text) {
        try {
            Map<String, Object> wrapped = Fields.parse("{\"schema\":" + text + "}").values();
            return wrapped.size() == 1 ? wrapped.getOrDefault("schema", text) : text;
        } catch (IllegalArgumentException _) {
            return text;
        }
    }

    boolean isContainer() {
        return value instanceof Map || value instanceof List;
    }
}
