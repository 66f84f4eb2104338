package dev.odradek.broker.registry.rest;

import dev.odradek.broker.registry.rules.Lookups;
import dev.odradek.broker.registry.state.IdentifiedSchema;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The routes that find schemas by ID or GUID, and those that list across subjects.
record SchemaRoutes(Responses responses) {
    private static final String ALL_CONTEXTS = ":*:";

    List<RestRoute> routes() {
        return List.of(
                new RestRoute("GET", "", _ -> Responses.constant(Map.of())),
                new RestRoute("POST", "", _ -> Responses.constant(Map.of())),
                new RestRoute(
                        "GET",
                        "contexts",
                        call -> responses.complete(state -> contexts(call, state))),
                new RestRoute(
                        "GET",
                        "subjects",
                        call -> responses.complete(state -> subjects(call, state))),
                new RestRoute(
                        "GET",
                        "schemas",
                        call -> responses.complete(state -> schemas(call, state))),
                new RestRoute(
                        "GET",
                        "schemas/types",
                        _ -> Responses.constant(List.of("JSON", "PROTOBUF", "AVRO"))),
                new RestRoute("GET", "schemas/ids/*", this::schemaById),
                new RestRoute(
                        "GET",
                        "schemas/ids/*/schema",
                        call ->
                                ofId(
                                        call,
                                        state ->
                                                new Responses.Raw(
                                                        shown(call, state, byId(call, state))
                                                                .text()))),
                new RestRoute(
                        "GET",
                        "schemas/ids/*/subjects",
                        call ->
                                responses.complete(state ->
                                        call.page(
                                                holders(call, state)
                                                        .map(VersionKey::subject)
                                                        .distinct()))),
                new RestRoute(
                        "GET",
                        "schemas/ids/*/versions",
                        call ->
                                responses.complete(state ->
                                        call.page(
                                                holders(call, state)
                                                        .map(each ->
                                                                new TreeMap<>(
                                                                        Map.of(
                                                                                "subject",
                                                                                each.subject(),
                                                                                "version",
                                                                                each.number())))))),
                new RestRoute(
                        "GET",
                        "schemas/guids/*",
                        call ->
                                responses.immutable(state ->
                                        fields(call, state, nearest(call, byGuid(call, state))))),
                new RestRoute(
                        "GET",
                        "schemas/guids/*/ids",
                        call ->
                                responses.complete(state ->
                                        call.page(
                                                byGuid(call, state).stream()
                                                        .map(each ->
                                                                new TreeMap<>(
                                                                        Map.of(
                                                                                "context",
                                                                                each.id().context(),
                                                                                "id",
                                                                                each.id()
                                                                                        .number())))))));
    }

    private CompletableFuture<RestResponse> schemaById(Call call) {
        if (!call.flag("fetchMaxId")) {
            return ofId(call, state -> fields(call, state, byId(call, state)));
        }
        return responses.complete(state -> {
            Map<String, Object> fields = fields(call, state, byId(call, state));
            fields.put("maxId", state.highestId());
            return fields;
        });
    }

    /// If the subject does not have the ID, it may have it in a context that this broker has not
    /// read yet.
    private CompletableFuture<RestResponse> ofId(Call call, Responses.Query query) {
        Subject subject = subject(call);
        Integer id = Call.integer(call.variables().getFirst());
        boolean isCertain =
                subject.isContext()
                        || (id != null
                                && Lookups.byId(responses.store().current(), id, subject)
                                        instanceof IdentifiedSchema found
                                && found.isHeldBy(subject.name()));
        return isCertain ? responses.immutable(query) : responses.item(query);
    }

    private static Subject subject(Call call) {
        return Subject.parse(call.parameter("subject", ""), call.context());
    }

    /// Schemas with one GUID can differ in what their references resolve to.
    private static IdentifiedSchema nearest(Call call, List<IdentifiedSchema> found) {
        return found.stream()
                .filter(each -> each.id().context().equals(subject(call).context()))
                .findFirst()
                .orElse(found.getFirst());
    }

    private Schema shown(Call call, RegistryState state, IdentifiedSchema found) {
        return responses.shown(call, state, found.id().context(), found.schema());
    }

