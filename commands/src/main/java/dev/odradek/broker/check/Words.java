package dev.odradek.broker.check;

import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Splits a message into the words that may be names of settings or classes.
final class Words {
    private static final Pattern WORD = Pattern.compile("[\\w$-]+(?:\\.[\\w$-]+)*");

    private Words() {}

    static Set<String> of(String message) {
        return WORD.matcher(message).results().map(MatchResult::group).collect(Collectors.toSet());
    }
}
