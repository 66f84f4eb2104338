package dev.odradek.broker.schema.json;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.text.LinearPattern;
import dev.odradek.base.text.PatternCost;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Steps;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The regular expressions of schemas. They run in linear time, so one with lookaround or
/// backreferences cannot be evaluated, and neither can a very large one. Thread-safe.
///
/// Each [Steps] pays for compiling the patterns that it uses, even if they are cached, so that no
/// result depends on earlier requests.
final class Patterns {
    private static final int SIZE_MAX = 50_000;
    private static final int ENTRY_SIZE = 50;

    /// The heap for one unit of size, which is an instruction.
    private static final int SIZE_BYTES = 100;

    /// Each `\p{L}` has its own table of ranges.
    private static final int UNICODE_CLASS_SIZE = 60;

    private static final int STEPS_PER_MICRO = 4;
    private static final int INSTRUCTIONS_PER_STEP = 16;

    private static final int HEX_DIGITS = 4;

    /// The characters of ECMA-262's `\s`, for use inside a character class.
    private static final String SPACES = "\\t-\\r\\p{Zs}\\x{2028}\\x{2029}\\x{FEFF}";

    private static final BoundedCache<String, Compiled> COMPILED =
            new BoundedCache<>(
                    Math.min(10L * SIZE_MAX, Runtime.getRuntime().maxMemory() / 32 / SIZE_BYTES));

    enum Result {
        FOUND,
        NOT_FOUND,
        /// The expression cannot be evaluated.
        UNKNOWN;

        boolean orElse(boolean assumption) {
            return this == UNKNOWN ? assumption : this == FOUND;
        }
    }

    /// @param pattern null if it cannot be evaluated
    /// @param size the memory that it takes, in instructions
    /// @param widthPerChar the instructions that each character can add to those that are active
    private record Compiled(
            @Nullable LinearPattern pattern, long size, long compileSteps, long widthPerChar) {}

    private Patterns() {}

    /// Searches the text for a match.
    ///
    /// @throws DecodingException if that could take more steps than are left
    static Result find(String regex, String text, Steps steps) {
        steps.takeForText(regex);
        Compiled compiled =
                steps.recall(regex) instanceof Compiled known ? known : payFor(regex, steps);
        LinearPattern pattern = compiled.pattern();
        // Each character of an expression becomes at most two instructions, apart from counts.
        long width =
                pattern == null
                        ? 0
                        : Math.min(
                                pattern.size(),
                                2L * regex.length()
                                        + compiled.widthPerChar() * (text.length() + 1));
        steps.take(1 + (text.length() + 1L) * width / INSTRUCTIONS_PER_STEP);
        if (pattern == null) {
            return Result.UNKNOWN;
        }
        return pattern.isFoundIn(text) ? Result.FOUND : Result.NOT_FOUND;
    }

    private static Compiled payFor(String regex, Steps steps) {
        Compiled compiled = COMPILED.get(regex);
        if (compiled == null) {
            compiled = compile(regex);
            COMPILED.put(regex, compiled, compiled.size());
        }
        steps.take(compiled.compileSteps());
        steps.remember(regex, compiled, SIZE_BYTES * compiled.size());
        return compiled;
    }

    private static Compiled compile(String regex) {
        long tablesSize = UNICODE_CLASS_SIZE * PatternCost.unicodeClasses(regex);
        if (regex.length() + tablesSize > SIZE_MAX) {
            return unevaluable(regex, JsonCost.ofText(regex));
        }
        String translated = translate(regex);
        PatternCost cost = PatternCost.of(translated);
        // The estimate itself takes about a step for each character.
        long steps = translated.length();
        if (cost.isTooSlow()) {
            return unevaluable(regex, steps);
        }
        steps += (long) (STEPS_PER_MICRO * cost.micros());
        try {
            var pattern = LinearPattern.compile(cost);
            long size = pattern.size() + tablesSize;
            return size > SIZE_MAX
                    ? unevaluable(regex, steps)
                    : new Compiled(pattern, ENTRY_SIZE + size, steps, cost.widthPerChar());
        } catch (LinearPattern.RejectedException _) {
            return unevaluable(regex, steps);
        }
    }

    private static Compiled unevaluable(String regex, long steps) {
        return new Compiled(null, ENTRY_SIZE + 2L * regex.length() / SIZE_BYTES, steps, 0);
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
