package org.example;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/// Plug-ins as a user would write them. They are loaded by a different class loader than the tests,
/// so they report what they observe through exceptions and system properties.
public final class UserClasses {
    /// The system property that holds the name of the plug-in that was closed last.
    public static final String CLOSED = "org.example.closed";

    private UserClasses() {}

    /// Rejects every topic, with the request as the error message.
    public static class RefusesTopics implements CreateTopicPolicy {
        private Map<String, ?> settings = Map.of();

        @Override
        public void configure(Map<String, ?> configs) {
            settings = configs;
            // Kafka's own clients load their configured serializers this way.
            try {
                Class<?> found =
                        Thread.currentThread()
                                .getContextClassLoader()
                                .loadClass(
                                        "org.apache.kafka.common.serialization.StringSerializer");
                if (!Serializer.class.isAssignableFrom(found)) {
                    throw new IllegalStateException("Serializer was loaded by two class loaders");
                }
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void validate(RequestMetadata request) {
            if (request.topic().equals("bug")) {
                throw new IllegalStateException("a secret");
            }
            throw new PolicyViolationException(settings.get("my.words") + " " + request);
        }

        @Override
        public void close() {
            System.setProperty(CLOSED, "RefusesTopics");
        }
    }

    /// Rejects every change, with the request as the error message.
    public static class RefusesConfigs implements AlterConfigPolicy {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void validate(RequestMetadata request) {
            if (request.resource().name().equals("invalid")) {
                throw new ConfigException("not so");
            }
            throw new PolicyViolationException(request.toString());
        }

        @Override
        public void close() {}
    }

    /// Resolves each variable to its own path and key.
    public static class Echo implements ConfigProvider {
        private String before = "";

        @Override
        public void configure(Map<String, ?> configs) {
            before = String.valueOf(configs.get("before"));
        }

        @Override
        public ConfigData get(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ConfigData get(String path, Set<String> keys) {
            if (path.equals("broken")) {
                throw new IllegalStateException("out of\n order");
            }
            var data = new HashMap<String, String>();
            keys.forEach(key -> data.put(key, before + path + "/" + key));
            data.remove("unknown");
            return new ConfigData(data);
        }

        @Override
        public void close() {
            System.setProperty(CLOSED, "Echo");
        }
    }

    /// Cannot be instantiated, because it has no no-argument constructor.
    public static class WithoutConstructor extends RefusesTopics {
        /// @param name a value that the broker cannot supply
        public WithoutConstructor(String name) {
            throw new IllegalArgumentException(name);
        }
    }

    /// Fails in its constructor.
    public static class FailsAtOnce extends RefusesTopics {
        /// Always throws.
        public FailsAtOnce() {
            throw new IllegalStateException("not today");
        }
    }

    /// Fails in `configure`.
    public static class MissesASetting extends RefusesTopics {
        @Override
        public void configure(Map<String, ?> configs) {
            throw new ConfigException("my.url is missing");
        }
    }
}
