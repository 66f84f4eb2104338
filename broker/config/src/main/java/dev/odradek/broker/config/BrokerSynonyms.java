package dev.odradek.broker.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Synonyms of broker settings, including per-listener names.
///
/// Source: Kafka DynamicBrokerConfig.brokerConfigSynonyms.
public final class BrokerSynonyms {
    private static final List<List<String>> FAMILIES =
            List.of(
                    List.of("log.roll.ms", "log.roll.hours"),
                    List.of("log.roll.jitter.ms", "log.roll.jitter.hours"),
                    List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"));
    // These synonyms apply in one direction only: the scheduler interval is the default of the
    // flush interval, but is also a setting of its own.
    private static final List<String> FLUSH =
            List.of("log.flush.interval.ms", "log.flush.scheduler.interval.ms");
    private static final Pattern LISTENER_PREFIXED =
            Pattern.compile("listener\\.name\\.[^.]*\\.(.*)");
    private static final List<String> PER_MECHANISM =
            List.of(
                    "sasl.jaas.config",
                    "sasl.login.callback.handler.class",
                    "sasl.login.class",
                    "sasl.server.callback.handler.class",
                    "connections.max.reauth.ms");

    private static final Pattern OAUTH = Pattern.compile("oauthbearer\\.(sasl\\..*)");

    private BrokerSynonyms() {}

    /// Returns the name and its synonyms in order of precedence. A listener prefix is not removed.
    public static List<String> of(String name) {
        for (List<String> family : FAMILIES) {
            if (family.contains(name)) {
                return family;
            }
        }
        return name.equals(FLUSH.getFirst()) ? FLUSH : List.of(name);
    }

    /// Like [#of], but a name with a listener prefix is followed by its base name.
    public static List<String> withListeners(String name) {
        String base = baseName(name);
        return base.equals(name) ? of(name) : List.of(name, base);
    }

    /// Returns the name without its `listener.name.X.` prefix and SASL mechanism prefix, if any.
    public static String baseName(String name) {
        Matcher matcher = LISTENER_PREFIXED.matcher(name);
        if (!matcher.matches()) {
            return name;
        }
        String suffix = matcher.group(1);
        Matcher oauth = OAUTH.matcher(suffix);
        return PER_MECHANISM.stream()
                .filter(suffix::endsWith)
                .findFirst()
                .orElseGet(() -> oauth.matches() ? oauth.group(1) : suffix);
    }

    /// Returns whether the name has a listener prefix.
    static boolean hasListenerPrefix(String name) {
        return LISTENER_PREFIXED.matcher(name).matches();
    }
}
