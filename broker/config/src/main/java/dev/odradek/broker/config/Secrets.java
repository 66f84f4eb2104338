package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.UrlText;
import dev.odradek.broker.config.table.Settings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Removes secrets from messages. The node's own messages quote no passwords, but those of
/// plug-ins, libraries and the JVM may, and any message may quote a URL, or a value from a config
/// provider.
public final class Secrets {
    /// Matches the names of plug-in settings, system properties and JAAS options that hold secrets.
    private static final Pattern SECRET_NAME =
            Pattern.compile(
                    "(?i).*(passw(or)?d|secret|passphrase|credentials?|token|[._-]key|apikey"
                            + "|user\\.info|key\\.id|credentials\\.json|connection\\.string)|user_.*");

    private static final Pattern JAAS_OPTION =
            Pattern.compile("([\\w.-]+)\\s*=\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s;]+))");

    /// The replacement of each secret. Longer secrets come first, because they may contain others.
    private final Map<String, String> replacements =
            new TreeMap<>(
                    Comparator.comparingInt(String::length)
                            .reversed()
                            .thenComparing(Comparator.naturalOrder()));

    /// Adds the values of the password settings, and of other names that suggest a secret.
    public void addAll(Map<String, String> values) {
        values.forEach((name, value) -> {
            if (isSecret(name)) {
                add(value, Password.HIDDEN);
            }
            if (name.endsWith("jaas.config")) {
                addJaasOptions(value);
            }
        });
    }

    /// Whether a name is that of a password setting, or suggests a secret.
    public static boolean isSecret(String name) {
        Setting<?> setting = Settings.find(Scope.BROKER, BrokerSynonyms.baseName(name));
        return setting == null ? SECRET_NAME.matcher(name).matches() : setting.isSensitive();
    }

    /// Returns what a message may show of an unexpected command-line argument. After the override
    /// of a secret, the argument may be its rest, if the user did not quote it for the shell.
    ///
    /// @param overrides the `key=value` arguments before it
    public static String shownArgument(String argument, List<String> overrides) {
        return !overrides.isEmpty() && isSecret(overrides.getLast().split("=", 2)[0])
                ? Password.HIDDEN
                : argument.split("=", 2)[0];
    }

    private void addJaasOptions(String entry) {
        for (MatchResult option : JAAS_OPTION.matcher(entry).results().toList()) {
            if (SECRET_NAME.matcher(option.group(1)).matches()) {
                Stream.of(option.group(2), option.group(3), option.group(4))
                        .filter(Objects::nonNull)
                        .forEach(value -> add(value, Password.HIDDEN));
            }
        }
    }

    /// Adds the values that came from config providers. They are shown as their variables.
    public void addVariables(Map<String, String> written, Map<String, String> resolved) {
        written.forEach((name, text) -> {
            String value = resolved.getOrDefault(name, text);
            // Small numbers and booleans are no secrets, and occur in unrelated messages.
            if (!value.equals(text) && !value.matches("-?\\d{1,3}|true|false")) {
                add(value, text);
            }
        });
    }

    private void add(String secret, String replacement) {
        if (!secret.isBlank()) {
            replacements.putIfAbsent(onOneLine(secret.strip()), replacement);
        }
    }

    /// Returns the message on one line. Secrets are compared in that form too, because the lines of
    /// a message that quotes a PEM key may already have been joined.
    public String hide(String message) {
        String hidden = onOneLine(message);
        for (Map.Entry<String, String> each : replacements.entrySet()) {
            if (hidden.contains(each.getKey())) {
                // Only whole words are replaced. Otherwise a password such as "kafka" would garble
                // paths and class names, and could be guessed from them.
                String word = "(?<![\\w./-])" + Pattern.quote(each.getKey()) + "(?![\\w-]|\\.\\w)";
                hidden = hidden.replaceAll(word, Matcher.quoteReplacement(each.getValue()));
            }
        }
        return UrlText.shownIn(hidden);
    }

    private static String onOneLine(String text) {
        return text.replaceAll("\\s*\\R\\s*", " ");
    }
}
