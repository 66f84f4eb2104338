package dev.odradek.broker.registry.rest;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.registry.rules.Candidate;
import dev.odradek.broker.registry.rules.Change;
import dev.odradek.broker.registry.rules.Change.Decision;
import dev.odradek.broker.registry.rules.Lookups;
import dev.odradek.broker.registry.rules.Registrar;
import dev.odradek.broker.registry.rules.Registrar.Registration;
import dev.odradek.broker.registry.rules.RegistrationPermissions;
import dev.odradek.broker.registry.rules.RegistrationPermissions.Approval;
import dev.odradek.broker.registry.rules.Submission;
import dev.odradek.broker.registry.rules.VersionDeletions;
import dev.odradek.broker.registry.state.Fields;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.metadata.AclOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes that read, register, check and delete the versions of one subject.
record SubjectRoutes(Responses responses, Registrar registrar, RegistrationPermissions admission) {
    List<RestRoute> routes() {
        return routesOfTargets().stream()
                .map(route ->
                        new RestRoute(
                                route.method(),
                                route.pattern(),
                                route.action(),
                                call -> throughAlias(call, route)))
                .toList();
    }

    /// Permissions are checked before the state is synced, so the alias is taken from the current
    /// state. The request is repeated if that was outdated; see also [#unlessAliasChanges].
    private CompletableFuture<RestResponse> throughAlias(Call call, RestRoute route) {
        Call resolved = call.resolveAlias(responses.store().current());
        CompletableFuture<RestResponse> response = route.handler().apply(resolved);
        return response.handle((_, failure) ->
                        (failure == null && route.method().equals("DELETE"))
                                || resolved.isResolvedIn(responses.store().current()))
                .thenCompose(isFinal -> isFinal ? response : throughAlias(call, route));
    }

    private static <T> Change<T> unlessAliasChanges(Call call, Change<T> change) {
        return state -> {
            if (!call.isResolvedIn(state)) {
                throw Code.UNAVAILABLE.because(
                        "The alias of the subject has just changed; try again");
            }
            return change.decide(state);
        };
    }

    private List<RestRoute> routesOfTargets() {
        return List.of(
                new RestRoute("POST", "subjects/*", this::lookUp),
                new RestRoute("DELETE", "subjects/*", "subjects/delete", this::deleteSubject),
                new RestRoute("GET", "subjects/*/metadata", this::latestWithMetadata),
                new RestRoute("GET", "subjects/*/versions", this::numbers),
                new RestRoute("POST", "subjects/*/versions", "subjects/register", this::register),
                new RestRoute(
                        "GET",
                        "subjects/*/versions/*",
                        call ->
                                responses.item(
                                        ofVersion(
                                                call,
                                                (state, version) ->
                                                        responses.entity(call, state, version)))),
                new RestRoute(
                        "DELETE", "subjects/*/versions/*", "subjects/delete", this::deleteVersion),
                new RestRoute(
                        "GET",
                        "subjects/*/versions/*/schema",
                        call ->
                                responses.item(
                                        ofVersion(
                                                call,
                                                (state, version) ->
                                                        new Responses.Raw(
                                                                responses
                                                                        .shown(
                                                                                call,
                                                                                state,
                                                                                version.subject()
                                                                                        .context(),
                                                                                version.schema())
                                                                        .text())))),
                new RestRoute(
                        "GET",
                        "subjects/*/versions/*/referencedby",
                        call ->
                                responses.complete(
                                        ofVersion(
                                                call,
                                                (state, version) ->
                                                        referrers(call, state, version)))),
                new RestRoute(
                        "POST", "compatibility/subjects/*/versions", this::checkCompatibility),
                new RestRoute(
                        "POST", "compatibility/subjects/*/versions/*", this::checkCompatibility));
    }

    /// Delete alone does not remove the settings, so that they apply if the subject is used again.
    private CompletableFuture<RestResponse> deleteSubject(Call call) {
        Subject subject = call.subject(AclOperation.DELETE);
        boolean deletesSettings = call.permissions().allows(AclOperation.ALTER_CONFIGS, subject);
        Change<List<Integer>> change =
                VersionDeletions.ofSubject(subject, deletion(call), deletesSettings);
        return responses.write(call, unlessAliasChanges(call, change), numbers -> numbers);
    }

    private CompletableFuture<RestResponse> deleteVersion(Call call) {
        Change<Integer> change =
                VersionDeletions.ofVersion(
                        call.subject(AclOperation.DELETE), call.version(), deletion(call));
        return responses.write(call, unlessAliasChanges(call, change), number -> number);
    }

    private static VersionDeletions.Kind deletion(Call call) {
        if (call.flag("permanent")) {
            return VersionDeletions.Kind.PERMANENT;
        }
        return call.flag("force") ? VersionDeletions.Kind.FORCED : VersionDeletions.Kind.SOFT;
    }

