package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The effective settings of a broker or a topic, and the requests that change and describe them.
record Configs(Map<String, String> values) {
    static final int TOPIC = 2;
    static final int BROKER = 4;
    static final int LOGGERS = 8;
    static final int GROUP = 32;

    private static final int SET = 0;
    private static final int DELETE = 1;

    /// Returns the settings that Kafka reports for a resource.
    static Configs of(Clusters clusters, int type, String name) {
        Map<String, ?> resource = Map.of("resourceType", type, "resourceName", name);
        Request request =
                clusters.latest("DescribeConfigs", Map.of("resources", List.of(resource)));
        Map<String, String> values = new HashMap<>();
        for (JsonNode entry : clusters.sides().kafka().call(request).findPath("configs")) {
            values.put(entry.path("name").asText(), entry.path("value").asText());
        }
        return new Configs(values);
    }

    String text(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    long number(String name) {
        return Long.parseLong(text(name));
    }

    static Request describe(Clusters clusters, int type, String name, Collection<String> keys) {
        Map<String, ?> resource =
                Map.of(
                        "resourceType", type,
                        "resourceName", name,
                        "configurationKeys", List.copyOf(keys));
        return clusters.latest("DescribeConfigs", Map.of("resources", List.of(resource)));
    }

    static Request set(Clusters clusters, int type, String name, Map<String, String> settings) {
        return alter(
                clusters,
                type,
                name,
                settings.entrySet().stream()
                        .map(each ->
                                Map.of(
                                        "name", each.getKey(),
                                        "configOperation", SET,
                                        "value", each.getValue()))
                        .toList());
    }

    static Request delete(Clusters clusters, int type, String name, Collection<String> keys) {
        return alter(
                clusters,
                type,
                name,
                keys.stream().map(key -> Map.of("name", key, "configOperation", DELETE)).toList());
    }

    private static Request alter(Clusters clusters, int type, String name, List<?> changes) {
        Map<String, ?> resource =
                Map.of("resourceType", type, "resourceName", name, "configs", changes);
        return clusters.latest("IncrementalAlterConfigs", Map.of("resources", List.of(resource)));
    }
}
