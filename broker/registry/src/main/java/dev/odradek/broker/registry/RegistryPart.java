package dev.odradek.broker.registry;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.HttpAuthenticator;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.format.RecordValidator;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.net.HttpBinding;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.registry.rest.RestApi;
import dev.odradek.broker.registry.rest.ServerRoutes;
import dev.odradek.broker.registry.rules.Level;
import dev.odradek.broker.registry.rules.Registrar;
import dev.odradek.broker.registry.rules.SchemaParser;
import dev.odradek.broker.registry.rules.Scopes;
import dev.odradek.broker.registry.topic.SchemaTopic;
import dev.odradek.broker.security.acl.Authorization;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The schema registry of a broker. It exists only if `odradek.registry.listener` is set.
public final class RegistryPart implements NodePart {
    private static final Logger log = LoggerFactory.getLogger(RegistryPart.class);
    private static final int REQUEST_WORKERS = 4;
    private static final int LOGIN_WORKERS = 2;
    private static final int QUEUE_CAPACITY = 1_000;
    private static final String METRIC = "odradek.server:type=SchemaRegistry,name=";

    private final NodeContext node;
    private final SchemaTopic topic;
    private final WorkerPool requests;
    private final WorkerPool logins;
    private final WorkerPool lists;
    private final WorkerPool validators;
    private final TaskQueue timers;
    private final RestApi api;
    private final SchemaParser parser;
    private final ProduceValidation validation;
    private final CompletableFuture<String> url = new CompletableFuture<>();
    private Runnable openPort = () -> {};

    public RegistryPart(
            NodeContext node,
            ControllerClient controller,
            Function<SchemaType, SchemaFormat> formats) {
        this.node = node;
        this.topic = new SchemaTopic(node, controller);
        this.requests = node.tasks().pool("registry-request", REQUEST_WORKERS);
        this.logins = node.tasks().pool("registry-login", LOGIN_WORKERS);
        this.lists = node.tasks().pool("registry-list", 1);
        this.validators = node.tasks().pool("registry-validation", node.tasks().processors());
        this.timers = node.tasks().queue("registry-clients", QUEUE_CAPACITY);
        this.parser = new SchemaParser(formats);
        this.validation = new ProduceValidation(node, topic, parser, validators);
        var scopes =
                new Scopes(
                        requireNonNull(
                                Level.named(node.config().get(RegistrySettings.COMPATIBILITY))));
        this.api =
                new RestApi(
                        topic,
                        new Registrar(parser, scopes, Runtime.getRuntime().maxMemory() / 4),
                        new ServerRoutes(node.clusterId(), node.commit()),
                        requests,
                        validation::validatedParts);
    }

    /// Serves the API over HTTP once the broker has started. Without this call, as in a simulation,
    /// it is reachable only through [#api].
    ///
    /// @param tls the engines of `odradek.http.tls.listener`, or null
    public void serveOn(
            HttpHost host,
            @Nullable TlsEngines tls,
            HttpAuthenticator authenticator,
            Authorization authorization) {
        BrokerConfig config = node.config();
        RegistryListener listener = requireNonNull(RegistryListener.of(config));
        var threads =
                new RegistryPages.Threads(
                        requests,
                        logins,
                        lists,
                        timers,
                        config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
        var pages = new RegistryPages(api, config, authenticator, authorization, threads);
        var binding =
                new HttpBinding(
                        host,
                        listener.host(),
                        listener.port(),
                        listener.isHttps() ? tls : null,
                        "the schema registry",
                        RegistrySettings.LISTENER.name(),
                        log);
        openPort =
                () ->
                        binding.open(
                                requests,
                                timers,
                                () -> pages,
                                port -> {
                                    log.info("Schema registry: {}", listener.url(port));
                                    url.complete(listener.url(port));
                                });
    }

    public RestApi api() {
        return api;
    }

    public LocalRegistry forConsole() {
        return new ConsoleView(api, topic, parser);
    }

    public RecordValidator validator() {
        return validation;
    }

    /// Completes once the port is bound.
    public CompletableFuture<String> url() {
        return url;
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of(topic);
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        if (topic.losses() > 0) {
            report.add(NodeProblem.of(NodeProblem.Kind.SCHEMAS_LOST, ""));
        }
        if (topic.isMisconfigured() || !topic.current().versions().conflicts().isEmpty()) {
            report.add(NodeProblem.of(NodeProblem.Kind.SCHEMAS_AT_RISK, ""));
        }
    }

    @Override
    public void addMetrics(Metrics metrics) {
        metrics.gauge(METRIC + "Schemas", () -> topic.current().versions().schemaCount());
        metrics.gauge(METRIC + "Subjects", () -> topic.current().versions().subjects().size());
        metrics.gauge(METRIC + "SizeBytes", () -> topic.current().sizeBytes());
        metrics.gauge(
                METRIC + "ConflictingVersions",
                () -> topic.current().versions().conflicts().size());
        metrics.gauge(METRIC + "UnreadableRecords", () -> topic.current().unreadableKeys().size());
        metrics.gauge(METRIC + "TopicMisconfigured", () -> topic.isMisconfigured() ? 1 : 0);
        metrics.gauge(METRIC + "TopicLosses", topic::losses);
        metrics.gauge(METRIC + "RejectedBatches", validation::rejectedBatches);
    }

    @Override
    public void onStarted() {
        topic.start();
        openPort.run();
    }

    @Override
    public void close(Shutdown shutdown) {
        topic.close();
        timers.close();
        Stream.of(requests, logins, lists, validators)
                .forEach(pool -> pool.close(WorkerPool.CLOSE_TIMEOUT_MS));
    }
}
