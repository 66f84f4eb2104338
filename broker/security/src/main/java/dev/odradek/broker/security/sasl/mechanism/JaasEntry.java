package dev.odradek.broker.security.sasl.mechanism;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a JAAS configuration says for one login module. Names of Kafka's modules only tell which of
/// the mechanisms here is meant: nothing is loaded by them.
public record JaasEntry(Module module, Map<String, String> options) {

    /// The login modules that are understood, under the names that Kafka's users write.
    public enum Module {
        PLAIN("org.apache.kafka.common.security.plain.PlainLoginModule"),
        SCRAM("org.apache.kafka.common.security.scram.ScramLoginModule"),
        OAUTHBEARER("org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"),
        KERBEROS("com.sun.security.auth.module.Krb5LoginModule"),
        /// Any other class; it is loaded where a mechanism needs it.
        OF_USER("");

        private final String className;

        Module(String className) {
            this.className = className;
        }

        static Module of(String className) {
            for (Module module : values()) {
                if (module.className.equals(className)) {
                    return module;
                }
            }
            return OF_USER;
        }
    }

    public JaasEntry {
        options = Map.copyOf(options);
    }

    /// The first value of an option among some entries; null when none has it.
    public static @Nullable String option(List<JaasEntry> entries, String name) {
        for (JaasEntry entry : entries) {
            String value = entry.options.get(name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /// The options whose names have a prefix, with the first value of each among some entries.
    public static Map<String, String> options(List<JaasEntry> entries, String prefix) {
        Map<String, String> options = new TreeMap<>();
        entries.reversed().forEach(entry -> options.putAll(entry.options));
        options.keySet().removeIf(name -> !name.startsWith(prefix));
        return options;
    }

    /// Without the values, which are secrets.
    @Override
    public String toString() {
        return module + " with " + options.keySet();
    }
}
