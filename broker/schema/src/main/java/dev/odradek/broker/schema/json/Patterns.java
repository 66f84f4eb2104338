package dev.odradek.broker.schema.json;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.text.LinearPattern;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/// The regular expressions of schemas. They run in linear time, so one with lookaround or
/// backreferences cannot be evaluated, and neither can a very large one. Thread-safe.
final class Patterns {
    private static final int SIZE_MAX = 50_000;
    private static final int ENTRY_SIZE = 50;

    /// The heap for one unit of size, which is an instruction.
    private static final int SIZE_BYTES = 100;

    /// Each `\p{L}` has its own table of ranges.
    private static final int UNICODE_CLASS_SIZE = 60;

    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
    private static final int HEX_DIGITS = 4;

    /// The characters of ECMA-262's `\s`, for use inside a character class.
    private static final String SPACES = "\\t-\\r\\p{Zs}\\x{2028}\\x{2029}\\x{FEFF}";

    private static final BoundedCache<String, Optional<LinearPattern>> COMPILED =
            new BoundedCache<>(
                    Math.min(10L * SIZE_MAX, Runtime.getRuntime().maxMemory() / 32 / SIZE_BYTES));

    private Patterns() {}

    static boolean canEvaluate(String regex) {
        return matches(regex, "", true) == matches(regex, "", false);
    }

    /// Whether the text contains a match.
    ///
    /// @param otherwise the result if the expression cannot be evaluated
    static boolean matches(String regex, String text, boolean otherwise) {
        Optional<LinearPattern> pattern = COMPILED.get(regex);
        if (pattern == null) {
            pattern = compile(regex);
            long size =
                    pattern.map(LinearPattern::size).orElse(regex.length())
                            + UNICODE_CLASS_SIZE * UNICODE_CLASS.matcher(regex).results().count();
            pattern = size > SIZE_MAX ? Optional.empty() : pattern;
            COMPILED.put(
                    regex, pattern, ENTRY_SIZE + (pattern.isPresent() ? size : regex.length()));
        }
        return pattern.map(each -> each.isFoundIn(text)).orElse(otherwise);
    }

    private static Optional<LinearPattern> compile(String regex) {
        try {
            return Optional.of(LinearPattern.compile(translate(regex)));
        } catch (LinearPattern.RejectedException _) {
            return Optional.empty();
        }
    }

    /// Rewrites the escapes of ECMA-262 that RE2 lacks, or defines for ASCII only.
    private static String translate(String regex) {
        var out = new StringBuilder();
        boolean isInClass = false;
        for (int i = 0; i < regex.length(); i++) {
            char each = regex.charAt(i);
            if (each != '\\' || i + 1 == regex.length()) {
                isInClass = each == '[' || (isInClass && each != ']');
                out.append(each);
                continue;
            }
            char escaped = regex.charAt(++i);
            if (escaped == 'u' && isCodePoint(regex, i + 1)) {
                out.append("\\x{").append(regex, i + 1, i + 1 + HEX_DIGITS).append('}');
                i += HEX_DIGITS;
            } else if (escaped == 's') {
                out.append(isInClass ? SPACES : "[" + SPACES + "]");
            } else {
                out.append(escaped == 'S' && !isInClass ? "[^" + SPACES + "]" : "\\" + escaped);
            }
        }
        return out.toString();
    }

    /// RE2 matches whole code points, so a pattern with a surrogate is left unevaluable.
    private static boolean isCodePoint(String regex, int at) {
        return at + HEX_DIGITS <= regex.length()
                && regex.substring(at, at + HEX_DIGITS).chars().allMatch(HexFormat::isHexDigit)
                && !Character.isSurrogate(
                        (char) HexFormat.fromHexDigits(regex, at, at + HEX_DIGITS));
    }
}
