package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.postUnlogged;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.TOPIC;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.Subjects;
import dev.odradek.broker.console.cluster.Subjects.Pending;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.console.records.SchemaEncoder;
import dev.odradek.broker.format.LocalRegistry.Request;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Console operations for the broker's own schema registry, which enforces their permissions.
public record SubjectsApi(Subjects subjects) {
    private static final String LEVEL = "compatibilityLevel";

    public List<ConsoleOperation> operations() {
        return List.of(
                get("subjects", this::list, to(DESCRIBE, TOPIC)),
                get("subject", this::describe, to(DESCRIBE, TOPIC)),
                get(
                        "subjects/topic",
                        (user, input) ->
                                new SchemaEncoder(subjects).describe(user, input.text("name")),
                        to(DESCRIBE, TOPIC)),
                postUnlogged("subjects/check", this::check, to(DESCRIBE, TOPIC)),
                post("subjects/register", this::register, to(WRITE, TOPIC)),
                post("subjects/configure", this::configure, to(ALTER_CONFIGS, TOPIC)),
                post("subjects/delete", this::delete, to(DELETE, TOPIC)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        String deleted = Boolean.toString(input.flag("deleted"));
        List<String> names =
                subjects
                        .send(user, Request.get("subjects").with("deletedOnly", deleted))
                        .list()
                        .stream()
                        .map(Object::toString)
                        .filter(listing::matches)
                        .sorted()
                        .toList();
        List<String> sorted =
                listing.sorted(names, new SortKeys<String>().with("name", name -> name));
        var latest = new HashMap<String, Pending>();
        listing.shown(sorted, name -> name)
                .forEach(name ->
                        latest.put(
                                name,
                                subjects.send(
                                                user,
                                                Request.get("subjects", name, "versions", "latest")
                                                        .with("deleted", deleted))
                                        .only("schemaType", "version", "id")));
        return listing.page(
                        sorted,
                        name -> name,
                        name -> item(name, requireNonNull(latest.get(name)).orNull()))
                .with("defaults", scope(user, ""));
    }

    /// @param latest null if the subject was just deleted
    private static JsonObject item(String name, @Nullable Input latest) {
        var item = new JsonObject().with("name", name);
        return latest == null
                ? item
                : item.with("type", type(latest))
                        .with("version", latest.fields().get("version"))
                        .with("id", latest.fields().get("id"));
    }

    private static String type(Input version) {
        return requireNonNullElse(version.textOrNull("schemaType"), SchemaType.AVRO.name());
    }

    /// Returns a subject with its `version`, by default the latest, and with the version to
    /// `compare` it to, if any.
    private JsonObject describe(ConsoleUser user, Input input) {
        String name = input.text("name");
        Request versions = Request.get("subjects", name, "versions");
        Pending deletedOnly = subjects.send(user, versions.with("deletedOnly", "true"));
        List<?> all = subjects.send(user, versions.with("deleted", "true")).list();
        List<?> deleted = deletedOnly.list();
        var live = new ArrayList<Object>(all);
        live.removeAll(Set.copyOf(deleted));
        String number =
                input.has("version")
                        ? input.text("version")
                        : (live.isEmpty() ? all : live).getLast().toString();
        Pending referrers =
                subjects.send(
                        user,
                        Request.get("subjects", name, "versions", number, "referencedby")
                                .with("deleted", "true"));
        return new JsonObject()
                .with("name", name)
                .with("versions", all)
                .with("deletedVersions", deleted)
                .with("shown", version(user, name, number))
                .with(
                        "compared",
                        input.has("compare") ? version(user, name, input.text("compare")) : null)
                .with("referencedBy", referrers.list())
                .with("settings", scope(user, name))
                .with(
                        "may",
                        new JsonObject()
                                .with("write", allows(user, WRITE, name))
                                .with("delete", allows(user, DELETE, name))
                                .with("alterConfigs", allows(user, ALTER_CONFIGS, name)));
    }

    private boolean allows(ConsoleUser user, AclOperation operation, String subject) {
        return subjects.permissions().allows(user, operation, TOPIC, subjects.topicOf(subject));
    }

    private JsonObject version(ConsoleUser user, String name, String number) {
        Input version =
                subjects.send(
                                user,
                                Request.get("subjects", name, "versions", number)
                                        .with("deleted", "true"))
                        .object();
        var fields = new JsonObject();
        fields.putAll(version.fields());
        return fields.with("schemaType", type(version));
    }

    /// Returns the settings that apply to a subject, and whether they are its own.
    ///
    /// @param name empty for the default context
    private JsonObject scope(ConsoleUser user, String name) {
        Request config = Request.get("config", name);
        Request mode = Request.get("mode", name);
        Pending ownConfig = subjects.send(user, config);
        Pending ownMode = subjects.send(user, mode);
        Pending appliedConfig = subjects.send(user, config.with("defaultToGlobal", "true"));
        Pending appliedMode = subjects.send(user, mode.with("defaultToGlobal", "true"));
        return new JsonObject()
                .with("compatibility", appliedConfig.object().text(LEVEL))
                .with(
                        "hasOwnCompatibility",
                        ownConfig.orNull() instanceof Input own && own.has(LEVEL))
                .with("mode", appliedMode.object().text("mode"))
                .with("hasOwnMode", ownMode.orNull() != null);
    }

    private JsonObject check(ConsoleUser user, Input input) {
        List<String> path = List.of("compatibility", "subjects", input.text("name"), "versions");
        Input result = sendSchema(user, path, input);
        return new JsonObject().with("problems", result.texts("messages"));
    }

    private JsonObject register(ConsoleUser user, Input input) {
        Input result = sendSchema(user, List.of("subjects", input.text("name"), "versions"), input);
        return new JsonObject()
                .with("id", result.fields().get("id"))
                .with("version", result.fields().get("version"));
    }

    private Input sendSchema(ConsoleUser user, List<String> path, Input input) {
        var body = new HashMap<>(input.fields());
        body.keySet()
                .retainAll(Set.of("schema", "schemaType", "references", "metadata", "ruleSet"));
        return subjects.send(user, new Request("POST", path, Map.of("verbose", "true"), body))
                .object();
    }

    /// Sets the `compatibility` or the `mode` of a subject, or without a `name` of the default
    /// context. Null restores the inherited value.
    private JsonObject configure(ConsoleUser user, Input input) {
        List<String> given =
                Stream.of("compatibility", "mode").filter(input.fields()::containsKey).toList();
        if (given.size() != 1) {
            throw ConsoleException.badRequest("Send either compatibility or mode");
        }
        String setting = given.getFirst();
        List<String> path =
                List.of(
                        setting.equals("mode") ? "mode" : "config",
                        requireNonNullElse(input.textOrNull("name"), ""));
        String value = input.textOrNull(setting);
        if (value == null && setting.equals("compatibility")) {
            requireOnlyLevel(
                    subjects.send(user, new Request("GET", path, Map.of(), Map.of())).orNull());
        }
        var _ =
                subjects.send(
                                user,
                                value == null
                                        ? new Request("DELETE", path, Map.of(), Map.of())
                                        : new Request(
                                                "PUT", path, Map.of(), Map.of(setting, value)))
                        .value();
        return new JsonObject();
    }

    /// The registry can delete only a whole config, and the console shows only its level.
    private static void requireOnlyLevel(@Nullable Input config) {
        if (config != null && !Set.of(LEVEL).containsAll(config.fields().keySet())) {
            throw ConsoleException.badRequest(
                    "This would delete the whole config, which has the fields %s. Choose a level instead"
                            .formatted(config.fields().keySet()));
        }
    }

    /// Deletes one `version`, or else the whole subject.
    private JsonObject delete(ConsoleUser user, Input input) {
        var path = new ArrayList<>(List.of("subjects", input.text("name")));
        if (input.has("version")) {
            path.add("versions");
            path.add(Long.toString(input.number("version", 1, Integer.MAX_VALUE)));
        }
        Map<String, String> query = Map.of("permanent", Boolean.toString(input.flag("permanent")));
        return new JsonObject()
                .with(
                        "deleted",
                        subjects.send(user, new Request("DELETE", path, query, Map.of())).value());
    }
}
