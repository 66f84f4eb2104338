package dev.odradek.broker.console.records;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.Subjects;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.format.SchemaTag;
import dev.odradek.wire.json.JsonObject;
import java.util.List;

/// Encodes JSON as Confluent's serializers do, with the latest schema of `<topic>-key` or
/// `<topic>-value`.
public record SchemaEncoder(Subjects subjects) {
    /// Describes the schemas of a topic's `key` and `value`. Each is null if there is none.
    public JsonObject describe(ConsoleUser user, String topic) {
        var schemas = new JsonObject();
        for (String part : List.of("key", "value")) {
            String subject = topic + "-" + part;
            LocalRegistry.Found schema = subjects.latest(user, subject);
            schemas.with(part, schema == null ? null : describe(subject, schema));
        }
        return schemas;
    }

    private static JsonObject describe(String subject, LocalRegistry.Found schema) {
        var description =
                new JsonObject()
                        .with("subject", subject)
                        .with("id", schema.id())
                        .with("type", schema.type());
        try {
            return description.with("messages", schema.parsed().get().messageNames());
        } catch (DecodingException _) {
            // An attempt to encode reports the reason.
            return description.with("messages", List.of());
        }
    }

    /// @param part `key` or `value`
    /// @param input has the text `json`, and for Protobuf optionally the full name of a `message`
    byte[] encode(ConsoleUser user, String topic, String part, Input input) {
        String subject = topic + "-" + part;
        LocalRegistry.Found schema = subjects.latest(user, subject);
        if (schema == null) {
            throw ConsoleException.badRequest(
                    "The %s cannot be encoded, because subject %s has no schema"
                            .formatted(part, subject));
        }
        try {
            return SchemaTag.prepend(
                    schema.id(),
                    schema.parsed().get().encode(input.text("json"), input.textOrNull("message")));
        } catch (DecodingException e) {
            throw ConsoleException.badRequest(
                    "The %s cannot be encoded with schema %d of %s: %s"
                            .formatted(part, schema.id(), subject, e.reason()));
        }
    }
}
