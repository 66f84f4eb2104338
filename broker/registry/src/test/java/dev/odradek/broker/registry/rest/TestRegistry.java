package dev.odradek.broker.registry.rest;

import dev.odradek.base.json.Json;
import dev.odradek.broker.registry.rules.Level;
import dev.odradek.broker.registry.rules.Registrar;
import dev.odradek.broker.registry.rules.RegistrationPermissions.ValidatedParts;
import dev.odradek.broker.registry.rules.SchemaParser;
import dev.odradek.broker.registry.rules.Scopes;
import dev.odradek.broker.schema.AvroFormat;
import dev.odradek.broker.schema.JsonSchemaFormat;
import dev.odradek.broker.schema.ProtobufFormat;
import dev.odradek.wire.json.JsonText;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The REST API with the real formats on a [MemoryStore]. In all JSON, single quotes stand for
/// double ones.
final class TestRegistry {
    final MemoryStore store = new MemoryStore();
    Permissions permissions = Permissions.ALL;
    ValidatedParts validated = ValidatedParts.NONE;
    @Nullable RegistryAuditLog audit;
    boolean acceptsUnknownProperties;
    int parseCount;
    private final RestApi api;

    TestRegistry() {
        this(Long.MAX_VALUE);
    }

    TestRegistry(long sizeBytesMax) {
        var parser =
                new SchemaParser(type -> {
                    parseCount++;
                    return switch (type) {
                        case AVRO -> new AvroFormat();
                        case PROTOBUF -> new ProtobufFormat();
                        case JSON -> new JsonSchemaFormat();
                    };
                });
        this.api =
                new RestApi(
                        store,
                        new Registrar(parser, new Scopes(Level.BACKWARD), sizeBytesMax),
                        new ServerRoutes("cluster", "abc"),
                        MemoryStore.INLINE,
                        topic -> validated.of(topic));
    }

    /// Returns an Avro record whose fields are integers; a name that ends in `?` has a default.
    static String record(String... fields) {
        return Stream.of(fields)
                .map(each ->
                        "{'name':'%s','type':'int'%s}"
                                .formatted(
                                        each.replace("?", ""),
                                        each.endsWith("?") ? ",'default':0" : ""))
                .collect(Collectors.joining(",", "{'type':'record','name':'R','fields':[", "]}"));
    }

    /// @param more further members of the request, each after a comma
    static String body(String schema, String more) {
        return "{'schema':" + JsonText.of(schema.replace('\'', '"')) + more + "}";
    }

    static String referenceTo(String name, String subject, int version) {
        return ",'references':[{'name':'%s','subject':'%s','version':%d}]"
                .formatted(name, subject, version);
    }

    List<RestRoute> routes() {
        return api.routes();
    }

    /// @param request a method and a URL
    RestResponse send(String request, String body) {
        String[] parts = request.split("[ ?]");
        var query = new HashMap<String, List<String>>();
        if (parts.length > 2) {
            Stream.of(parts[2].split("&"))
                    .map(each -> each.split("=", 2))
                    .forEach(each -> query.put(each[0], List.of(each[1])));
        }
        return api.handle(
                        new RestRequest(
                                parts[0],
                                parts[1],
                                query,
                                body.replace('\'', '"'),
                                acceptsUnknownProperties),
                        Permissions.forRequest(permissions),
                        audit)
                .join();
    }

    /// Returns the body of a success, or else the error code.
    String call(String request, String body) {
        RestResponse response = send(request, body);
        return response.status() == 200
                ? response.body().replace("\\\"", "`").replace('"', '\'')
                : String.valueOf(Json.object(response.body()).get("error_code"));
    }

    String call(String request) {
        return call(request, "");
    }

    String register(String subject, String schema) {
        return register(subject, schema, "");
    }

    String register(String subject, String schema, String more) {
        return call("POST /subjects/" + subject + "/versions", body(schema, more));
    }

    String schemaOf(String request) {
        return String.valueOf(Json.object(send(request, "").body()).get("schema"));
    }

    /// Adds a version that another registry has stored.
    void stored(String subject, int version, int id, String schema, String more) {
        store.append(
                "{'keytype':'SCHEMA','subject':'%s','version':%d,'magic':1}"
                        .formatted(subject, version),
                body(schema, ",'id':" + id + more));
    }
}
