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

/// Classes as users write them. Other class loaders have them than the tests, so they tell what
/// they see through exceptions and system properties.
public final class UserClasses {
    /// System property with what was closed last.
    public static final String CLOSED = "org.example.closed";

    private UserClasses() {}

    /// Refuses every topic in the words of the request.
    public static class RefusesTopics implements CreateTopicPolicy {
        private Map<String, ?> settings = Map.of();

        @Override
        public void configure(Map<String, ?> configs) {
            settings = configs;
            // As Kafka's own clients look for the serializers that they are told.
            try {
                Class<?> found =
                        Thread.currentThread()
                                .getContextClassLoader()
                                .loadClass(
                                        "org.apache.kafka.common.serialization.StringSerializer");
                if (!Serializer.class.isAssignableFrom(found)) {
                    throw new IllegalStateException("there are two Serializers");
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

    /// Refuses every change in the words of the request.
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

    /// Answers with what it is asked.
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

    /// Cannot be made.
    public static class WithoutConstructor extends RefusesTopics {
        /// @param name nobody can know it
        public WithoutConstructor(String name) {
            throw new IllegalArgumentException(name);
        }
    }

    /// Fails when it is made.
    public static class FailsAtOnce extends RefusesTopics {
        /// Never returns.
        public FailsAtOnce() {
            throw new IllegalStateException("not today");
        }
    }

    /// Fails when it is told the settings.
    public static class MissesASetting extends RefusesTopics {
        @Override
        public void configure(Map<String, ?> configs) {
            throw new ConfigException("my.url is missing");
        }
    }
}
