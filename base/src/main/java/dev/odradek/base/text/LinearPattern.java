package dev.odradek.base.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/// A regular expression from a user, in RE2 syntax. No other class calls RE2/J, so that every
/// compilation is bounded.
///
/// A compilation may still take about a second, and a match takes up to [#size] steps for each
/// character. So neither may run on an event loop or a coordinator's queue for a client's pattern.
/// [MeteredText] can interrupt a match.
///
/// RE2/J recurses over nested parts, and over consecutive parts that can match the empty string.
/// Whether that fits a thread's stack depends on the JIT: even `.{0,1000}` can take 800 KB. A call
/// that overflows is therefore repeated on a stack that fits, so that every node has one result.
public final class LinearPattern {
    /// A pattern of this size takes about 15 MB while it is used.
    private static final int INSTRUCTIONS_MAX = 250_000;

    /// Allows a list of topics of the 32 KB that a request can carry.
    private static final int COMPILE_MICROS_MAX = 1_000_000;

    /// RE2/J needs at most one frame for each instruction. The largest frames take 400 bytes.
    private static final int STACK_BYTES_PER_INSTRUCTION = 1024;

    private static final int STACK_BYTES_MIN = 1 << 20;

    /// Thrown for a pattern that is invalid or too expensive.
    public static final class RejectedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RejectedException(String reason) {
            super(reason, null, false, false);
        }

        /// Returns a phrase for the author of the pattern.
        public String reason() {
            return String.valueOf(getMessage());
        }
    }

    private final Pattern pattern;

    private LinearPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /// @throws RejectedException if the expression is invalid or too expensive
    public static LinearPattern compile(String regex) {
        return compile(regex, false);
    }

    /// @throws RejectedException if the expression is invalid or too expensive
    public static LinearPattern compile(String regex, boolean ignoresCase) {
        PatternCost cost = PatternCost.of(regex, ignoresCase);
        if (cost.instructions() > INSTRUCTIONS_MAX) {
            throw new RejectedException("too many repetitions; use * or + instead of counts");
        }
        if (cost.micros() > COMPILE_MICROS_MAX) {
            throw new RejectedException(
                    "too expensive to compile; shorten it, or use fewer Unicode classes and ranges");
        }
        int flags = ignoresCase ? Pattern.CASE_INSENSITIVE : 0;
        try {
            return compileOnThisStack(regex, flags);
        } catch (StackOverflowError _) {
            return LargeStack.call(
                    stackBytes(cost.instructions()), () -> compileOnThisStack(regex, flags));
        }
    }

    private static LinearPattern compileOnThisStack(String regex, int flags) {
        try {
            return new LinearPattern(Pattern.compile(regex, flags));
        } catch (PatternSyntaxException e) {
            throw new RejectedException(e.getDescription());
        }
    }

    /// Estimates the time that [#compile(String)] would take, in microseconds.
    public static double compileCost(String regex) {
        return PatternCost.of(regex, false).micros();
    }

    /// Returns the number of instructions. Each takes about 60 bytes during a match.
    public int size() {
        return pattern.programSize();
    }

    /// Whether the whole text matches.
    public boolean matches(CharSequence text) {
        return run(text, true);
    }

    /// Whether a part of the text matches.
    public boolean isFoundIn(CharSequence text) {
        return run(text, false);
    }

    private boolean run(CharSequence text, boolean isWhole) {
        try {
            return runOnThisStack(text, isWhole);
        } catch (StackOverflowError _) {
            return LargeStack.call(stackBytes(size()), () -> runOnThisStack(text, isWhole));
        }
    }

    private boolean runOnThisStack(CharSequence text, boolean isWhole) {
        return isWhole ? pattern.matcher(text).matches() : pattern.matcher(text).find();
    }

    private static long stackBytes(double instructions) {
        return STACK_BYTES_MIN + STACK_BYTES_PER_INSTRUCTION * (long) instructions;
    }
}
