package dev.odradek.broker.config;

import dev.odradek.broker.config.file.ConfigProviders;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.NodeSettings;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The values of `${provider:path:key}` variables in dynamic broker settings (KIP-421). The
/// metadata log stores the variable, and each node resolves it with the providers defined in its
/// file, the cluster defaults and its own dynamic settings. Immutable.
public final class DynamicVariables {
    /// An instance with no environment variables and no custom providers. Both are available only
    /// in a running node.
    static final DynamicVariables NONE = new DynamicVariables(Map.of(), null, Map.of(), Map.of());

    private static final String VALUE = "value";

    private final Map<String, String> environment;
    private final ValueSource.@Nullable Factory plugins;

    /// Resolved values, keyed by the stored text that contains the variables.
    private final Map<String, String> resolved;

    /// Resolved values that must not appear in messages, keyed by the stored text.
    private final Map<String, String> confidential;

    private DynamicVariables(
            Map<String, String> environment,
            ValueSource.@Nullable Factory plugins,
            Map<String, String> resolved,
            Map<String, String> confidential) {
        this.environment = environment;
        this.plugins = plugins;
        this.resolved = resolved;
        this.confidential = confidential;
    }

    /// @param environment the environment variables of the process, for the environment variable
    ///   provider
    /// @param plugins creates the providers that are not built in
    static DynamicVariables of(Map<String, String> environment, ValueSource.Factory plugins) {
        return new DynamicVariables(environment, plugins, Map.of(), Map.of());
    }

    /// Returns whether the stored text of a setting may contain a variable.
    public static boolean occurIn(String text) {
        return text.contains("${");
    }

    public static boolean occurIn(Map<String, String> stored) {
        for (String text : stored.values()) {
            if (occurIn(text)) {
                return true;
            }
        }
        return false;
    }

    /// Whether a setting defines config providers.
    public static boolean definesProviders(String name) {
        return name.startsWith(NodeSettings.CONFIG_PROVIDERS.name());
    }

    /// Queries the providers again, which may block. Each value is resolved separately, so a
    /// provider that fails affects only the settings that use it. Those settings keep their
    /// previous value, if any.
    ///
    /// @param onFailure receives the name of each setting whose provider failed, and the reason
    public DynamicVariables resolve(
            Map<String, String> file,
            Map<String, String> clusterDefaults,
            Map<String, String> ownOverrides,
            BiConsumer<String, String> onFailure) {
        if (!occurIn(clusterDefaults) && !occurIn(ownOverrides)) {
            return resolved.isEmpty()
                    ? this
                    : new DynamicVariables(environment, plugins, Map.of(), Map.of());
        }
        Map<String, String> definitions = new HashMap<>(file);
        definitions.putAll(clusterDefaults);
        definitions.putAll(ownOverrides);
        definitions.keySet().removeIf(name -> !definesProviders(name));

        Map<String, String> values = new HashMap<>();
        Map<String, String> hidden = new HashMap<>();
        for (Map<String, String> layer : List.of(clusterDefaults, ownOverrides)) {
            layer.forEach((name, text) -> {
                if (!occurIn(text) || definesProviders(name)) {
                    return;
                }
                String value = values.get(text);
                try {
                    value = value == null ? query(definitions, text) : value;
                } catch (InvalidSettingException e) {
                    onFailure.accept(name, e.line());
                    value = apply(text);
                }
                if (!value.equals(text)) {
                    values.put(text, value);
                    if (isConfidential(name, value)) {
                        hidden.put(text, value);
                    }
                }
            });
        }
        return new DynamicVariables(environment, plugins, Map.copyOf(values), Map.copyOf(hidden));
    }

    /// The message for a setting whose provider failed.
    public static String failure(String name, String reason) {
        return "Failed to resolve the variables in " + name + ": " + reason;
    }

    /// Resolves the variables in one setting's text. Opens only the providers that the text refers
    /// to.
    private String query(Map<String, String> definitions, String text) {
        String providers = NodeSettings.CONFIG_PROVIDERS.name();
        Map<String, String> values = new HashMap<>(definitions);
        values.put(
                providers,
                SettingType.parseList(definitions.getOrDefault(providers, "").trim()).stream()
                        .filter(provider -> text.contains("${" + provider + ":"))
                        .distinct()
                        .collect(Collectors.joining(",")));
        values.put(VALUE, text);
        return ConfigProviders.resolve(
                        values,
                        environment,
                        plugins == null ? DynamicVariables::noPlugins : plugins)
                .getOrDefault(VALUE, text);
    }

    private static ValueSource noPlugins(
            String setting, String className, Map<String, String> parameters) {
        throw InvalidSettingException.of(
                setting, className, "only the built-in providers are available here");
    }

    /// Returns whether a resolved value must be redacted from messages. Passwords need no redaction
    /// because messages never quote them. A valid number or boolean is not confidential because
    /// clients need it.
    private static boolean isConfidential(String name, String value) {
        Setting<?> setting = DynamicRules.find(BrokerSynonyms.baseName(name));
        return setting == null
                || !(setting.isSensitive()
                        || (setting.type().isScalar() && setting.tryParse(value) != null));
    }

    /// Returns the resolved value of a stored text, or the text itself if no provider resolves a
    /// variable in it.
    public String apply(String text) {
        return resolved.getOrDefault(text, text);
    }

    public Map<String, String> apply(Map<String, String> stored) {
        if (resolved.isEmpty()) {
            return stored;
        }
        Map<String, String> values = new TreeMap<>(stored);
        values.replaceAll((_, text) -> apply(text));
        return values;
    }

    /// Returns the message, or a substitute if it shares a word with a confidential value. Messages
    /// quote values in many forms, such as one entry of a list or a normalized path, so replacing
    /// only the value would not be safe.
    String redact(String message) {
        return redact(message, this);
    }

    /// Redacts a message that may also quote values from before an update.
    public String redact(String message, DynamicVariables before) {
        Set<String> quoted = new TreeSet<>();
        BiConsumer<String, String> check =
                (text, value) -> {
                    boolean sharesWord = words(message).stream().anyMatch(words(value)::contains);
                    if (sharesWord || (!value.isBlank() && message.contains(value.trim()))) {
                        quoted.add(text);
                    }
                };
        confidential.forEach(check);
        before.confidential.forEach(check);
        return quoted.isEmpty()
                ? message
                : "The configuration is invalid. The reason is not shown because it may reveal the value of "
                        + String.join(", ", quoted)
                        + "; validate the change without variables to see it";
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
