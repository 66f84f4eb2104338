package dev.odradek.broker.console.records;

import dev.odradek.broker.console.records.JsonLine.Layout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds a text or a pattern in data, both as stored and as the console displays it. Used by one
/// thread at a time.
final class SearchTerm {
    private static final Pattern HEX_BYTES = Pattern.compile("\\p{XDigit}{2}( \\p{XDigit}{2})*");

    /// The name of an invisible character, and the space before the next name; see `ui/text.js`.
    private static final Pattern CHARACTER_NAME =
            Pattern.compile("(?:[↵⇥]|U\\+(E00[0-7][0-9A-F]|[0-9A-F]{4}))(?: (?=[↵⇥]|U\\+))?");

    private static final Pattern JSON_SYNTAX = Pattern.compile("[{}\\[\\]:,\"\\\\]");

    /// The whitespace that a copy of indented JSON has in addition to [Layout#SPACED].
    private static final Pattern INDENTATION =
            Pattern.compile("^\\s+(?=\")|(?<=[{\\[])\\s+|\\s+(?=[}\\]])|(?<=,)\\s+(?= )");

    /// A colon or comma in a pattern, other than those of groups and counts.
    private static final Pattern PATTERN_SEPARATOR = Pattern.compile("(?<!\\(\\?):|,(?!\\d*})");

    private static final List<Layout> ALL_LAYOUTS = List.of(Layout.values());
    private static final List<Layout> ANY_LAYOUT = List.of(Layout.COMPACT);

    private final ByteMatcher stored;
    private final ByteMatcher rewritten;

    /// Selects the JSON without escapes that may match in another layout. Null if the layout cannot
    /// matter, so that most searches rewrite nothing.
    private final @Nullable ByteMatcher candidates;

    /// The bytes that the text spells in hex digits, if it does.
    private final @Nullable ByteBuf hex;

    private final JsonLine line = new JsonLine();

    SearchTerm(
            ByteMatcher stored,
            ByteMatcher rewritten,
            @Nullable ByteMatcher candidates,
            @Nullable ByteBuf hex) {
        this.stored = stored;
        this.rewritten = rewritten;
        this.candidates = candidates;
        this.hex = hex;
    }

    /// @param text not empty
    static SearchTerm ofText(String text, boolean matchesCase) {
        String characters = resolveCharacterNames(text);
        String json = JsonLine.unescape(INDENTATION.matcher(characters).replaceAll(""));
        return new SearchTerm(
                either(text, characters, matchesCase),
                either(text, json, matchesCase),
                JSON_SYNTAX.matcher(text).find() ? longestWord(json, matchesCase) : null,
                HEX_BYTES.matcher(text).matches()
                        ? Unpooled.wrappedBuffer(HexFormat.ofDelimiter(" ").parseHex(text))
                        : null);
    }

    /// @throws ConsoleException if the pattern is invalid
    static SearchTerm ofPattern(String pattern, boolean matchesCase, Deadline deadline) {
        var matcher = new PatternMatcher(pattern, matchesCase, deadline);
        return new SearchTerm(
                matcher,
                matcher,
                PATTERN_SEPARATOR.matcher(pattern).find() ? ByteMatcher.ANY : null,
                null);
    }

    private static String resolveCharacterNames(String text) {
        return CHARACTER_NAME
                .matcher(text)
                .replaceAll(name ->
                        switch (name.group().charAt(0)) {
                            case '↵' -> "\n";
                            case '⇥' -> "\t";
                            default ->
                                    Matcher.quoteReplacement(
                                            Character.toString(
                                                    HexFormat.fromHexDigits(name.group(1))));
                        });
    }

    private static ByteMatcher either(String one, String other, boolean matchesCase) {
        var first = new TextMatcher(one, matchesCase);
        return one.equals(other) ? first : first.or(new TextMatcher(other, matchesCase));
    }

    /// A word is the same in every layout.
    private static ByteMatcher longestWord(String json, boolean matchesCase) {
        return JSON_SYNTAX
                .splitAsStream(json)
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .max(Comparator.comparingInt(String::length))
                .<ByteMatcher>map(word -> new TextMatcher(word, matchesCase))
                .orElse(ByteMatcher.ANY);
    }

    /// @param buffer on the heap, as all fetched and decompressed records of the console are
    boolean isFoundIn(ByteBuf buffer, int at, int sizeBytes, DataFormat format) {
        int from = buffer.arrayOffset() + at;
        if (stored.isFoundIn(buffer.array(), from, from + sizeBytes)
                || isFoundInJson(buffer, at, sizeBytes)) {
            return true;
        }
        String scalar = format.scalar(buffer, at, sizeBytes);
        return scalar == null ? isFoundInHex(buffer, at, sizeBytes, format) : isFoundIn(scalar);
    }

    boolean isFoundIn(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return isFoundIn(Unpooled.wrappedBuffer(bytes), 0, bytes.length, DataFormat.TEXT);
    }

    private boolean isFoundInJson(ByteBuf buffer, int at, int sizeBytes) {
        byte[] bytes = buffer.array();
        int from = buffer.arrayOffset() + at;
        int until = from + sizeBytes;
        if (!JsonLine.isJson(bytes, from, until)) {
            return false;
        }
        boolean hasEscapes = buffer.indexOf(at, at + sizeBytes, (byte) '\\') >= 0;
        if (hasEscapes || (candidates != null && candidates.isFoundIn(bytes, from, until))) {
            for (Layout layout : candidates == null ? ANY_LAYOUT : ALL_LAYOUTS) {
                line.write(bytes, from, until, layout);
                if (line.contains(rewritten)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Two digits alone are usually a number, and nearly all binary data would contain their byte.
    private boolean isFoundInHex(ByteBuf buffer, int at, int sizeBytes, DataFormat format) {
        return hex != null
                && (hex.readableBytes() > 1 || sizeBytes == 1 || format == DataFormat.HEX)
                && ByteBufUtil.indexOf(hex, buffer.slice(at, sizeBytes)) >= 0
                && format.showsHex(buffer, at, sizeBytes);
    }
}
