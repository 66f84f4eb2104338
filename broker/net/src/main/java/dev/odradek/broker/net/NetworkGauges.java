package dev.odradek.broker.net;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.wire.Api;
import java.util.EnumSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Registers the metrics of a node's event loops and listeners under the metric names of Kafka's
/// processors, acceptors and request handlers, because an event loop does the work of all three.
public final class NetworkGauges {
    private static final String REQUEST_CHANNEL = "kafka.network:type=RequestChannel,name=";
    private static final String REQUEST_MEMORY = "odradek.network:type=RequestMemory,name=";
    private static final String RESPONSE_MEMORY = "odradek.network:type=ResponseMemory,name=";
    private static final String SOCKET_SERVER = "kafka.network:type=SocketServer,name=";
    private static final String HANDLERS = "kafka.server:type=KafkaRequestHandlerPool,name=";

    private NetworkGauges() {}

    /// Registers the network metrics. Does nothing for a network without sockets.
    public static void add(Metrics metrics, NodeNetwork network, BrokerConfig config) {
        if (!(network instanceof NetworkServer server)) {
            return;
        }
        var listeners = EnumSet.noneOf(Api.Listener.class);
        metrics.add(HANDLERS + "RequestHandlerAvgIdlePercent", server.meters().idle());
        if (config.isBroker()) {
            listeners.add(Api.Listener.BROKER);
            metrics.add(HANDLERS + "BrokerRequestHandlerAvgIdlePercent", server.meters().idle());
        }
        if (config.isController()) {
            listeners.add(Api.Listener.CONTROLLER);
            metrics.add(
                    HANDLERS + "ControllerRequestHandlerAvgIdlePercent",
                    server.meters().controlIdle());
        }
        RequestGauges.add(metrics, server.requests(), listeners);
        addLoops(metrics, server);
        addMemory(metrics, server);
        SocketGauges.add(metrics, server, config.get(NetworkSettings.NUM_NETWORK_THREADS));
    }

    /// Adds the metrics of the HTTP port.
    public static void addHttp(Metrics metrics, NodeNetwork network, HttpMeters http) {
        if (network instanceof NetworkServer server) {
            SocketGauges.addHttp(metrics, server.meters(), http);
        }
    }

    private static void addLoops(Metrics metrics, NetworkServer server) {
        NetworkMeters meters = server.meters();
        int loops = meters.loops();
        // There is no request queue: a request waits in the socket until its event loop reads it.
        metrics.gauge(REQUEST_CHANNEL + "RequestQueueSize", () -> 0);
        metrics.gauge(
                REQUEST_CHANNEL + "ResponseQueueSize",
                () -> IntStream.range(0, loops).map(server::waitingTasks).sum());
        metrics.gauge(SOCKET_SERVER + "NetworkProcessorAvgIdlePercent", () -> meters.idleRatio());
        metrics.addAll(
                REQUEST_CHANNEL + "ResponseQueueSize,processor=*",
                perLoop(meters, server::waitingTasks));
        metrics.addAll(
                "kafka.network:type=Processor,name=IdlePercent,networkProcessor=*",
                perLoop(meters, meters::idleRatio));
        metrics.addAll(
                "kafka.network:type=Acceptor,name=AcceptorBlockedPercent,listener=*",
                visitor ->
                        meters.listeners()
                                .forEach((name, listener) ->
                                        visitor.metric(listener.blocked(), name)));
    }

    private static MetricSource perLoop(NetworkMeters meters, Function<Integer, ?> value) {
        return visitor -> {
            for (int loop : meters.loopsInService()) {
                visitor.metric(new Metric.Gauge(() -> value.apply(loop)), String.valueOf(loop));
            }
        };
    }

    private static void addMemory(Metrics metrics, NetworkServer server) {
        metrics.gauge(
                SOCKET_SERVER + "MemoryPoolAvailable",
                () -> Math.max(0, server.requestMemoryBytes() - server.requestMemoryUsedBytes()));
        metrics.gauge(SOCKET_SERVER + "MemoryPoolUsed", server::requestMemoryUsedBytes);
        metrics.gauge(REQUEST_MEMORY + "WaitingConnections", server::requestMemoryWaitingCount);
        metrics.gauge(RESPONSE_MEMORY + "LimitBytes", server::responseMemoryBytes);
        metrics.gauge(RESPONSE_MEMORY + "UsedBytes", server::responseMemoryUsedBytes);
        metrics.gauge(RESPONSE_MEMORY + "ParkedBytes", server::parkedResponseBytes);
        metrics.gauge(
                SOCKET_SERVER + "ExpiredConnectionsKilledCount", () -> expired(server.meters()));
    }

    private static double expired(NetworkMeters meters) {
        return meters.listeners().values().stream()
                .flatMap(listener -> listener.traffic().stream())
                .mapToLong((WindowedCounters<ConnectionTraffic> traffic) ->
                        traffic.total(ConnectionTraffic.EXPIRED))
                .sum();
    }
}