    private static Responses.Query ofVersion(
            Call call, BiFunction<RegistryState, Version, Object> response) {
        int number = call.version();
        return state ->
                call.inAnyContext(
                        state,
                        subject -> {
                            var key = new VersionKey(subject.toString(), number);
                            if (!call.permissions().mayReadAny(state.versions(), List.of(key))) {
                                call.require(AclOperation.DESCRIBE, subject);
                            }
                            // Deserializers still follow references after a forced deletion.
                            boolean includesDeleted =
                                    call.flag("deleted")
                                            || (number != Reference.LATEST
                                                    && state.versions()
                                                            .referrers(key)
                                                            .anyMatch(each -> !each.isDeleted()));
                            return response.apply(
                                    state,
                                    Lookups.version(state, subject, number, includesDeleted));
                        });
    }

    private static List<Integer> referrers(Call call, RegistryState state, Version version) {
        return call.page(
                state.versions()
                        .referrers(version.key())
                        .filter(each ->
                                !each.isDeleted() && call.permissions().mayRead(each.subject()))
                        .map(Version::id)
                        .distinct()
                        .sorted());
    }

    private CompletableFuture<RestResponse> numbers(Call call) {
        Subject subject = call.subject(AclOperation.DESCRIBE);
        return responses.complete(state ->
                call.page(
                        Lookups.versions(state, subject, call.selects(true))
                                .filter(each -> call.selects(each.isDeleted()))
                                .map(Version::number)
                                .sorted()));
    }

    /// Finds the latest version with a property for each pair of the parameters `key` and `value`.
    private CompletableFuture<RestResponse> latestWithMetadata(Call call) {
        Subject subject = call.subject(AclOperation.DESCRIBE);
        List<String> keys = call.request().query().getOrDefault("key", List.of());
        List<String> values = call.request().query().getOrDefault("value", List.of());
        if (keys.size() != values.size()) {
            throw Code.BAD_REQUEST.because("Each parameter 'key' needs a parameter 'value'");
        }
        return responses.item(state ->
                Lookups.versions(state, subject, call.flag("deleted"))
                        .filter(version ->
                                IntStream.range(0, keys.size())
                                        .allMatch(i ->
                                                Lookups.hasProperty(
                                                        version, keys.get(i), values.get(i))))
                        .findFirst()
                        .map(version -> responses.entity(call, state, version))
                        .orElseThrow(() -> Code.UNKNOWN_SCHEMA.because("Schema not found")));
    }

    private static Submission schema(Call call, Subject subject, Fields body) {
        return authorized(call, subject, Submission.read(body));
    }

    private static Submission withoutAliases(
            Call call, RegistryState state, Subject subject, Submission submission) {
        List<Reference> sent = submission.schema().references();
        List<Reference> resolved =
                sent.stream()
                        .map(each -> Lookups.withoutAlias(state, subject.context(), each))
                        .toList();
        return resolved.equals(sent)
                ? submission
                : authorized(call, subject, submission.withReferences(resolved));
    }

    /// An import keeps its references, on which its GUID depends.
    private static Registration withoutAliases(
            Call call, RegistryState state, Registration request) {
        return request.id() != 0
                ? request
                : request.with(
                        withoutAliases(call, state, request.subject(), request.submission()));
    }

    /// Errors would reveal the content of references, so the client must be allowed to read them.
    private static Submission authorized(Call call, Subject subject, Submission submission) {
        submission.schema().references().stream()
                .map(each -> Subject.parse(each.subject(), subject.context()))
                .distinct()
                .forEach(each -> call.permissions().require(AclOperation.DESCRIBE, each));
        return submission;
    }

    private CompletableFuture<RestResponse> lookUp(Call call) {
        Subject subject = call.subject(AclOperation.DESCRIBE);
        Submission schema = call.body(Code.INVALID_SCHEMA, body -> schema(call, subject, body));
        return responses.item(state ->
                call.inAnyContext(
                        state,
                        each -> {
                            var _ = Lookups.versions(state, each, call.flag("deleted"));
                            Candidate candidate =
                                    registrar.candidate(
                                            state, each, withoutAliases(call, state, each, schema));
                            Version found = candidate.find(call.flag("deleted"));
                            if (found == null) {
                                candidate.requireValid();
                                throw Code.UNKNOWN_SCHEMA.because("Schema not found");
                            }
                            return responses.entity(call, state, found);
                        }));
    }

