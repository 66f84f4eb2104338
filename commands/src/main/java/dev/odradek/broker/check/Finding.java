package dev.odradek.broker.check;

import dev.odradek.base.json.Json;
import dev.odradek.wire.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One line of the check's report.
///
/// @param message one line; for a problem, it includes the remedy
/// @param settings the names of the configured settings that the message mentions
/// @param link the page of the manual with the details, or null
record Finding(Kind kind, Area area, String message, List<String> settings, @Nullable String link) {

    /// The sections of the report, in order.
    enum Kind {
        PROBLEM("problems", "Problems"),
        WARNING("warnings", "Warnings"),
        NO_EFFECT("noEffect", "Settings that will have no effect"),
        DIFFERENCE("differences", "Differences from Apache Kafka that apply to this node"),
        FACT("cluster", "The running cluster"),
        UNCHECKED("notChecked", "Not checked");

        final String field;
        final String heading;

        Kind(String field, String heading) {
            this.field = field;
            this.heading = heading;
        }
    }

    /// The subject of a finding.
    enum Area {
        JVM,
        SETTINGS,
        STORAGE,
        NETWORK,
        CLUSTER,
        /// Whether the node can be stopped now.
        AVAILABILITY
    }

    /// Returns the finding as it appears in the JSON report.
    JsonObject toJson() {
        return new JsonObject()
                .with("area", area.name().toLowerCase(Locale.ROOT))
                .with("message", message)
                .with("settings", settings)
                .with("link", link);
    }

    /// Returns one line that [#decode] reads.
    String encode() {
        return new String(toJson().with("kind", kind.name()).toBytes(), StandardCharsets.UTF_8);
    }

    static Finding decode(String line) {
        Map<String, Object> fields = Json.object(line);
        return new Finding(
                Kind.valueOf(String.valueOf(fields.get("kind"))),
                Area.valueOf(String.valueOf(fields.get("area")).toUpperCase(Locale.ROOT)),
                String.valueOf(fields.get("message")),
                fields.get("settings") instanceof List<?> names
                        ? names.stream().map(String::valueOf).toList()
                        : List.of(),
                fields.get("link") instanceof String link ? link : null);
    }
}
