package dev.odradek.broker.console.records;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds plain texts of which every match of an RE2 pattern contains at least one. Most records can
/// then be rejected without running the pattern, which is about a hundred times slower.
final class RequiredTexts {
    /// The syntax that is not analyzed: flags, named groups and classes, and long escapes.
    private static final Pattern UNSUPPORTED =
            Pattern.compile("\\(\\?[^:]|\\[:|\\\\[^dDsSwWbBAzafnrtv\\p{Punct}]");

    /// Matches a class, an escape, the start of a group or a character, and its repetition.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(\\[\\^?+]?+(?:\\\\.|[^]])*+]|\\\\.|\\(\\?:|.)((?:[*+?]|\\{\\d+(?:,\\d*)?})*+)",
                    Pattern.DOTALL);

    /// Matches an ASCII character that stands for itself. Other characters can have case variants
    /// that [TextMatcher] does not find.
    private static final Pattern LITERAL = Pattern.compile("\\\\\\p{Punct}|[ -~&&[^.^$]]");

    private final Matcher tokens;

    private RequiredTexts(String pattern) {
        this.tokens = TOKEN.matcher(pattern);
    }

    /// Returns an empty list if no such texts are known.
    ///
    /// @param pattern valid RE2 syntax
    static List<String> of(String pattern) {
        return UNSUPPORTED.matcher(pattern).find()
                ? List.of()
                : new RequiredTexts(pattern).alternatives();
    }

    /// Reads up to the end of the current group, or of the pattern.
    private List<String> alternatives() {
        var texts = new ArrayList<String>();
        boolean isKnown = true;
        do {
            List<String> ofBranch = branch();
            isKnown &= !ofBranch.isEmpty();
            texts.addAll(ofBranch);
        } while (tokens.hasMatch() && atom().equals("|"));
        return isKnown ? texts : List.of();
    }

    /// Reads up to the end of one alternative, and returns its most selective texts.
    private List<String> branch() {
        List<String> best = List.of();
        var run = new StringBuilder();
        while (tokens.find() && !atom().equals("|") && !atom().equals(")")) {
            String atom = atom();
            if (atom.startsWith("(")) {
                List<String> ofGroup = alternatives();
                best = isOptional() ? best : longer(best, ofGroup);
                run.setLength(0);
            } else if (LITERAL.matcher(atom).matches() && !isOptional()) {
                run.append(atom.charAt(atom.length() - 1));
                best = longer(best, List.of(run.toString()));
                if (!repetition().isEmpty()) {
                    run.setLength(0);
                }
            } else {
                run.setLength(0);
            }
        }
        return best;
    }

    private String atom() {
        return tokens.group(1);
    }

    private String repetition() {
        return tokens.group(2);
    }

    /// Whether the last token may be absent from a match. Any count is assumed to allow that.
    private boolean isOptional() {
        return !repetition().isEmpty() && !repetition().equals("+");
    }

    private static List<String> longer(List<String> one, List<String> other) {
        return shortestLength(other) > shortestLength(one) ? other : one;
    }

    private static int shortestLength(List<String> texts) {
        return texts.stream().mapToInt(String::length).min().orElse(0);
    }
}
