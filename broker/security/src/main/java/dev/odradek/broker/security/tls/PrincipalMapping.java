package dev.odradek.broker.security.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps the subject of a client certificate to a short name, using the first rule of
/// `ssl.principal.mapping.rules` that matches the whole subject:
///
/// ```
/// rules = rule ("," rule)*
/// rule  = "DEFAULT" | "RULE:" pattern "/" replacement "/" ("L" | "U")?
/// ```
///
/// A slash in a pattern or replacement is escaped with a backslash. `L` and `U` convert the name to
/// lower or upper case. Source: KIP-371, Kafka SslPrincipalMapper.
final class PrincipalMapping {
    private static final String TEXT = "((?:\\\\.|[^\\\\/])*+)";
    private static final Pattern RULE =
            Pattern.compile(
                    "\\s*(?:(DEFAULT)|RULE:" + TEXT + "/" + TEXT + "/([LU]?)|)\\s*(?:,\\s*|$)");

    /// Matches a group reference, or any backslash escape, so that an escaped `$` is not taken for
    /// a reference.
    private static final Pattern REFERENCE = Pattern.compile("\\\\.|\\$([1-9])");

    private final List<Rule> parsedRules = new ArrayList<>();

    /// @param pattern null for DEFAULT
    private record Rule(@Nullable Pattern pattern, String replacement, String letterCase) {
        @Nullable String apply(String subject) {
            if (pattern == null) {
                return subject;
            }
            Matcher matcher = pattern.matcher(subject);
            if (!matcher.matches()) {
                return null;
            }
            // This searches again, so a pattern without anchors may match less than the subject.
            // Kafka 4.4 does the same, and all nodes of a cluster must agree on a client's name.
            String name = matcher.replaceAll(replacement);
            return switch (letterCase) {
                case "L" -> name.toLowerCase(Locale.ENGLISH);
                case "U" -> name.toUpperCase(Locale.ENGLISH);
                default -> name;
            };
        }
    }

    /// @param rules the value of the setting
    /// @throws IllegalArgumentException if a rule is invalid, with a one-line message for operators
    PrincipalMapping(String rules) {
        String text = rules.trim();
        Matcher matcher = RULE.matcher(text);
        int at = 0;
        do {
            matcher.region(at, text.length());
            if (!matcher.lookingAt()) {
                throw new IllegalArgumentException(
                        "invalid rule at \""
                                + text.substring(at)
                                + "\"; rules are separated by commas, and each is DEFAULT or"
                                + " RULE:pattern/replacement/, optionally followed by L or U");
            }
            add(matcher);
            at = matcher.end();
        } while (at < text.length());
    }

    private void add(Matcher matcher) {
        if (matcher.group(1) != null) {
            parsedRules.add(new Rule(null, "", ""));
        } else if (matcher.group(2) != null) {
            Pattern pattern = Pattern.compile(matcher.group(2));
            parsedRules.add(
                    new Rule(
                            pattern,
                            escapeMissingGroups(matcher.group(3), pattern),
                            matcher.group(4)));
        }
    }

    /// Escapes references to groups that the pattern does not have, so that they are treated as
    /// literal text.
    private static String escapeMissingGroups(String replacement, Pattern pattern) {
        int groups = pattern.matcher("").groupCount();
        return groups == 0
                ? replacement
                : REFERENCE
                        .matcher(replacement)
                        .replaceAll(found -> {
                            boolean missing =
                                    found.group(1) != null
                                            && Integer.parseInt(found.group(1)) > groups;
                            return Matcher.quoteReplacement(
                                    missing ? "\\" + found.group() : found.group());
                        });
    }

    /// Returns the name for a certificate subject in RFC 2253 form. Returns null if no rule
    /// matches, or if the matching rule refers to a group that does not exist.
    @Nullable String name(String subject) {
        for (Rule rule : parsedRules) {
            try {
                String name = rule.apply(subject);
                if (name != null) {
                    return name;
                }
            } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
                return null;
            }
        }
        return null;
    }
}
