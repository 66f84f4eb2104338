package dev.odradek.broker.security.sasl.mechanism;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One login module of a JAAS configuration, with its options. The class names of Kafka's modules
/// only select a built-in mechanism; these classes are not loaded.
public record JaasEntry(Module module, Map<String, String> options) {

    /// The recognized login modules, with the class names that Kafka configurations use.
    public enum Module {
        PLAIN("org.apache.kafka.common.security.plain.PlainLoginModule"),
        SCRAM("org.apache.kafka.common.security.scram.ScramLoginModule"),
        OAUTHBEARER("org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"),
        KERBEROS("com.sun.security.auth.module.Krb5LoginModule"),
        /// Any other class. It is loaded if a mechanism needs it.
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

    /// Returns the first value of an option in `entries`, or null if no entry has it.
    public static @Nullable String option(List<JaasEntry> entries, String name) {
        for (JaasEntry entry : entries) {
            String value = entry.options.get(name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /// Returns the options whose names start with `prefix`, each with its first value in `entries`.
    public static Map<String, String> options(List<JaasEntry> entries, String prefix) {
        Map<String, String> options = new TreeMap<>();
        entries.reversed().forEach(entry -> options.putAll(entry.options));
        options.keySet().removeIf(name -> !name.startsWith(prefix));
        return options;
    }

    /// Omits the option values, which are secrets.
    @Override
    public String toString() {
        return module + " with " + options.keySet();
    }
}
