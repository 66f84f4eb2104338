package dev.odradek.broker.console;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.console.access.Access;
import dev.odradek.broker.console.access.HttpAuthenticator;
import dev.odradek.broker.console.access.LoginMethod;
import dev.odradek.broker.console.health.HealthChecks;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.metrics.text.MetricsText.Part;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.security.acl.Authorizer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Routes the requests on a node's HTTP port.
///
/// | path | response |
/// | --- | --- |
/// | `/metrics` | all metrics, in Prometheus format |
/// | `/health/` | [HealthChecks] |
/// | `/console/` | the console, on brokers that have started: [ConsolePages] |
public final class Console implements HttpPages {
    /// The paths from which a browser is redirected to the console's page.
    private static final Set<String> ENTRY_PATHS = Set.of("/", "/console", ConsolePages.FILES);

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(Console.class));
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final Map<String, String> BEARER_CHALLENGE =
            Map.of(
                    "WWW-Authenticate", "Bearer realm=\"odradek\"",
                    "Content-Type", "text/plain; charset=utf-8");
    private static final Set<Part> DEFAULT_PARTS =
            EnumSet.of(Part.STRIMZI, Part.KAFKA_EXPORTER, Part.CLIENTS);

    /// The maximum number of queued and running scrapes. The connection limit does not bound them,
    /// because a scrape keeps running when its connection is closed to make room for another.
    static final int SCRAPES_MAX = 256;

    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);
    private final Access access;
    private final HealthChecks health;
    private final Supplier<@Nullable MetricsText> metrics;
    private final Supplier<@Nullable ConsolePages> console;
    private final WorkerPool workers;
    private final TaskQueue timer;
    private final int failureDelayMs;

    /// @param metrics supplies the metrics, or null while the node is being constructed
    /// @param console supplies the console, or null during startup and on a node that is not a
    ///   broker
    /// @param workers the threads that render metrics and verify credentials
    /// @param failureDelayMs how long the response to a wrong credential is delayed
    public Console(
            Access access,
            HealthChecks health,
            Supplier<@Nullable MetricsText> metrics,
            Supplier<@Nullable ConsolePages> console,
            WorkerPool workers,
            TaskQueue timer,
            int failureDelayMs) {
        this.access = access;
        this.health = health;
        this.metrics = metrics;
        this.console = console;
        this.workers = workers;
        this.timer = timer;
        this.failureDelayMs = failureDelayMs;
    }

    @Override
    public void handle(Request request, Responder reply) {
        if (health.handle(request.path(), reply)) {
            return;
        }
        if (lacksTls(request)) {
            rejectPlainHttp(request, reply);
        } else if (request.path().equals("/metrics")) {
            scrape(request, reply);
        } else {
            serveConsole(request, reply);
        }
    }

    @Override
    public void handshakeFailed(InetSocketAddress peer, String reason) {
        access.authenticator().handshakeFailed(peer, reason);
    }

    private boolean lacksTls(Request request) {
        return access.requiresTls() && request.transport().tls() == null;
    }

    private void rejectPlainHttp(Request request, Responder reply) {
        if (request.header("authorization") != null
                || request.path().equals(ConsolePages.API + "login")) {
            access.authenticator().failed(request, "credentials were sent without HTTPS");
        }
        reply.text(403, "Use https:// on this port; plain HTTP serves only health checks");
    }

    private void scrape(Request request, Responder reply) {
        if (!scrapes.tryAcquire()) {
            reply.text(503, "Too many scrapes are in progress; try again");
            return;
        }
        boolean isAccepted =
                workers.tryExecute(() -> {
                    try {
                        metrics(request, reply);
                    } finally {
                        scrapes.release();
                    }
                });
        if (!isAccepted) {
            scrapes.release();
            reply.text(503, "The node is shutting down");
        }
    }

    private void serveConsole(Request request, Responder reply) {
        ConsolePages pages = console.get();
        String accepted = request.header("accept");
        boolean isConsole = request.path().startsWith(ConsolePages.FILES);
        if (pages == null && isConsole) {
            reply.text(
                    503,
                    "The console is not available: it is only served by brokers that"
                            + " have finished starting");
        } else if (pages != null
                && ENTRY_PATHS.contains(request.path())
                && accepted != null
                && accepted.contains("text/html")) {
            reply.send(302, Map.of("Location", ConsolePages.PAGE), new byte[0]);
        } else if (pages != null && isConsole) {
            pages.handle(request, reply);
        } else {
            reply.text(
                    404,
                    "Not found. Available paths: /metrics, /health/live, /health/ready,"
                            + " /health/synced, /health/storage and /console/");
        }
    }

    @Override
    public int bodyBytesMax(Request head) {
        ConsolePages pages = console.get();
        return pages == null ? NO_POST : pages.bodyBytesMax(head);
    }

    private void metrics(Request request, Responder reply) {
        MetricsText text = metrics.get();
        if (text == null) {
            reply.text(503, "The node is starting");
            return;
        }
        try {
            switch (access.check(request)) {
                case ALLOWED -> write(text, request, reply);
                case NO_CREDENTIALS -> requestCredentials(request, reply);
                case INVALID_CREDENTIALS ->
                        timer.schedule(failureDelayMs, () -> rejectCredentials(request, reply));
                case FORBIDDEN ->
                        reply.text(
                                403,
                                "Access denied: reading metrics requires the Describe"
                                        + " permission on the cluster");
            }
        } catch (Authorizer.AuthorizerFailedException e) {
            reply.text(503, "Could not authorize the request: " + e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("collecting metrics", e);
            reply.text(500, "Could not collect metrics; see the server log");
        }
    }

    private void requestCredentials(Request request, Responder reply) {
        HttpAuthenticator authenticator = access.authenticator();
        if (authenticator.hasBearerTokens()
                && LoginMethod.PASSWORD.obstacle(authenticator, request) != null) {
            challenge(
                    LoginMethod.OAUTH_TOKEN,
                    request,
                    reply,
                    "Metrics require authentication: send an OAuth bearer token");
        } else {
            challenge(
                    LoginMethod.PASSWORD,
                    request,
                    reply,
                    "Metrics require authentication: send a user name and password");
        }
    }

    private void rejectCredentials(Request request, Responder reply) {
        HttpAuthenticator authenticator = access.authenticator();
        LoginMethod method =
                authenticator.bearerToken(request) == null
                        ? LoginMethod.PASSWORD
                        : LoginMethod.OAUTH_TOKEN;
        if (method.isConfigured(authenticator)) {
            challenge(method, request, reply, method.rejection());
        } else {
            reply.requireAuthentication(method.rejection());
        }
    }

    /// Sends an HTTP authentication challenge if the credential could be accepted on this
    /// connection, and 403 otherwise. A needless challenge could make a client send the credential
    /// unprotected.
    private void challenge(LoginMethod method, Request request, Responder reply, String message) {
        String obstacle = method.obstacle(access.authenticator(), request);
        if (obstacle != null) {
            reply.text(403, "Metrics require authentication. " + obstacle);
        } else if (method == LoginMethod.PASSWORD) {
            reply.requireAuthentication(message);
        } else {
            reply.send(401, BEARER_CHALLENGE, (message + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void write(MetricsText text, Request request, Responder reply) {
        Set<Part> parts = parts(request.query().getOrDefault("names", List.of()));
        if (parts == null) {
            reply.text(
                    400,
                    "names= must be a comma-separated list of strimzi, confluent,"
                            + " kafka_exporter and clients; strimzi and confluent cannot be"
                            + " combined");
        } else {
            reply.stream(CONTENT_TYPE, out -> text.write(parts, out));
        }
    }

    /// @return null if the names are invalid
    private static @Nullable Set<Part> parts(List<String> names) {
        if (names.isEmpty()) {
            return DEFAULT_PARTS;
        }
        Set<Part> parts = EnumSet.noneOf(Part.class);
        for (String name : String.join(",", names).split(",", -1)) {
            try {
                parts.add(Part.valueOf(name.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException _) {
                return null;
            }
        }
        // The strimzi and confluent formats share some metric names, and a scrape must contain each
        // name only once.
        return parts.contains(Part.STRIMZI) && parts.contains(Part.CONFLUENT) ? null : parts;
    }
}
