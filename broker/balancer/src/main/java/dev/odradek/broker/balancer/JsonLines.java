package dev.odradek.broker.balancer;

import dev.odradek.wire.json.JsonText;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Builds a JSON object that is readable in a terminal, with each element of its lists on a line of
/// its own.
final class JsonLines {
    private final StringJoiner lines = new StringJoiner(",\n ", "{", "}\n");

    /// Adds a line with the fields that `fields` writes.
    JsonLines line(Consumer<JsonText> fields) {
        var json = new JsonText();
        fields.accept(json);
        lines.add(json.toString());
        return this;
    }

    /// Adds a list of objects.
    ///
    /// @param fields writes the fields of one element
    <T> JsonLines list(String name, List<T> elements, BiConsumer<JsonText, T> fields) {
        var list = new StringJoiner(",\n  ", "[\n  ", "]").setEmptyValue("[]");
        for (T element : elements) {
            JsonText json = new JsonText().open();
            fields.accept(json, element);
            list.add(json.close().toString());
        }
        return line(json -> json.json(name, list.toString()));
    }

    @Override
    public String toString() {
        return lines.toString();
    }
}
