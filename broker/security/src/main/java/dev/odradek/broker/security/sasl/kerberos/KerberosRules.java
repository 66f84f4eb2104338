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
/// In the first text, `$0` is the realm, and `$1` and `$2` are the components before it. `DEFAULT`
/// returns the first component of a principal in this node's default realm. Source: Kafka 4.3.1
/// KerberosShortNamer, KerberosRule.
public final class KerberosRules {
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    private final List<Rule> rules = new ArrayList<>();

    private interface Rule {
        /// @param parts the realm, followed by the components
        @Nullable String apply(List<String> parts);
    }

    /// @param ownRealm the default realm of this node; empty if it has none
    /// @throws IllegalArgumentException if a rule is invalid, with a one-line message for operators
    KerberosRules(List<String> texts, String ownRealm) {
        for (String text : texts) {
            rules.add(
                    text.equals("DEFAULT")
                            ? parts -> parts.get(0).equals(ownRealm) ? parts.get(1) : null
                            : Rewriting.read(text));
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
    /// @param searched the pattern to replace in the name; null if there is none
    private record Rewriting(
            int components,
            String text,
            @Nullable Pattern condition,
            @Nullable Pattern searched,
            String replacement,
            boolean everywhere,
            boolean lower,
            boolean upper)
            implements Rule {

        static Rewriting read(String rule) {
            var source = new Source(rule);
            source.require("RULE:[");
            String count = source.until(':');
            if (!count.matches("\\d{1,9}")) {
                throw source.wrong("has no component count after RULE:[");
            }
            int components = Integer.parseInt(count);
            String text = source.until(']');
            if (!REFERENCE
                    .matcher(text)
                    .results()
                    .allMatch(found -> isPart(found.group(1), components))) {
                throw source.wrong(
                        "contains a reference other than $0 (the realm) and its " + components + " components");
            }
            Pattern condition = source.skip("(") ? source.regex(')') : null;
            Pattern searched = null;
            String replacement = "";
            boolean everywhere = false;
            if (source.skip("s/")) {
                searched = source.regex('/');
                replacement = source.until('/');
                source.checkReplacement(searched, replacement);
                everywhere = source.skip("g");
            }
            source.skip("/");
            boolean lower = source.skip("L");
            boolean upper = !lower && source.skip("U");
            source.requireEnd();
            return new Rewriting(
                    components, text, condition, searched, replacement, everywhere, lower, upper);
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
            String made = references.appendTail(name).toString();
            if (condition != null && !condition.matcher(made).matches()) {
                return null;
            }
            if (searched != null) {
                var matcher = searched.matcher(made);
                made =
                        everywhere
                                ? matcher.replaceAll(replacement)
                                : matcher.replaceFirst(replacement);
            }
            return lower
                    ? made.toLowerCase(Locale.ENGLISH)
                    : upper ? made.toUpperCase(Locale.ENGLISH) : made;
        }
    }

    /// A cursor that parses the text of a rule from left to right.
    private static final class Source {
        private final String rule;
        private int at;

        Source(String rule) {
            this.rule = rule;
        }

        boolean skip(String expected) {
            boolean isThere = rule.startsWith(expected, at);
            at += isThere ? expected.length() : 0;
            return isThere;
        }

        void require(String expected) {
            if (!skip(expected)) {
                throw wrong("does not start with " + expected);
            }
        }

        String until(char end) {
            int found = rule.indexOf(end, at);
            if (found < 0) {
                throw wrong("is missing " + end + " after \"" + rule.substring(at) + '"');
            }
            String text = rule.substring(at, found);
            at = found + 1;
            return text;
        }

        Pattern regex(char end) {
            String text = until(end);
            try {
                return Pattern.compile(text);
            } catch (PatternSyntaxException e) {
                throw wrong("has an invalid regular expression \"" + text + "\": " + e.getDescription());
            }
        }

        /// Validates the replacement now, because a reference to a missing group would otherwise
        /// only fail when a client authenticates.
        void checkReplacement(Pattern searched, String replacement) {
            try {
                Pattern.compile("(?:" + searched + ")|").matcher("").replaceFirst(replacement);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw wrong("has an invalid replacement \"" + replacement + "\": " + e.getMessage());
            }
        }

        void requireEnd() {
            if (at < rule.length()) {
                throw wrong("has unexpected trailing text \"" + rule.substring(at) + "\"");
            }
        }

        IllegalArgumentException wrong(String what) {
            return new IllegalArgumentException(
                    "the rule " + rule + " " + what + "; a rule is either DEFAULT or of the form" + " RULE:[2:$1@$0](kafka@.*)s/@.*//L");
        }
    }
}
