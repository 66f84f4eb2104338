package dev.odradek.broker.security.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes the short name of a client out of the subject of its certificate, by the first rule of
/// `ssl.principal.mapping.rules` that matches the whole subject:
///
/// ```
/// rules = rule ("," rule)*
/// rule  = "DEFAULT" | "RULE:" pattern "/" replacement "/" ("L" | "U")?
/// ```
///
/// A slash within pattern or replacement has a backslash before it. `L` and `U` make the name lower
/// or upper case. Source: KIP-371, Kafka SslPrincipalMapper.
final class PrincipalMapping {
    private static final String TEXT = "((?:\\\\.|[^\\\\/])*+)";
    private static final Pattern RULE =
            Pattern.compile(
                    "\\s*(?:(DEFAULT)|RULE:" + TEXT + "/" + TEXT + "/([LU]?)|)\\s*(?:,\\s*|$)");

    /// A reference to a group, or anything else that a backslash shields from being one.
    private static final Pattern REFERENCE = Pattern.compile("\\\\.|\\$([1-9])");

    private final List<Rule> mapped = new ArrayList<>();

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
            String name = matcher.replaceAll(replacement);
            return switch (letterCase) {
                case "L" -> name.toLowerCase(Locale.ENGLISH);
                case "U" -> name.toUpperCase(Locale.ENGLISH);
                default -> name;
            };
        }
    }

    /// @param rules as in the setting
    /// @throws IllegalArgumentException when one of them is none, with a line for people
    PrincipalMapping(String rules) {
        String text = rules.trim();
        Matcher matcher = RULE.matcher(text);
        int at = 0;
        do {
            matcher.region(at, text.length());
            if (!matcher.lookingAt()) {
                throw new IllegalArgumentException(
                        "no rule begins at \""
                                + text.substring(at)
                                + "\"; rules are DEFAULT or RULE:pattern/replacement/, with L or U"
                                + " behind, and commas between them");
            }
            add(matcher);
            at = matcher.end();
        } while (at < text.length());
    }

    private void add(Matcher matcher) {
        if (matcher.group(1) != null) {
            mapped.add(new Rule(null, "", ""));
        } else if (matcher.group(2) != null) {
            Pattern pattern = Pattern.compile(matcher.group(2));
            mapped.add(new Rule(pattern, literal(matcher.group(3), pattern), matcher.group(4)));
        }
    }

    /// The replacement with references to groups that the pattern does not have as plain text.
    private static String literal(String replacement, Pattern pattern) {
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

    /// The name of the client whose certificate has this subject, in the form of RFC 2253; null
    /// when no rule makes one, or the one that matches names a group that it does not have.
    @Nullable String name(String subject) {
        for (Rule rule : mapped) {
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
