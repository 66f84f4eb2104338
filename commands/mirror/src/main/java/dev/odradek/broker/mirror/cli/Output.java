package dev.odradek.broker.mirror.cli;

import dev.odradek.wire.json.JsonText;
import java.io.PrintStream;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prints each result as a line of text, or as a JSON object with a `type` and that line as its
/// `message`.
record Output(PrintStream out, PrintStream err, boolean isJson) {
    static final String WARNING = "warning";
    static final String ERROR = "error";

    void print(String type, String message) {
        print(type, message, _ -> {});
    }

    void print(String type, String message, Consumer<JsonText> fields) {
        if (isJson) {
            JsonText json = new JsonText().open().field("type", type);
            fields.accept(json);
            out.println(json.field("message", message).close());
        } else if (type.equals(WARNING) || type.equals(ERROR)) {
            err.println(type + ": " + message);
        } else {
            out.println(message);
        }
    }

    void heading(String line) {
        if (!isJson) {
            out.println(line);
        }
    }

    void warning(String message) {
        print(WARNING, message);
    }

    void error(String message) {
        print(ERROR, message);
    }

    static String size(long bytes) {
        return bytes < 1e9 ? "%.1f MB".formatted(bytes / 1e6) : "%.1f GB".formatted(bytes / 1e9);
    }

    static String orUnknown(@Nullable Long value) {
        return Objects.toString(value, "unknown");
    }
}