    private Map<String, Object> fields(Call call, RegistryState state, IdentifiedSchema found) {
        var fields = new LinkedHashMap<String, Object>();
        if (call.request().acceptsUnknownProperties()) {
            fields.put("guid", found.guid().toString());
        }
        Schema schema = shown(call, state, found);
        String context = found.id().context();
        boolean knowsContext = subject(call).context().equals(context);
        // A GUID that several contexts share does not say which one the client uses.
        boolean isShared =
                Call.integer(call.variables().getFirst()) == null
                        && state.versions().byGuid(found.guid()).count() > 1;
        (knowsContext || isShared
                        ? schema
                        : Lookups.withUnambiguousReferences(state, context, schema))
                .writeTo(fields);
        return fields;
    }

    private static IdentifiedSchema byId(Call call, RegistryState state) {
        Integer id = Call.integer(call.variables().getFirst());
        IdentifiedSchema found = id == null ? null : Lookups.byId(state, id, subject(call));
        return readable(call, state, found == null ? List.of() : List.of(found)).getFirst();
    }

    private static List<IdentifiedSchema> byGuid(Call call, RegistryState state) {
        UUID guid;
        try {
            guid = UUID.fromString(call.variables().getFirst());
        } catch (IllegalArgumentException _) {
            throw unknown(call);
        }
        return readable(call, state, state.versions().byGuid(guid).toList());
    }

    private static List<IdentifiedSchema> readable(
            Call call, RegistryState state, List<IdentifiedSchema> found) {
        if (found.isEmpty()) {
            throw unknown(call);
        }
        List<IdentifiedSchema> readable =
                found.stream()
                        .filter(each ->
                                call.permissions().mayReadAny(state.versions(), each.holders()))
                        .toList();
        if (readable.isEmpty()) {
            Subject holder = Subject.parse(found.getFirst().holders().first().subject());
            call.permissions().logDenial(AclOperation.DESCRIBE, ResourceType.TOPIC, holder.topic());
            throw Code.FORBIDDEN.because(
                    "Access denied: this requires the DESCRIBE permission on a topic that uses schema %s",
                    call.variables().getFirst());
        }
        return readable;
    }

    private static RegistryException unknown(Call call) {
        return Code.UNKNOWN_SCHEMA.because("Schema %s not found", call.variables().getFirst());
    }

    private static Stream<VersionKey> holders(Call call, RegistryState state) {
        return byId(call, state).holders().stream()
                .filter(each -> call.selects(state.versions().existing(each).isDeleted()))
                .filter(each -> call.permissions().mayRead(Subject.parse(each.subject())));
    }

    /// A context is hidden if it has subjects, and the client may read none of them.
    private static List<String> contexts(Call call, RegistryState state) {
        return call.page(
                state.contexts().stream()
                        .filter(context ->
                                context.equals(Subject.DEFAULT_CONTEXT)
                                        || Lookups.subjectsOf(state.versions(), context).isEmpty()
                                        || call.permissions()
                                                .mayReadAnyIn(state.versions(), context)));
    }

    private static List<String> subjects(Call call, RegistryState state) {
        return call.page(
                matching(
                                call,
                                state,
                                call.context().equals(Subject.DEFAULT_CONTEXT) ? ALL_CONTEXTS : "")
                        .filter(each -> call.selects(!state.versions().isLive(each))));
    }

    private Object schemas(Call call, RegistryState state) {
        Stream<Version> versions =
                matching(call, state, "")
                        .flatMap(subject -> {
                            List<Version> selected =
                                    state.versions().of(subject).values().stream()
                                            .filter(each -> call.selects(each.isDeleted()))
                                            .toList();
                            return selected.stream()
                                    .skip(
                                            call.flag("latestOnly")
                                                    ? Math.max(0, selected.size() - 1)
                                                    : 0);
                        });
        return JsonArrayParts.lazy(
                call.page(versions), each -> responses.entity(call, state, each));
    }

    /// Returns the readable subjects that the parameter `subjectPrefix` selects.
    private static Stream<String> matching(Call call, RegistryState state, String defaultPrefix) {
        String text = call.parameter("subjectPrefix", defaultPrefix);
        boolean isAnyContext = text.startsWith(ALL_CONTEXTS);
        Subject prefix =
                Subject.parse(
                        isAnyContext ? text.substring(ALL_CONTEXTS.length()) : text,
                        call.context());
        String first = isAnyContext ? "" : prefix.toString();
        return state.versions().subjects().tailSet(first).stream()
                .takeWhile(each -> each.startsWith(first))
                .filter(each -> {
                    Subject subject = Subject.parse(each);
                    return (isAnyContext || subject.context().equals(prefix.context()))
                            && subject.name().startsWith(prefix.name())
                            && call.permissions().mayRead(subject);
                });
    }
}
