package dev.odradek.broker.telemetry;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Client telemetry (KIP-714): the subscriptions of clients, and the metrics that they push.
///
/// Kafka offers it only with a plug-in, so most clusters never see these metrics. Here it is always
/// on, at the cost of one request per client every five minutes.
public final class TelemetryPart implements NodePart {
    /// The latest values of all clients use at most the heap size divided by this number.
    private static final int HEAP_SHARE = 16;

    private final ClientMetrics clients;
    private final WorkerPool workers;

    /// @param receivers the plug-ins that receive each push, if any; they may block
    public TelemetryPart(NodeContext node, Supplier<@Nullable ReceiverPlugins> receivers) {
        this.clients =
                new ClientMetrics(
                        node.clock(),
                        node.environment().random(),
                        node.config().get(MetricSettings.TELEMETRY_MAX_BYTES),
                        Runtime.getRuntime().maxMemory() / HEAP_SHARE,
                        receivers);
        this.workers = node.tasks().pool("client-metrics", node.threads(ThreadCounts::handlerWork));
    }

    public ClientMetrics clients() {
        return clients;
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of(clients);
    }

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        return List.of(
                new GetTelemetrySubscriptionsHandler(clients),
                new PushTelemetryHandler(clients, workers));
    }

    @Override
    public void addMetrics(Metrics metrics) {
        TelemetryGauges.add(metrics, clients);
    }

    @Override
    public void close(Shutdown shutdown) {
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
