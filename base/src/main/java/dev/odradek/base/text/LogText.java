package dev.odradek.base.text;

import java.util.HexFormat;

/// Escapes untrusted text for log lines.
public final class LogText {
    private static final int QUOTED_CHARS_MAX = 128;
    private static final int LINE_CHARS_MAX = 1024;

    private LogText() {}

    /// Returns `text` in double quotes, truncated to 128 characters. Everything except printable
    /// ASCII is escaped as `\\uXXXX`, so that the text can neither break the line nor control a
    /// terminal.
    public static String quoted(String text) {
        return '"' + escaped(text, QUOTED_CHARS_MAX, true) + '"';
    }

    /// Returns a line that may contain untrusted text, truncated to 1024 characters and escaped as
    /// in [#quoted], except for quotes.
    public static String line(String text) {
        return line(text, LINE_CHARS_MAX);
    }

    /// Like [#line(String)], truncated to `charsMax` characters.
    public static String line(String text, int charsMax) {
        return escaped(text, charsMax, false);
    }

    private static String escaped(String text, int charsMax, boolean quotes) {
        int length = Math.min(text.length(), charsMax);
        var out = new StringBuilder(length + 8);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else if (quotes && (c == '"' || c == '\\')) {
                out.append('\\').append(c);
            } else {
                out.append(c);
            }
        }
        return out.append(text.length() > length ? "..." : "").toString();
    }
}
