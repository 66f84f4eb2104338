package dev.odradek.broker.registry.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.registry.rules.Registrar;
import dev.odradek.broker.registry.rules.RegistrationPermissions;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.topic.SchemaStore;
import dev.odradek.broker.security.acl.Authorizer;
import java.net.URLDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Routes the requests of authenticated clients. Thread-safe.
public final class RestApi {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(RestApi.class));

    private final List<RestRoute> routes;

    /// @param workers continue the requests that have waited for the store
    /// @param validated the parts of a topic's records that brokers validate
    public RestApi(
            SchemaStore store,
            Registrar registrar,
            ServerRoutes server,
            WorkerPool workers,
            RegistrationPermissions.ValidatedParts validated) {
        var responses = new Responses(store, registrar.parser(), registrar.capacity(), workers);
        var admission =
                new RegistrationPermissions(registrar.scopes(), registrar.parser(), validated);
        this.routes =
                Stream.of(
                                new SchemaRoutes(responses).routes(),
                                server.routes(),
                                new SubjectRoutes(responses, registrar, admission).routes(),
                                new ScopeRoutes(responses, registrar.scopes()).routes())
                        .flatMap(List::stream)
                        .toList();
    }

    List<RestRoute> routes() {
        return routes;
    }

    /// Handles the request of a caller that logs changes itself.
    public CompletableFuture<RestResponse> handle(RestRequest request, Permissions permissions) {
        return handle(request, permissions, null);
    }

    /// May parse schemas and query the authorizer, so it must not run on an event loop. The future
    /// never completes exceptionally.
    public CompletableFuture<RestResponse> handle(
            RestRequest request, Permissions permissions, @Nullable RegistryAuditLog audit) {
        try {
            return route(request, permissions, audit).exceptionally(RestApi::error);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            return CompletableFuture.completedFuture(error(e));
        }
    }

    private CompletableFuture<RestResponse> route(
            RestRequest request, Permissions permissions, @Nullable RegistryAuditLog audit) {
        List<String> path = segments(request.path());
        String context = Subject.DEFAULT_CONTEXT;
        if (path.size() > 2 && path.getFirst().equals("contexts")) {
            String name = path.get(1).replace(":", "");
            context = name.startsWith(".") ? name : "." + name;
            path = path.subList(2, path.size());
        }
        boolean isKnownPath = false;
        for (RestRoute route : routes) {
            List<String> variables = route.match(path);
            if (variables != null && route.method().equals(request.method())) {
                return run(route, new Call(request, permissions, context, variables), audit);
            }
            isKnownPath |= variables != null;
        }
        throw isKnownPath
                ? Code.METHOD_NOT_ALLOWED.because("HTTP 405 Method Not Allowed")
                : Code.UNKNOWN_PATH.because("HTTP 404 Not Found");
    }

    private static CompletableFuture<RestResponse> run(
            RestRoute route, Call call, @Nullable RegistryAuditLog audit) {
        String action = route.action();
        if (audit == null || action == null) {
            return route.handler().apply(call);
        }
        return CompletableFuture.completedFuture(
                        call.withOnChange(
                                (resolved, result) -> audit.succeeded(action, resolved, result)))
                .thenCompose(route.handler())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        audit.failed(action, call, failure);
                    }
                });
    }

    private static List<String> segments(String path) {
        try {
            // A plus sign means a space only in a query.
            return Stream.of(path.split("/"))
                    .filter(each -> !each.isEmpty())
                    .map(each -> URLDecoder.decode(each.replace("+", "%2B"), UTF_8))
                    .toList();
        } catch (IllegalArgumentException _) {
            throw Code.BAD_REQUEST.because("The URL contains an invalid percent-encoding");
        }
    }

    /// Returns the response for a failure, and reports it if it is unexpected.
    public static RestResponse error(Throwable failure) {
        return RestResponse.of(
                switch (RegistryException.unwrap(failure)) {
                    case RegistryException known -> known;
                    case DecodingException e ->
                            Code.INVALID_SCHEMA.because("Invalid schema: %s", e.reason());
                    case QueueClosedException _ ->
                            Code.UNAVAILABLE.because("The broker is shutting down");
                    case Authorizer.AuthorizerFailedException _ ->
                            Code.UNAVAILABLE.because("The authorizer failed; see the broker's log");
                    case Throwable bug -> {
                        bugs.report("handling a request to the schema registry", bug);
                        yield Code.INTERNAL.because("The request failed; see the broker's log");
                    }
                });
    }
}
