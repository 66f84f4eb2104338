package dev.odradek.broker.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.HttpAuthenticator;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.net.http.HttpRequestMemory;
import dev.odradek.broker.registry.rest.Permissions;
import dev.odradek.broker.registry.rest.RegistryAuditLog;
import dev.odradek.broker.registry.rest.RestApi;
import dev.odradek.broker.registry.rest.RestRequest;
import dev.odradek.broker.registry.rest.RestResponse;
import dev.odradek.broker.registry.state.Fields;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the REST API over HTTP. The event loop only admits requests; all else runs on workers.
final class RegistryPages implements HttpPages {
    private static final int BODY_BYTES_MAX = 2 * 1024 * 1024;

    /// A list that waits to be streamed holds its request, even after its client has disconnected.
    private static final int PENDING_LISTS_MAX = 16;

    private static final Pattern JSON =
            Pattern.compile(
                    "(?i)application/(json|octet-stream|vnd\\.schemaregistry(\\.v1)?\\+json)\\s*(;.*)?");

    private static final List<String> RESPONSE_TYPES =
            List.of(
                    RestResponse.CONTENT_TYPE,
                    "application/vnd.schemaregistry+json",
                    "application/json");

    /// @param logins verify credentials, so that wrong ones cannot occupy the other workers
    /// @param lists send long lists, which blocks while the client reads
    /// @param failureDelayMs how long the response to a wrong credential is delayed
    record Threads(
            WorkerPool requests,
            WorkerPool logins,
            WorkerPool lists,
            TaskQueue timers,
            int failureDelayMs) {}

    private final RestApi api;
    private final HttpAuthenticator authenticator;
    private final RegistryClients clients;
    private final Authorization authorization;
    private final boolean requiresTls;
    private final Threads threads;
    private final HttpRequestMemory memory = new HttpRequestMemory(Fields.VALUES_MAX);
    private final AtomicInteger pendingLists = new AtomicInteger();

    RegistryPages(
            RestApi api,
            BrokerConfig config,
            HttpAuthenticator authenticator,
            Authorization authorization,
            Threads threads) {
        this.api = api;
        this.authenticator = authenticator;
        this.clients = new RegistryClients(authenticator, config.get(RegistrySettings.ANONYMOUS));
        this.authorization = authorization;
        this.requiresTls = RegistryListener.isHttps(config);
        this.threads = threads;
    }

    @Override
    public boolean isApi() {
        return true;
    }

    @Override
    public int bodyBytesMax(Request head) {
        return BODY_BYTES_MAX;
    }

    @Override
    public ErrorBody errorBody(int status, String line) {
        return new ErrorBody(RestResponse.CONTENT_TYPE, RestResponse.errorText(status, line));
    }

    @Override
    public void handshakeFailed(InetSocketAddress peer, String reason) {
        authenticator.handshakeFailed(peer, reason);
    }

    @Override
    public void handle(Request request, Responder responder) {
        Runnable release = memory.reserve(request);
        if (release == null) {
            var busy = Code.UNAVAILABLE.because("Too many requests are in progress; try again");
            send(RestResponse.of(busy), contentType(request), responder);
            return;
        }
        var response = new CompletableFuture<RestResponse>();
        var _ =
                response.exceptionally(RestApi::error)
                        .thenAccept(result -> {
                            if (result.isStreamed()) {
                                stream(result, contentType(request), responder, release);
                            } else {
                                release.run();
                                send(result, contentType(request), responder);
                            }
                        });
        RegistryException rejection = rejection(request);
        if (rejection == null) {
            run(threads.requests(), response, () -> authenticate(request, response));
        } else {
            response.completeExceptionally(rejection);
        }
    }

    private @Nullable RegistryException rejection(Request request) {
        if (requiresTls && request.transport().tls() == null) {
            return Code.BAD_REQUEST.because("Use https:// on this port");
        }
        // Otherwise any web page could use the registry through a browser inside the network.
        if (request.header("origin") != null) {
            return Code.FORBIDDEN.because("The registry does not accept requests from web pages");
        }
        String type = request.header("content-type");
        return request.body().length > 0 && type != null && !JSON.matcher(type).matches()
                ? Code.UNSUPPORTED_MEDIA_TYPE.because(
                        "The Content-Type must be %s or application/json",
                        RestResponse.CONTENT_TYPE)
                : null;
    }

