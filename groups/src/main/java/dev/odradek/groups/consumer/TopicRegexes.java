package dev.odradek.groups.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Regular expressions of subscriptions, in RE2 syntax. RE2 matches in linear time, so a crafted
/// expression cannot tie up the node.
public final class TopicRegexes {
    private TopicRegexes() {}

    /// @return the syntax error in `regex`, or an empty string if it is valid
    static String syntaxError(String regex) {
        try {
            Pattern.compile(regex);
            return "";
        } catch (PatternSyntaxException e) {
            return e.getDescription();
        }
    }

    /// @param regexes valid regular expressions
    /// @return for each regular expression, the names that it matches in full
    public static Map<String, Set<String>> match(Set<String> regexes, Iterable<String> names) {
        var matches = new HashMap<String, Set<String>>();
        for (String regex : regexes) {
            Pattern pattern = Pattern.compile(regex);
            var matched = new HashSet<String>();
            for (String name : names) {
                if (pattern.matches(name)) {
                    matched.add(name);
                }
            }
            matches.put(regex, matched);
        }
        return matches;
    }
}