    private CompletableFuture<RestResponse> register(Call call) {
        Subject subject = call.subject(AclOperation.WRITE);
        if (call.scope().isContext() || subject.context().equals(Subject.GLOBAL.context())) {
            throw Code.INVALID_SUBJECT.because("'%s' cannot have schemas", subject);
        }
        Registration request =
                call.body(
                        Code.INVALID_SCHEMA,
                        body ->
                                new Registration(
                                        subject,
                                        schema(call, subject, body),
                                        call.flag("normalize"),
                                        chosen(body, "id"),
                                        chosen(body, "version"),
                                        chosenGuid(body)));
        if (request.id() != 0) {
            call.permissions().requireOnCluster(AclOperation.ALTER_CONFIGS);
        }
        Supplier<CompletableFuture<RestResponse>> write =
                () ->
                        add(
                                call,
                                withoutAliases(call, responses.store().current(), request),
                                List.of());
        if (isProbablyNew(request)) {
            return write.get();
        }
        // Every producer registers its schema when it starts. That is a read, and works in an
        // outage.
        return responses
                .item(state -> {
                    Version existing =
                            registrar.existing(state, withoutAliases(call, state, request));
                    if (existing == null) {
                        throw Code.UNKNOWN_SCHEMA.because("Schema not found");
                    }
                    return registered(call, existing);
                })
                .exceptionallyCompose(failure ->
                        RegistryException.unwrap(failure) instanceof RegistryException e
                                        && e.isMiss()
                                ? write.get()
                                : CompletableFuture.failedFuture(failure));
    }

    /// @param missing empty if the version is stored
    private record Attempt(Version version, List<Approval> missing) {}

    /// The approvals depend on the state in which the version is added, but the authorizer must not
    /// block the writer. So a change that lacks one writes nothing, and is repeated once it has it.
    private CompletableFuture<RestResponse> add(
            Call call, Registration request, List<Approval> granted) {
        Change<Attempt> change =
                state -> {
                    Decision<Version> decision = registrar.register(request).decide(state);
                    Version version = decision.result();
                    // An import has a permission on the cluster.
                    List<Approval> missing =
                            decision.records().isEmpty() || request.id() != 0
                                    ? List.of()
                                    : admission.approvals(state, version).stream()
                                            .filter(each -> !granted.contains(each))
                                            .toList();
                    return new Decision<>(
                            missing.isEmpty() ? decision.records() : List.of(),
                            new Attempt(version, missing));
                };
        return responses
                .commit(
                        call,
                        unlessAliasChanges(call, change),
                        attempt -> logged(attempt.version()))
                .thenCompose(attempt -> {
                    if (attempt.missing().isEmpty()) {
                        return Responses.constant(registered(call, attempt.version()));
                    }
                    attempt.missing().forEach(call.permissions()::require);
                    return add(
                            call,
                            request,
                            Stream.concat(granted.stream(), attempt.missing().stream()).toList());
                });
    }

    private static Map<String, Object> logged(Version version) {
        return new TreeMap<>(Map.of("id", version.id(), "version", version.number()));
    }

    /// Whether the current state shows the schema to be valid and not registered. Any other request
    /// is first read in a synced state, so that an invalid one does not delay changes.
    private boolean isProbablyNew(Registration request) {
        try {
            return registrar.existing(responses.store().current(), request) == null;
        } catch (RegistryException _) {
            // A reference may name an alias, or this broker may lack it or the same text.
            return false;
        }
    }

    /// Clients send 0 or -1 for a number that they leave to the registry.
    private static int chosen(Fields body, String name) {
        return Math.max(0, requireNonNullElse(body.integerOrNull(name), 0));
    }

    private static @Nullable UUID chosenGuid(Fields body) {
        return chosen(body, "id") != 0
                        && body.textOrNull("guid") instanceof String guid
                        && !guid.isEmpty()
                ? UUID.fromString(guid)
                : null;
    }

    private static Map<String, Object> registered(Call call, Version version) {
        if (!call.request().acceptsUnknownProperties()) {
            return Map.of("id", version.id());
        }
        Map<String, Object> fields = version.fields(version.schema());
        fields.put("guid", version.guid().toString());
        return fields;
    }

    private CompletableFuture<RestResponse> checkCompatibility(Call call) {
        Subject subject = call.subject(AclOperation.DESCRIBE);
        Integer number = call.variables().size() > 1 ? call.version() : null;
        Submission schema = call.body(Code.INVALID_SCHEMA, body -> schema(call, subject, body));
        return responses.complete(state -> {
            Candidate candidate =
                    registrar.candidate(
                            state, subject, withoutAliases(call, state, subject, schema));
            if (candidate.find(false) == null) {
                candidate.checkStrictly();
            }

            List<String> problems;
            if (number == null) {
                problems = candidate.incompatibilities();
            } else if (number == Reference.LATEST) {
                problems = candidate.incompatibilitiesWithLatest();
            } else {
                problems =
                        candidate.incompatibilities(
                                Stream.of(Lookups.version(state, subject, number, false)));
            }
            var fields =
                    new LinkedHashMap<String, Object>(Map.of("is_compatible", problems.isEmpty()));
            if (call.flag("verbose")) {
                fields.put("messages", problems);
            }
            return fields;
        });
    }
}
