package dev.odradek.compat.releases;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;

/// The definition of a message or record in one of Kafka's jars.
record MessageSchema(JsonNode json) {
    String name() {
        return json.path("name").asText();
    }

    /// Returns the kind, such as `request`, `metadata` or `coordinator-value`.
    String type() {
        return json.path("type").asText();
    }

    /// Returns the API key or record type, or -1 if there is none.
    int apiKey() {
        return json.path("apiKey").asInt(-1);
    }

    boolean isServedBy(String role) {
        return json.path("listeners").valueStream().anyMatch(each -> each.asText().equals(role));
    }

    /// Returns the versions that a node uses by default, in ascending order.
    List<Integer> stableVersions() {
        List<Integer> all =
                IntStream.rangeClosed(0, Byte.MAX_VALUE)
                        .filter(version -> layout(version).isIn(json.path("validVersions")))
                        .boxed()
                        .toList();
        return json.path("latestVersionUnstable").asBoolean()
                ? all.subList(0, all.size() - 1)
                : all;
    }

    boolean hasSameLayout(MessageSchema other, int version) {
        return layout(version).matches(other.layout(version));
    }

    MessageLayout layout(int version) {
        return new MessageLayout(json, version);
    }
}
