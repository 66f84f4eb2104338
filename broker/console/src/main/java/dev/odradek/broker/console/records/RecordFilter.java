package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The records that a search looks for.
///
/// @param matcher null to select all records
record RecordFilter(@Nullable ByteMatcher matcher, Scope scope) {
    static final RecordFilter NONE = new RecordFilter(null, Scope.ALL);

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
        String text = input.textOrNull("text");
        if (text == null || text.isEmpty()) {
            return NONE;
        }
        if (text.length() > TEXT_CHARS_MAX) {
            throw ConsoleException.badRequest(
                    "text must have at most " + TEXT_CHARS_MAX + " characters");
        }
        boolean matchesCase = input.flag("matchCase");
        return new RecordFilter(
                input.flag("regex")
                        ? new PatternMatcher(text, matchesCase, deadline)
                        : new TextMatcher(text, matchesCase),
                parseScope(input.textOrNull("in")));
    }

    private static Scope parseScope(@Nullable String name) {
        try {
            return name == null ? Scope.ALL : Scope.valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException _) {
            throw ConsoleException.badRequest("in must be all, key, value or headers");
        }
    }

    boolean selectsAll() {
        return matcher == null;
    }

    boolean covers(Scope part) {
        return matcher != null && (scope == Scope.ALL || scope == part);
    }

    /// @param buffer on the heap, as all fetched and decompressed records of the console are
    /// @param sizeBytes negative for null, which never matches
    boolean matches(Scope part, ByteBuf buffer, int at, int sizeBytes) {
        int from = buffer.arrayOffset() + at;
        return matcher != null
                && sizeBytes >= 0
                && covers(part)
                && matcher.isFoundIn(buffer.array(), from, from + sizeBytes);
    }

    boolean matches(Scope part, @Nullable Decoded decoded) {
        String json = decoded == null ? null : decoded.json();
        if (json == null || matcher == null || !covers(part)) {
            return false;
        }
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        return matcher.isFoundIn(bytes, 0, bytes.length);
    }
}
