package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Registry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Registers schemas of each format, and checks that every node keeps their IDs.
final class RegisteredSchemas {
    private final Map<Integer, Schema> byId = new TreeMap<>();

    private record Schema(String subject, String type, String text) {
        String body() {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("schemaType", type)
                    .put("schema", text)
                    .toString();
        }
    }

    /// Registers new schemas through each of these nodes, and then looks up all schemas on each.
    void addAndVerify(List<Member> running) {
        List<Registry> registries = running.stream().map(each -> Registry.of(each.node())).toList();
        for (Registry registry : registries) {
            add(registry, "AVRO", Registry::schema);
            add(
                    registry,
                    "PROTOBUF",
                    name -> "syntax = \"proto3\"; message " + name + " { int32 n = 1; }");
            add(registry, "JSON", name -> "{\"title\":\"" + name + "\",\"type\":\"object\"}");
        }
        registries.forEach(this::verify);
    }

    int count() {
        return byId.size();
    }

    private void add(Registry registry, String type, UnaryOperator<String> textOfName) {
        String subject = "Schema%03d".formatted(count());
        var schema = new Schema(subject, type, textOfName.apply(subject));
        int id = send(registry, "POST", "/subjects/" + subject + "/versions", schema.body()).id();
        assertThat(byId.put(id, schema)).as("another schema with ID %d", id).isNull();
    }

    private void verify(Registry registry) {
        byId.forEach((id, schema) -> {
            assertThat(send(registry, "POST", "/subjects/" + schema.subject(), schema.body()).id())
                    .isEqualTo(id);
            assertThat(
                            send(registry, "GET", "/schemas/ids/" + id, "")
                                    .body()
                                    .path("schema")
                                    .asText())
                    .contains(schema.subject());
        });
    }

    /// The registry is unavailable while its topic changes leaders.
    private static Registry.Response send(
            Registry registry, String method, String path, String body) {
        return Await.until(
                method + " " + registry.url() + path,
                () -> registry.send(method, path, body),
                response -> response.status() != 503);
    }
}
