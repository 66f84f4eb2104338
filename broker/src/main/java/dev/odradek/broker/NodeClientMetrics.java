package dev.odradek.broker;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.telemetry.ClientMetrics;

/// What clients push to a broker, and the threads that read it.
///
/// @param workers have time for classes of the user's
record NodeClientMetrics(ClientMetrics metrics, WorkerPool workers) implements AutoCloseable {
    private static final int HEAP_SHARE = 16;

    static NodeClientMetrics open(BrokerConfig config, NodeEnvironment environment) {
        var metrics =
                new ClientMetrics(
                        environment.clock(),
                        environment.random(),
                        config.get(MetricSettings.TELEMETRY_MAX_BYTES),
                        Runtime.getRuntime().maxMemory() / HEAP_SHARE,
                        environment.plugins()::metricsReceivers);
        return new NodeClientMetrics(
                metrics,
                environment
                        .tasks()
                        .pool("client-metrics", environment.threads(config).handlerWork()));
    }

    @Override
    public void close() {
        workers.close(WorkerPool.OTHERS_MS_MAX);
    }
}
