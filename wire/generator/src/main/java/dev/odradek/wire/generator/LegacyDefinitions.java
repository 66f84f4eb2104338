package dev.odradek.wire.generator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Restores the request versions that Kafka 4 removed (KIP-896), from the definitions of Kafka 3.9.
///
/// A current definition still says in which version each of its fields appeared. It lacks only the
/// fields that no current version has.
final class LegacyDefinitions {
    /// The folder of the definitions of Kafka 3.9, beside those of the current jars.
    static final String FOLDER = "legacy";

    private final Map<String, JsonNode> byName = new HashMap<>();

    LegacyDefinitions(List<JsonNode> definitions) {
        definitions.forEach(each -> byName.put(name(each), each));
    }

    /// Adds the removed versions and their fields to a request or response that brokers served by
    /// default.
    void restore(JsonNode current) {
        JsonNode legacy = byName.get(name(current));
        JsonNode request = byName.get(name(current).replaceAll("Response$", "Request"));
        if (legacy == null || request == null || !wasServedByBrokers(request)) {
            return;
        }
        SchemaVersions valid = versions(current, "validVersions");
        var removed =
                new SchemaVersions(versions(legacy, "validVersions").lowest(), valid.lowest() - 1);
        if (!removed.isEmpty()) {
            ((ObjectNode) current).put("validVersions", removed.lowest() + "-" + valid.highest());
            restoreFields(current, legacy, removed);
        }
    }

    private static boolean wasServedByBrokers(JsonNode request) {
        SchemaVersions valid = versions(request, "validVersions");
        boolean hasStableVersion =
                valid.lowest() < valid.highest()
                        || !request.path("latestVersionUnstable").asBoolean();
        return hasStableVersion
                && request.path("listeners")
                        .valueStream()
                        .anyMatch(each -> each.asText().equals("broker"));
    }

    private static void restoreFields(JsonNode current, JsonNode legacy, SchemaVersions removed) {
        if (!(current.get("fields") instanceof ArrayNode fields)) {
            return;
        }
        int next = 0;
        for (JsonNode field : legacy.path("fields")) {
            SchemaVersions used = versions(field, "versions").and(removed);
            if (used.isEmpty()) {
                continue;
            }
            int index =
                    fields.valueStream().map(LegacyDefinitions::name).toList().indexOf(name(field));
            if (index < 0 && removed.covers(versions(field, "versions"))) {
                fields.insert(next++, field);
            } else if (index >= next && versions(fields.get(index), "versions").covers(used)) {
                restoreFields(fields.get(index), field, removed);
                next = index + 1;
            } else {
                throw new IllegalArgumentException(
                        "The definitions of %s disagree about the field %s in %s"
                                .formatted(name(current), name(field), used.inWords()));
            }
        }
    }

    private static String name(JsonNode node) {
        return node.path("name").asText();
    }

    private static SchemaVersions versions(JsonNode node, String key) {
        return SchemaVersions.parse(node.path(key).asText("none"));
    }
}
