package org.example;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/// Sample policies and a config provider, packaged in a separate jar as a user's would be.
public final class HouseRules {
    private HouseRules() {}

    /// Requires topic names to start with `house.prefix`, a setting in the properties file.
    public static class Names implements CreateTopicPolicy {
        private String prefix = "";

        @Override
        public void configure(Map<String, ?> configs) {
            prefix = (String) configs.get("house.prefix");
        }

        @Override
        public void validate(RequestMetadata request) {
            if (!request.topic().startsWith(prefix)) {
                throw new PolicyViolationException("Say " + prefix + request.topic());
            }
            if (request.topic().endsWith("bug")) {
                throw new IllegalStateException("not for clients");
            }
        }

        @Override
        public void close() {
            System.out.println("Names is closed");
        }
    }

    /// Forbids deleting the `retention.ms` override.
    public static class Retentions implements AlterConfigPolicy {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void validate(RequestMetadata request) {
            Map<String, String> changes = request.configs();
            if (changes.containsKey("retention.ms") && changes.get("retention.ms") == null) {
                throw new PolicyViolationException(request.resource() + " keeps its retention");
            }
        }

        @Override
        public void close() {}
    }

    /// Resolves each key to `<key>-in-<path>`.
    public static class Shelves implements ConfigProvider {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public ConfigData get(String path) {
            return get(path, Set.of());
        }

        @Override
        public ConfigData get(String path, Set<String> keys) {
            var found = new HashMap<String, String>();
            keys.forEach(key -> found.put(key, key + "-in-" + path));
            return new ConfigData(found);
        }

        @Override
        public void close() {}
    }
}
