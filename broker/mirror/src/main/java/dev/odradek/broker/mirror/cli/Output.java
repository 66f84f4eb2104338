package dev.odradek.broker.mirror.cli;

import dev.odradek.wire.json.JsonText;
import java.io.PrintStream;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prints each result as a line of text, or as a JSON object with a `type` and that line as its
/// `message`.
record Output(PrintStream out, PrintStream err, boolean isJson) {
    void print(String type, String message) {
        print(type, message, _ -> {});
    }

    void print(String type, String message, Consumer<JsonText> fields) {
        JsonText json = new JsonText().open().field("type", type);
        fields.accept(json);
        out.println(isJson ? json.field("message", message).close() : message);
    }

    void heading(String line) {
        if (!isJson) {
            out.println(line);
        }
    }

    void warning(String message) {
        problem("warning", message);
    }

    void error(String message) {
        problem("error", message);
    }

    private void problem(String type, String message) {
        if (isJson) {
            print(type, message);
        } else {
            err.println(type + ": " + message);
        }
    }

    static String orUnknown(@Nullable Long value) {
        return Objects.toString(value, "unknown");
    }
}
