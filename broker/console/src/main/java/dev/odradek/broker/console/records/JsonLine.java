package dev.odradek.broker.console.records;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Rewrites JSON text on one line, with the escapes of its strings resolved (RFC 8259, section 7).
/// It accepts any input, and reuses its buffer.
final class JsonLine {
    enum Layout {
        /// `{"a":1,"b":2}`
        COMPACT,
        /// `{"a": 1, "b": 2}`, like the lines of an expanded record.
        SPACED,
        /// `{a: 1, b: 2}`, like a row of the list; see `records/preview.js`.
        PREVIEW
    }

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int UNICODE_ESCAPE_BYTES = 6;

    private byte[] line = new byte[0];
    private int length;

    /// Whether the data begins like a JSON object, array or string.
    static boolean isJson(byte[] bytes, int from, int until) {
        int at = from;
        while (at < until && isSpace(bytes[at])) {
            at++;
        }
        return at < until && (bytes[at] == '{' || bytes[at] == '[' || bytes[at] == '"');
    }

    /// Resolves the escapes in any part of a JSON text.
    static String unescape(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var out = new JsonLine();
        out.reset(bytes.length);
        for (int at = 0; at < bytes.length; ) {
            at = out.appendUnescaped(bytes, at, bytes.length);
        }
        return new String(out.line, 0, out.length, StandardCharsets.UTF_8);
    }

    boolean contains(ByteMatcher matcher) {
        return matcher.isFoundIn(line, 0, length);
    }

    /// Replaces the line.
    void write(byte[] json, int from, int until, Layout layout) {
        reset(2 * (until - from));
        for (int at = from; at < until; ) {
            byte next = json[at++];
            if (next == ':' && layout == Layout.PREVIEW) {
                unquoteName();
            }
            if (!isSpace(next)) {
                line[length++] = next;
            }
            if (next == '"') {
                at = appendString(json, at, until);
            } else if ((next == ':' || next == ',') && layout != Layout.COMPACT) {
                line[length++] = ' ';
            }
        }
    }

    private void reset(int capacity) {
        length = 0;
        if (line.length < capacity) {
            line = new byte[capacity];
        }
    }

    /// Appends the rest of a string with its closing quote, and returns the index after it.
    private int appendString(byte[] json, int from, int until) {
        int at = from;
        boolean isClosed = false;
        while (at < until && !isClosed) {
            isClosed = json[at] == '"';
            at = appendUnescaped(json, at, until);
        }
        return at;
    }

    /// Appends one byte or escaped character, and returns the index after it.
    private int appendUnescaped(byte[] json, int at, int until) {
        if (json[at] == '\\' && at + 1 < until) {
            int kind = ESCAPES.indexOf(json[at + 1]);
            if (kind >= 0) {
                line[length++] = (byte) ESCAPED.charAt(kind);
                return at + 2;
            }
            int codePoint = escapedCodePoint(json, at, until);
            if (codePoint >= 0) {
                for (byte each : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) {
                    line[length++] = each;
                }
                return at + UNICODE_ESCAPE_BYTES * Character.charCount(codePoint);
            }
        }
        line[length++] = json[at];
        return at + 1;
    }

    /// Returns -1 unless a Unicode escape, or a surrogate pair of them, begins at the index.
    private static int escapedCodePoint(byte[] json, int at, int until) {
        int first = escapedChar(json, at, until);
        if (!Character.isSurrogate((char) first)) {
            return first;
        }
        char second = (char) escapedChar(json, at + UNICODE_ESCAPE_BYTES, until);
        return Character.isSurrogatePair((char) first, second)
                ? Character.toCodePoint((char) first, second)
                : -1;
    }

    private static int escapedChar(byte[] json, int at, int until) {
        if (until - at < UNICODE_ESCAPE_BYTES || json[at] != '\\' || json[at + 1] != 'u') {
            return -1;
        }
        int value = 0;
        for (int i = at + 2; i < at + UNICODE_ESCAPE_BYTES; i++) {
            if (!HexFormat.isHexDigit(json[i])) {
                return -1;
            }
            value = (value << 4) | HexFormat.fromHexDigit(json[i]);
        }
        return value;
    }

    /// Removes the quotes of a simple name at the end of the line.
    private void unquoteName() {
        int end = length - 1;
        int start = end;
        while (start > 0 && isNamePart(line[start - 1])) {
            start--;
        }
        if (start > 0 && start < end && line[start - 1] == '"' && line[end] == '"') {
            System.arraycopy(line, start, line, start - 1, end - start);
            length -= 2;
        }
    }

    private static boolean isNamePart(byte value) {
        return value > 0 && (Character.isLetterOrDigit(value) || "_$.-".indexOf(value) >= 0);
    }

    private static boolean isSpace(byte value) {
        return value == ' ' || value == '\n' || value == '\r' || value == '\t';
    }
}
