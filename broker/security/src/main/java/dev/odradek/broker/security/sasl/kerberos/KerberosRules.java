package dev.odradek.broker.security.sasl.kerberos;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Maps a Kerberos principal to a short user name, using the first matching rule of
/// `sasl.kerberos.principal.to.local.rules`:
///
/// ```
/// rule = "DEFAULT"
///      | "RULE:[" components ":" text "]" [ "(" regex ")" ] [ "s/" regex "/" text "/" ["g"] ] ["/"] ["L" | "U"]
/// ```
///
/// In the `text` between the square brackets, `$0` is the principal's realm, and `$1` and `$2` are
/// its first and second components. `DEFAULT` returns the first component of a principal in this
/// node's default realm. Source: Kafka 4.3.1 KerberosShortNamer, KerberosRule.
public final class KerberosRules {
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    private final List<Rule> rules = new ArrayList<>();

    private interface Rule {
        /// @param parts the realm, followed by the components
        @Nullable String apply(List<String> parts);
    }

    /// @param defaultRealm the default realm of this node; empty if it has none
    /// @throws IllegalArgumentException if a rule is invalid, with a one-line message for operators
    KerberosRules(List<String> ruleTexts, String defaultRealm) {
        for (String text : ruleTexts) {
            rules.add(
                    text.equals("DEFAULT")
                            ? parts -> parts.get(0).equals(defaultRealm) ? parts.get(1) : null
                            : RewriteRule.parse(text));
        }
    }

    /// @param principal a full principal, such as `alice@REALM` or `kafka/host@REALM`
    /// @return the short name, or null if no rule produces a simple name
    @Nullable String name(String principal) {
        var matcher = PRINCIPAL.matcher(principal);
        if (!matcher.matches()) {
            return principal.contains("@") ? null : principal;
        }
        var parts = new ArrayList<String>(List.of(matcher.group(3), matcher.group(1)));
        if (matcher.group(2) != null) {
            parts.add(matcher.group(2));
        }
        for (Rule rule : rules) {
            String name = rule.apply(parts);
            if (name != null) {
                return name.contains("/") || name.contains("@") ? null : name;
            }
        }
        return null;
    }

    /// A rule of the `RULE:` form.
    ///
    /// @param text the name format, with references to the parts of the principal
    /// @param condition the pattern that the whole name must match; null if there is none
    /// @param searchPattern the pattern to replace in the name; null if there is none
    private record RewriteRule(
            int components,
            String text,
            @Nullable Pattern condition,
            @Nullable Pattern searchPattern,
            String replacement,
            boolean replaceAll,
            boolean lower,
            boolean upper)
            implements Rule {

        static RewriteRule parse(String rule) {
            var source = new RuleParser(rule);
            source.require("RULE:[");
            String count = source.until(':');
            if (!count.matches("\\d{1,9}")) {
                throw source.invalid("has no component count after RULE:[");
            }
            int components = Integer.parseInt(count);
            String text = source.until(']');
            if (!REFERENCE
                    .matcher(text)
                    .results()
                    .allMatch(found -> isPart(found.group(1), components))) {
                throw source.invalid(
                        "contains a reference other than $0 (the realm) and its "
                                + components
                                + " components");
            }
            Pattern condition = source.skip("(") ? source.regex(')') : null;
            Pattern searchPattern = null;
            String replacement = "";
            boolean replaceAll = false;
            if (source.skip("s/")) {
                searchPattern = source.regex('/');
                replacement = source.until('/');
                source.checkReplacement(searchPattern, replacement);
                replaceAll = source.skip("g");
            }
            source.skip("/");
            boolean lower = source.skip("L");
            boolean upper = !lower && source.skip("U");
            source.requireEnd();
            return new RewriteRule(
                    components,
                    text,
                    condition,
                    searchPattern,
                    replacement,
                    replaceAll,
                    lower,
                    upper);
        }

        private static boolean isPart(String digits, int components) {
            return digits.matches("\\d{1,9}") && Integer.parseInt(digits) <= components;
        }

        @Override
        public @Nullable String apply(List<String> parts) {
            if (parts.size() != components + 1) {
                return null;
            }
            var name = new StringBuilder();
            var references = REFERENCE.matcher(text);
            while (references.find()) {
                references.appendReplacement(name, "");
                name.append(parts.get(Integer.parseInt(references.group(1))));
            }
            String result = references.appendTail(name).toString();
            if (condition != null && !condition.matcher(result).matches()) {
                return null;
            }
            if (searchPattern != null) {
                var matcher = searchPattern.matcher(result);
                result =
                        replaceAll
                                ? matcher.replaceAll(replacement)
                                : matcher.replaceFirst(replacement);
            }
            return lower
                    ? result.toLowerCase(Locale.ENGLISH)
                    : upper ? result.toUpperCase(Locale.ENGLISH) : result;
        }
    }

    /// A cursor that parses the text of a rule from left to right.
    private static final class RuleParser {
        private final String rule;
        private int position;

        RuleParser(String rule) {
            this.rule = rule;
        }

        boolean skip(String expected) {
            boolean matches = rule.startsWith(expected, position);
            position += matches ? expected.length() : 0;
            return matches;
        }

        void require(String expected) {
            if (!skip(expected)) {
                throw invalid("does not start with " + expected);
            }
        }

        String until(char end) {
            int found = rule.indexOf(end, position);
            if (found < 0) {
                throw invalid("is missing " + end + " after \"" + rule.substring(position) + '"');
            }
            String text = rule.substring(position, found);
            position = found + 1;
            return text;
        }

        Pattern regex(char end) {
            String text = until(end);
            try {
                return Pattern.compile(text);
            } catch (PatternSyntaxException e) {
                throw invalid(
                        "has an invalid regular expression \""
                                + text
                                + "\": "
                                + e.getDescription());
            }
        }

        /// Validates the replacement now, because a reference to a missing group would otherwise
        /// only fail when a client authenticates.
        void checkReplacement(Pattern searchPattern, String replacement) {
            try {
                Pattern.compile("(?:" + searchPattern + ")|").matcher("").replaceFirst(replacement);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw invalid(
                        "has an invalid replacement \"" + replacement + "\": " + e.getMessage());
            }
        }

        void requireEnd() {
            if (position < rule.length()) {
                throw invalid("has unexpected trailing text \"" + rule.substring(position) + "\"");
            }
        }

        IllegalArgumentException invalid(String problem) {
            return new IllegalArgumentException(
                    "the rule "
                            + rule
                            + " "
                            + problem
                            + "; a rule is either DEFAULT or of the form"
                            + " RULE:[2:$1@$0](kafka@.*)s/@.*//L");
        }
    }
}