    private static void run(
            WorkerPool pool, CompletableFuture<RestResponse> response, Runnable step) {
        var _ =
                CompletableFuture.completedFuture(step)
                        .thenAcceptAsync(Runnable::run, pool::execute)
                        .exceptionally(failure -> {
                            response.completeExceptionally(failure);
                            return null;
                        });
    }

    private void authenticate(Request request, CompletableFuture<RestResponse> response) {
        ConnectionState known = clients.known(request);
        String credentials = clients.credentials(request);
        if (known != null) {
            serve(request, known, response);
        } else if (credentials == null) {
            throw Code.UNAUTHENTICATED.because(
                    "Authentication is required: send the credentials of a listener, or see %s",
                    RegistrySettings.ANONYMOUS);
        } else {
            run(threads.logins(), response, () -> verify(request, credentials, response));
        }
    }

    private void verify(
            Request request, String credentials, CompletableFuture<RestResponse> response) {
        ConnectionState client = clients.verify(request, credentials);
        if (client != null) {
            run(threads.requests(), response, () -> serve(request, client, response));
        } else {
            var _ =
                    threads.timers()
                            .schedule(
                                    threads.failureDelayMs(),
                                    () ->
                                            response.completeExceptionally(
                                                    Code.UNAUTHENTICATED.because(
                                                            "Authentication failed; the broker's log has the reason")));
        }
    }

    private void serve(
            Request request, ConnectionState client, CompletableFuture<RestResponse> response) {
        var context = new RequestContext((short) 0, 0, "", 0, client);
        var rest =
                new RestRequest(
                        request.method(),
                        request.path(),
                        request.query(),
                        RestRequest.decode(
                                request.body(),
                                requireNonNullElse(request.header("content-type"), "")),
                        Boolean.parseBoolean(
                                request.header("confluent-accept-unknown-properties")));
        var audit = new RegistryAuditLog(client.principal(), client.clientAddress());
        var _ =
                api.handle(rest, Permissions.forRequest(new Client(authorization, context)), audit)
                        .thenAccept(response::complete);
    }

    private record Client(Authorization authorization, RequestContext context)
            implements Permissions {
        @Override
        public boolean allows(AclOperation operation, ResourceType resource, String name) {
            return authorization.allows(context, operation, resource, name);
        }

        @Override
        public void logDenial(AclOperation operation, ResourceType resource, String name) {
            var _ = authorization.allowsAccess(context, operation, resource, name);
        }
    }

    /// Some clients parse a response only if it has a type that they named.
    private static String contentType(Request request) {
        String accepted = requireNonNullElse(request.header("accept"), "");
        return RESPONSE_TYPES.stream()
                .filter(accepted::contains)
                .findFirst()
                .orElse(RestResponse.CONTENT_TYPE);
    }

    private static void send(RestResponse response, String contentType, Responder responder) {
        var headers = new HashMap<>(Map.of("Content-Type", contentType));
        if (response.status() == Code.UNAUTHENTICATED.status()) {
            headers.put("WWW-Authenticate", "Basic realm=\"odradek\", charset=\"UTF-8\"");
        }
        if (response.isStale()) {
            headers.put("Odradek-Stale", "true");
        }
        responder.send(response.status(), headers, response.body().getBytes(UTF_8));
    }

    private void stream(
            RestResponse list, String contentType, Responder responder, Runnable release) {
        if (pendingLists.incrementAndGet() > PENDING_LISTS_MAX) {
            release.run();
            pendingLists.decrementAndGet();
            RegistryException busy =
                    Code.UNAVAILABLE.because(
                            "Too many long lists are being sent; try again, or use offset and limit");
            send(RestResponse.of(busy), contentType, responder);
            return;
        }
        threads.lists()
                .tryExecute(() -> {
                    pendingLists.decrementAndGet();
                    release.run();
                    responder.stream(contentType, out -> write(list, out));
                });
    }

    private static void write(RestResponse response, OutputStream out) throws IOException {
        var buffered = new BufferedOutputStream(out);
        try {
            for (String part : response.parts()) {
                buffered.write(part.getBytes(UTF_8));
            }
        } catch (RegistryException e) {
            throw new IOException("The list can no longer be created: " + e.reason(), e);
        }
        buffered.flush();
    }
}
