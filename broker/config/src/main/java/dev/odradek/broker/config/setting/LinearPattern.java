package dev.odradek.broker.config.setting;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Predicate;

/// A regular expression in a setting. It has RE2 syntax, so that matching takes linear time.
public final class LinearPattern {
    /// RE2/J expands counted repeats when it compiles, so nested ones could exhaust the heap.
    static final int REPEATS_MAX = 1_000;

    private LinearPattern() {}

    /// Returns a test of whole texts, or empty if the expression is invalid. An empty expression
    /// matches nothing.
    public static Optional<Predicate<String>> compile(String regex) {
        return regex.isEmpty() ? Optional.of(_ -> false) : Re2.compile(regex);
    }

    /// Loaded only if an expression is set, which keeps the library out of a node's startup.
    private static final class Re2 {
        static Optional<Predicate<String>> compile(String regex) {
            try {
                return Optional.of(Pattern.compile(regex)::matches);
            } catch (PatternSyntaxException | StackOverflowError _) {
                return Optional.empty();
            }
        }
    }
}
