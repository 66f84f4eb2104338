package dev.odradek.broker.console;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.console.health.HealthChecks;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.metrics.text.MetricsText.Part;
import dev.odradek.broker.net.http.HttpPages;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Routes the requests on a node's HTTP port.
///
/// | path | response |
/// | --- | --- |
/// | `/metrics` | all metrics, in Prometheus format |
/// | `/health/` | [HealthChecks] |
/// | `/balancer` | [BalancerRoutes] |
/// | `/console/` | the console, on brokers that have started: [ConsolePages] |
final class Console implements HttpPages {
    /// The paths from which a browser is redirected to the console's page.
    private static final Set<String> ENTRY_PATHS = Set.of("/", "/console", ConsolePages.FILES);

    private static final Set<Part> DEFAULT_PARTS =
            EnumSet.of(Part.STRIMZI, Part.KAFKA_EXPORTER, Part.CLIENTS);

    private final Access access;
    private final HealthChecks health;
    private final Supplier<@Nullable MetricsText> metrics;
    private final Supplier<@Nullable ConsolePages> console;
    private final BalancerRoutes balancer;
    private final ClusterReads reads;

    /// @param metrics supplies the metrics, or null while the node is being constructed
    /// @param console supplies the console, or null during startup and on a node that is not a
    ///   broker
    /// @param workers the threads that render metrics and verify credentials
    /// @param failureDelayMs how long the response to a wrong credential is delayed
    Console(
            Access access,
            HealthChecks health,
            Supplier<@Nullable MetricsText> metrics,
            Supplier<@Nullable ConsolePages> console,
            BalancerRoutes balancer,
            WorkerPool workers,
            TaskQueue timer,
            int failureDelayMs) {
        this.access = access;
        this.health = health;
        this.metrics = metrics;
        this.console = console;
        this.balancer = balancer;
        this.reads = new ClusterReads(access, workers, timer, failureDelayMs);
    }

    @Override
    public void handle(Request request, Responder reply) {
        if (health.handle(request.path(), reply)) {
            return;
        }
        if (lacksTls(request)) {
            rejectPlainHttp(request, reply);
        } else if (request.path().equals("/metrics")) {
            read("Metrics", request, reply, text -> write(text, request, reply));
        } else if (balancer.serves(request.path())) {
            read("Balancer reports", request, reply, _ -> balancer.handle(request.path(), reply));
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

    /// The metrics are available as soon as the node can authorize requests.
    private void read(
            String subject, Request request, Responder reply, Consumer<MetricsText> send) {
        MetricsText text = metrics.get();
        if (text == null) {
            reply.text(503, "The node is starting");
        } else {
            reads.serve(subject, request, reply, () -> send.accept(text));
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
                            + " /health/synced, /health/storage, /health/quorum,"
                            + " /balancer, /balancer/plan and /console/");
        }
    }

    @Override
    public int bodyBytesMax(Request head) {
        ConsolePages pages = console.get();
        return pages == null ? NO_POST : pages.bodyBytesMax(head);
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
            reply.stream(MetricsText.CONTENT_TYPE, out -> text.write(parts, out));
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
