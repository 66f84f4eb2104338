package dev.odradek.base.text;

import java.util.regex.Pattern;

/// Matches regular expressions with a budget of character reads that is shared by all inputs,
/// because some expressions would otherwise backtrack almost forever.
public final class BoundedRegexMatcher {
    private static final long BASE_READ_BUDGET = 1_000_000;

    /// The extra budget per input character, so that many inputs do not exhaust the budget of a
    /// harmless expression.
    private static final long READS_PER_CHARACTER = 100;

    /// Shorter expressions stay as they are, because an anchor makes a leading quantifier valid.
    private static final int UNANCHORED_LENGTH_MAX = 500;

    /// Thrown if the expression has exhausted the budget.
    public static final class BudgetExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BudgetExceededException() {
            super("the expression takes too long", null, false, false);
        }
    }

    private final MeteredText text = new MeteredText(this::checkBudget);
    private long readBudget = BASE_READ_BUDGET;

    /// Compiles an expression for [#matches]. For one that is a single literal, the JDK prepares a
    /// search in quadratic time, which takes seconds at 32 KB. An anchor prevents that.
    ///
    /// @throws java.util.regex.PatternSyntaxException if the expression is invalid
    public static Pattern compile(String regex) {
        return Pattern.compile(regex.length() > UNANCHORED_LENGTH_MAX ? "\\A" + regex : regex);
    }

    /// @throws BudgetExceededException if matching exhausts the budget
    public boolean matches(Pattern pattern, String next) {
        readBudget += READS_PER_CHARACTER * next.length();
        boolean isMatch = pattern.matcher(text.of(next)).matches();
        checkBudget();
        return isMatch;
    }

    private void checkBudget() {
        if (text.reads() > readBudget) {
            throw new BudgetExceededException();
        }
    }
}
