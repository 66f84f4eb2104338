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
        return compile(PatternCost.of(regex));
    }

    /// Compiles the expression of an estimate.
    ///
    /// @throws RejectedException if the expression is invalid or too expensive
    public static LinearPattern compile(PatternCost cost) {
        if (cost.instructions() > INSTRUCTIONS_MAX) {
            throw new RejectedException("too many repetitions; use * or + instead of counts");
        }
        if (cost.isTooSlow()) {
            throw new RejectedException(
                    "too expensive to compile; shorten it, or use fewer Unicode classes and ranges");
        }
        try {
            return compileOnThisStack(cost);
        } catch (StackOverflowError _) {
            return LargeStack.call(stackBytes(cost.instructions()), () -> compileOnThisStack(cost));
        }
    }

    private static LinearPattern compileOnThisStack(PatternCost cost) {
        int flags = cost.ignoresCase() ? Pattern.CASE_INSENSITIVE : 0;
        try {
            return new LinearPattern(Pattern.compile(cost.regex(), flags));
        } catch (PatternSyntaxException e) {
            throw new RejectedException(e.getDescription());
        }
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
