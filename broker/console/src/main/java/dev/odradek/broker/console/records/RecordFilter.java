package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import io.netty.buffer.ByteBuf;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The records that a search looks for.
///
/// @param term null to select all records
record RecordFilter(@Nullable SearchTerm term, Scope scope, Map<Scope, DataFormat> formats) {
    static final RecordFilter NONE = new RecordFilter(null, Scope.ALL, Map.of());

    private static final int TEXT_CHARS_MAX = 256;

    /// The parts of a record that are searched. Headers are searched by name and by value.
    enum Scope {
        ALL,
        KEY,
        VALUE,
        HEADERS
    }

    /// @param deadline the time at which matching a pattern is abandoned
    /// @throws ConsoleException if the input is invalid
    static RecordFilter parse(Input input, Deadline deadline) {
        if (!hasText(input)) {
            return NONE;
        }
        String text = input.text("text");
        if (text.length() > TEXT_CHARS_MAX) {
            throw ConsoleException.badRequest(
                    "text must have at most " + TEXT_CHARS_MAX + " characters");
        }
        boolean matchesCase = input.flag("matchCase");
        return new RecordFilter(
                input.flag("regex")
                        ? SearchTerm.ofPattern(text, matchesCase, deadline)
                        : SearchTerm.ofText(text, matchesCase),
                parseScope(input.textOrNull("in")),
                Map.of(
                        Scope.KEY,
                        DataFormat.parse(input, "keyAs"),
                        Scope.VALUE,
                        DataFormat.parse(input, "valueAs"),
                        Scope.HEADERS,
                        DataFormat.parse(input, "headersAs")));
    }

    static boolean hasText(Input input) {
        String text = input.textOrNull("text");
        return text != null && !text.isEmpty();
    }

    private static Scope parseScope(@Nullable String name) {
        try {
            return name == null ? Scope.ALL : Scope.valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException _) {
            throw ConsoleException.badRequest("in must be all, key, value or headers");
        }
    }

    boolean selectsAll() {
        return term == null;
    }

    boolean covers(Scope part) {
        return term != null && (scope == Scope.ALL || scope == part);
    }

    /// @param sizeBytes negative for null, which never matches
    boolean matches(Scope part, ByteBuf buffer, int at, int sizeBytes) {

        return term != null
                && sizeBytes >= 0
                && covers(part)
                && term.isFoundIn(
                        buffer, at, sizeBytes, formats.getOrDefault(part, DataFormat.AUTO));
    }

    boolean matchesHeaderName(ByteBuf buffer, int at, int sizeBytes) {
        return term != null
                && covers(Scope.HEADERS)
                && term.isFoundIn(buffer, at, sizeBytes, DataFormat.TEXT);
    }

    boolean matches(Scope part, @Nullable Decoded decoded) {
        String json = decoded == null ? null : decoded.json();
        return json != null && term != null && covers(part) && term.isFoundIn(json);
    }
}
