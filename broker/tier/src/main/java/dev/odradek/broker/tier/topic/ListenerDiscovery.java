package dev.odradek.broker.tier.topic;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Finds the listener to which the `bootstrap.servers` of the client settings lead. They may be the
/// address of a load balancer, so only a Metadata response shows it. Retries without limit.
final class ListenerDiscovery {
    private static final long RETRY_MS_MAX = 5_000;

    private final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(ListenerDiscovery.class));
    private final CatalogSettings settings;
    private final String clusterId;
    private final Supplier<ClusterImage> image;
    private final TaskQueue queue;
    private final Function<PeerAddress, PeerChannel> connect;
    private final ExponentialBackoff backoff;

    ListenerDiscovery(
            CatalogSettings settings,
            String clusterId,
            Supplier<ClusterImage> image,
            TaskQueue queue,
            Function<PeerAddress, PeerChannel> connect) {
        this.settings = settings;
        this.clusterId = clusterId;
        this.image = image;
        this.queue = queue;
        this.connect = connect;
        this.backoff = new ExponentialBackoff(settings.retryMs(), RETRY_MS_MAX);
    }

    /// @param onFound receives the listener's name on the queue
    void start(Consumer<String> onFound) {
        List<HostPort> servers = settings.bootstrapServers();
        HostPort server = servers.get(backoff.failures() % servers.size());
        PeerChannel channel = connect.apply(new PeerAddress(server.host(), server.port()));
        channel.send(
                Apis.METADATA,
                _ -> new MetadataRequest().topics(List.of()),
                settings.requestTimeoutMs(),
                outcome ->
                        queue.tryExecute(() -> {
                            channel.close();
                            onOutcome(server, outcome, onFound);
                        }));
    }

    private void onOutcome(
            HostPort server, PeerOutcome<MetadataResponse> outcome, Consumer<String> onFound) {
        String problem;
        if (!(outcome instanceof PeerOutcome.Responded<MetadataResponse>(var response, _))) {
            problem =
                    outcome instanceof PeerOutcome.Failed<?> failed
                            ? failed.reason()
                            : "the broker does not support the request";
        } else if (!clusterId.equals(response.clusterId())) {
            problem =
                    "it belongs to cluster %s, and keeping the topic in another cluster is not supported"
                            .formatted(response.clusterId());
        } else {
            String listener = listenerOf(response);
            if (listener != null) {
                onFound.accept(listener);
                return;
            }
            problem = "it advertises no address that a broker has registered";
        }
        failures.warn(
                server,
                () ->
                        "Cannot reach %s through the bootstrap server %s: %s. Tiered storage waits, and retries"
                                .formatted(InternalTopics.REMOTE_LOG_METADATA, server, problem));
        var _ = queue.schedule(backoff.onFailure(), () -> start(onFound));
    }

    private @Nullable String listenerOf(MetadataResponse response) {
        for (var advertised : response.brokers()) {
            BrokerRegistration broker = image.get().broker(advertised.nodeId());
            var address = new PeerAddress(advertised.host(), advertised.port());
            for (Endpoint endpoint :
                    broker == null ? List.<Endpoint>of() : broker.endpoints().values()) {
                if (endpoint.address().equals(address)) {
                    return endpoint.listener();
                }
            }
        }
        return null;
    }
}
