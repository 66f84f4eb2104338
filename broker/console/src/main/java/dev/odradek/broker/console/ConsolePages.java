package dev.odradek.broker.console;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.console.api.ConsoleOperation;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.http.HttpRequestMemory;
import dev.odradek.broker.security.acl.Authorizer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Serves the console: its static files, logins, and the API under [#API], whose operations
/// [ConsoleOperations] lists.
public final class ConsolePages {
    static final String FILES = "/console/";
    static final String API = FILES + "api/";
    static final String PAGE = FILES + "index.html";

    /// The maximum number of queued and running requests across all users. A request keeps running
    /// after its user disconnects.
    static final int REQUESTS_MAX = 100;

    /// Marks each API response, including errors, while the node's metadata may be out of date.
    private static final String STALE_HEADER = "X-Odradek-Stale-Metadata";

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(ConsolePages.class));

    /// The body size limit for unauthenticated requests. An OAuth token that lists many groups has
    /// several kilobytes.
    private static final int LOGIN_BYTES_MAX = 16 * 1024;

    /// The body size limit for authenticated requests. It must be large enough for a record that is
    /// produced from the console.
    private static final int BODY_BYTES_MAX = 1024 * 1024;

    private final Map<String, ConsoleOperation> operations = new HashMap<>();
    private final ConsoleUsers users;
    private final SameSite site;
    private final BooleanSupplier isMetadataStale;
    private final WorkerPool workers;
    private final ConsoleLogins logins;
    private final WebFiles files = new WebFiles();
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);
    private final HttpRequestMemory memory = new HttpRequestMemory(Input.VALUES_MAX);

    /// @param failureDelayMs how long the response to a wrong credential is delayed
    ConsolePages(
            List<ConsoleOperation> operations,
            ConsoleUsers users,
            SameSite site,
            BooleanSupplier isMetadataStale,
            WorkerPool workers,
            TaskQueue timer,
            int failureDelayMs) {
        operations.forEach(each -> this.operations.put(each.path(), each));
        this.users = users;
        this.site = site;
        this.isMetadataStale = isMetadataStale;
        this.workers = workers;
        this.logins = new ConsoleLogins(users, timer, failureDelayMs);
    }

    /// See [HttpPages#bodyBytesMax].
    int bodyBytesMax(HttpPages.Request head) {
        if (!head.path().startsWith(API)) {
            return HttpPages.NO_POST;
        }
        return users.looksAuthenticated(head) ? BODY_BYTES_MAX : LOGIN_BYTES_MAX;
    }

    /// Like [HttpPages#handle], for paths under [#FILES].
    void handle(HttpPages.Request request, HttpPages.Responder reply) {
        Runnable release = admit(request);
        if (release == null) {
            reply.text(
                    ConsoleException.UNAVAILABLE,
                    "Too many console requests are in progress; try again");
            return;
        }
        boolean isAccepted =
                workers.tryExecute(() -> {
                    var _ =
                            begin(request)
                                    .exceptionally(ConsolePages::errorResponse)
                                    .thenAccept(response -> {
                                        release.run();
                                        reply.send(
                                                response.status(),
                                                headers(request, response),
                                                response.content());
                                    })
                                    .exceptionally(failure -> {
                                        bugs.report("sending a console response", failure);
                                        return null;
                                    });
                });
        if (!isAccepted) {
            release.run();
            reply.text(ConsoleException.UNAVAILABLE, "The node is shutting down");
        }
    }

    /// Returns the action that ends the request, or null if there is no room for it.
    private @Nullable Runnable admit(HttpPages.Request request) {
        if (!requests.tryAcquire()) {
            return null;
        }
        Runnable release = memory.reserve(request);
        if (release == null) {
            requests.release();
            return null;
        }
        return () -> {
            release.run();
            requests.release();
        };
    }

    private Map<String, String> headers(HttpPages.Request request, ConsoleResponse response) {
        var headers = new HashMap<>(response.headers());
        if (request.path().startsWith(API) && isMetadataStale.getAsBoolean()) {
            headers.put(STALE_HEADER, "1");
        }
        return headers;
    }

    private CompletableFuture<ConsoleResponse> begin(HttpPages.Request request) {
        try {
            if (!request.path().startsWith(API)) {
                return CompletableFuture.completedFuture(file(request));
            }
            site.check(request);
            String path = request.path().substring(API.length());
            if (request.isPost() && path.equals("login")) {
                return logins.logIn(request, Input.of(text(request.body())));
            }
            if (request.isPost() && path.equals("logout")) {
                return CompletableFuture.completedFuture(
                        ConsoleResponse.of(200, new JsonObject(), users.logOut(request)));
            }
            return invoke(path, request);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ConsoleResponse file(HttpPages.Request request) {
        site.checkHost(request);
        ConsoleResponse file =
                files.find(
                        request.path().substring(FILES.length()), request.header("if-none-match"));
        if (file == null) {
            throw ConsoleException.of(
                    ErrorCode.RESOURCE_NOT_FOUND, "File not found; the console is at " + PAGE);
        }
        return file;
    }

    private CompletableFuture<ConsoleResponse> invoke(String path, HttpPages.Request request) {
        ConsoleUser user = users.find(request);
        if (user == null) {
            return logins.loginRequired(path, request);
        }
        ConsoleOperation operation = operations.get(path);
        if (operation == null || operation.isPost() != request.isPost()) {
            throw ConsoleException.of(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "Unknown operation: " + (request.isPost() ? "POST " : "GET ") + request.path());
        }
        Input input = request.isPost() ? Input.of(text(request.body())) : Input.of(request.query());
        return operation
                .action()
                .handle(user, input)
                .thenApply(json ->
                        path.equals(ConsoleLogins.ME) ? logins.describe(request, json) : json)
                // A long-polling GET can outlast its session. A POST returns its result even if it
                // ended the session, as changing one's own password does.
                .thenCompose(json ->
                        !request.isPost() && user.isLoggedOut()
                                ? logins.loginRequired(path, request)
                                : CompletableFuture.completedFuture(ConsoleResponse.of(json)));
    }

    private static String text(byte[] body) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (CharacterCodingException _) {
            throw ConsoleException.badRequest("The request body must be valid UTF-8");
        }
    }

    private static ConsoleResponse errorResponse(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null ->
                    errorResponse(wrapped.getCause());
            case ConsoleException error -> ConsoleResponse.of(error);
            case QueueClosedException _ ->
                    ConsoleResponse.of(
                            ConsoleException.of(
                                    ErrorCode.BROKER_NOT_AVAILABLE, "The node is shutting down"));
            case Authorizer.AuthorizerFailedException e ->
                    ConsoleResponse.of(
                            ConsolePermissions.checkFailed(String.valueOf(e.getMessage())));
            default -> {
                bugs.report("handling a console request", failure);
                yield ConsoleResponse.failure();
            }
        };
    }
}
