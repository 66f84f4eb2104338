package dev.odradek.compat.comparison;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A request for both clusters. A `topicId` field holds the name of the topic, which each [Side]
/// replaces with its own ID.
///
/// @param fields the fields of all versions
record Request(String api, int version, Map<String, ?> fields, int broker) {
    /// Creates a request to the leader.
    Request(String api, int version, Map<String, ?> fields) {
        this(api, version, fields, Side.LEADER);
    }

    Request to(int otherBroker) {
        return new Request(api, version, fields, otherBroker);
    }

    Request with(String field, Object value) {
        Map<String, Object> changed = new TreeMap<>(fields);
        changed.put(field, value);
        return new Request(api, version, changed, broker);
    }

    /// Returns a numeric field, or 0 if it is absent.
    long number(String field) {
        return fields.get(field) instanceof Number value ? value.longValue() : 0;
    }

    @Override
    public String toString() {
        return "%s %d to broker %d %s".formatted(api, version, broker, text(fields));
    }

    private static String text(Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<Object, String> sorted = new TreeMap<>();
                map.forEach((name, field) -> sorted.put(name, text(field)));
                yield sorted.toString();
            }
            case List<?> list -> list.stream().map(Request::text).toList().toString();
            case byte[] bytes -> bytes.length + " bytes";
            case String text when text.length() > 100 -> text.length() + " characters";
            default -> value.toString();
        };
    }
}
