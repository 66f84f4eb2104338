package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.mirror.Mirror;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.net.HttpBinding;
import dev.odradek.broker.net.HttpHost;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Runs a [Mirror] until the process is ended, and reports its progress.
final class RunCommand {
    private static final long ROUND_INTERVAL_MS = 2_000;
    private static final long REPORT_INTERVAL_MS = 10_000;

    private final BlockingCluster target;
    private final NodeEnvironment environment;
    private final Mirror mirror;

    RunCommand(
            BlockingCluster source,
            BlockingCluster target,
            MirrorOptions options,
            NodeEnvironment environment) {
        this.target = target;
        this.environment = environment;
        var selection =
                new Mirror.Options(
                        options.topics(),
                        options.groups(),
                        options.bytesPerSecond(),
                        options.replicationFactor(),
                        ROUND_INTERVAL_MS);
        this.mirror =
                onLoop(() ->
                        new Mirror(
                                source.remote(),
                                target.remote(),
                                environment.clock(),
                                environment.random(),
                                selection));
    }

    void serveMetrics(HttpHost host, HostPort address) {
        var page =
                new MetricsPage(
                        this::progress,
                        () -> onLoop(mirror::offsetsAgeMs),
                        environment.tasks().pool("metrics", 2));
        try {
            host.serveHttp(HttpBinding.address(address.host(), address.port()), null, page);
        } catch (IOException e) {
            throw new MirrorException(
                    "Cannot serve metrics at %s: %s. Change --metrics"
                            .formatted(address, e.getMessage()));
        }
    }

    /// Never returns.
    void run(Output output) {
        target.remote().loop().execute(mirror::start);
        Progress earlier = progress();
        for (long delayMs = ROUND_INTERVAL_MS; ; delayMs = REPORT_INTERVAL_MS) {
            var due = new CompletableFuture<Boolean>();
            target.remote().loop().schedule(delayMs, () -> due.complete(true));
            due.join();
            Progress current = progress();
            current.print(earlier, output);

            earlier = current;
        }
    }

    private Progress progress() {
        return onLoop(() ->
                new Progress(
                        environment.clock().monotonicMs(),
                        mirror.copier().copiedBytes(),
                        mirror.copier().progress(),
                        mirror.copier().uncopiedTopics()));
    }

    private <T> T onLoop(Supplier<T> task) {
        return target.call(_ -> CompletableFuture.completedFuture(task.get()));
    }
}
