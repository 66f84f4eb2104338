package dev.odradek.broker.net;

import dev.odradek.base.measure.ChangingMetrics;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.net.loop.LoopWork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Registers connection metrics under the names of Kafka's `socket-server-metrics`. Kafka defines
/// these names from a client's point of view: "requests" are outgoing frames, which on a broker are
/// responses, and "responses" are incoming frames.
final class SocketGauges {
    private static final String TYPE = "kafka.server:type=socket-server-metrics";

    private SocketGauges() {}

    /// Registers the metrics. A listener has an MBean for each event loop that serves it.
    ///
    /// @param networkThreads `num.network.threads`. As in Kafka, each listener also has an MBean
    ///   for every event loop with an index below this number, even if that loop does not serve it
    static void add(Metrics metrics, NetworkServer server, int networkThreads) {
        NetworkMeters meters = server.meters();
        var node = new LinkedHashMap<String, Supplier<?>>();
        // These are always 0, because a request that waits for memory does not block an event loop.
        node.put("MemoryPoolDepletedTimeTotal", () -> 0.0);
        node.put("MemoryPoolAvgDepletedPercent", () -> 0.0);
        node.put(
                "broker-connection-accept-rate",
                () ->
                        meters.listeners().values().stream()
                                .mapToDouble(
                                        listener -> acceptRate(meters, listener.acceptorCounters()))
                                .sum());
        metrics.add(TYPE, new Metric.Group(node));
        metrics.addAll(
                TYPE + ",listener=*",
                visitor ->
                        meters.listeners()
                                .forEach((name, listener) ->
                                        visitor.metric(
                                                acceptor(meters, listener.acceptorCounters()),
                                                name)));
        metrics.addAll(
                TYPE + ",listener=*,networkProcessor=*",
                new ChangingMetrics(
                        () -> processors(meters, networkThreads),
                        keys ->
                                connections(
                                        meters,
                                        keys.getFirst(),
                                        Integer.parseInt(keys.getLast()))));
        metrics.addAll(
                TYPE
                        + ",clientSoftwareName=*,clientSoftwareVersion=*,listener=*,networkProcessor=*",
                visitor -> {
                    for (String listener : meters.listeners().keySet()) {
                        for (int i = 0; i < meters.loops(); i++) {
                            String loop = String.valueOf(i);
                            server.clients(listener, i)
                                    .forEach((client, count) ->
                                            visitor.metric(
                                                    count(count),
                                                    client.name(),
                                                    client.version(),
                                                    listener,
                                                    loop));
                        }
                    }
                });
    }

    /// Returns the listener name and loop index of each MBean. A loop that is no longer active
    /// keeps its MBean, because it may still have connections.
    private static List<List<String>> processors(NetworkMeters meters, int networkThreads) {
        var keys = new ArrayList<List<String>>();
        List<Integer> inService = meters.loopsInService();
        meters.listeners()
                .forEach((name, listener) -> {
                    List<Integer> active = meters.activeLoops(listener.role());
                    for (int loop : inService) {
                        if (loop < networkThreads
                                || active.contains(loop)
                                || listener.traffic().get(loop).total(ConnectionTraffic.OPENED)
                                        > 0) {
                            keys.add(List.of(name, String.valueOf(loop)));
                        }
                    }
                });
        return keys;
    }

    /// Registers the HTTP port as an additional listener named `http`, so that existing alerts on
    /// authentication failures cover it. The names of real listeners are upper case, so none can
    /// clash with `http`.
    static void addHttp(Metrics metrics, NetworkMeters meters, HttpMeters http) {
        var values = new LinkedHashMap<String, Supplier<?>>();
        meter(
                values,
                "successful-authentication",
                meters,
                http.traffic(),
                ConnectionTraffic.AUTHENTICATIONS);
        meter(
                values,
                "failed-authentication",
                meters,
                http.traffic(),
                ConnectionTraffic.FAILED_AUTHENTICATIONS);
        metrics.add(TYPE + ",listener=http,networkProcessor=0", new Metric.Group(values));
    }

    private static Metric count(int connections) {
        return new Metric.Group(Map.of("connections", () -> (double) connections));
    }

    private static double acceptRate(
            NetworkMeters meters, WindowedCounters<AcceptorCounter> acceptor) {
        return acceptor.rate(AcceptorCounter.ACCEPTED, meters.nanoTime());
    }

    private static Metric acceptor(
            NetworkMeters meters, WindowedCounters<AcceptorCounter> acceptor) {
        var values = new LinkedHashMap<String, Supplier<?>>();
        values.put("connection-accept-rate", () -> acceptRate(meters, acceptor));
        values.put(
                "connection-accept-throttle-time",
                () -> average(acceptor, AcceptorCounter.THROTTLE_MS, AcceptorCounter.THROTTLES));
        values.put(
                "ip-connection-accept-throttle-time",
                () ->
                        average(
                                acceptor,
                                AcceptorCounter.IP_THROTTLE_MS,
                                AcceptorCounter.IP_THROTTLES));
        return new Metric.Group(values);
    }

    private static @Nullable Metric connections(NetworkMeters meters, String name, int loop) {
        NetworkMeters.ListenerMeters listener = meters.listeners().get(name);
        return listener == null
                ? null
                : connections(meters, listener.traffic().get(loop), meters.work(loop));
    }

    private static Metric connections(
            NetworkMeters meters,
            WindowedCounters<ConnectionTraffic> traffic,
            WindowedCounters<LoopWork> work) {
        var values = new LinkedHashMap<String, Supplier<?>>();
        values.put(
                "connection-count",
                () ->
                        (double) traffic.total(ConnectionTraffic.OPENED)
                                - traffic.total(ConnectionTraffic.CLOSED));
        meter(values, "connection-creation", meters, traffic, ConnectionTraffic.OPENED);
        meter(values, "connection-close", meters, traffic, ConnectionTraffic.CLOSED);
        meter(values, "response", meters, traffic, ConnectionTraffic.REQUESTS);
        meter(values, "incoming-byte", meters, traffic, ConnectionTraffic.REQUEST_BYTES);
        meter(values, "request", meters, traffic, ConnectionTraffic.RESPONSES);
        meter(values, "outgoing-byte", meters, traffic, ConnectionTraffic.RESPONSE_BYTES);
        values.put(
                "request-size-avg",
                () ->
                        average(
                                traffic,
                                ConnectionTraffic.RESPONSE_BYTES,
                                ConnectionTraffic.RESPONSES));
        values.put("request-size-max", () -> highest(traffic, ConnectionTraffic.RESPONSE_BYTES));
        values.put(
                "network-io-total",
                () ->
                        (double) traffic.total(ConnectionTraffic.REQUESTS)
                                + traffic.total(ConnectionTraffic.RESPONSES));
        values.put(
                "network-io-rate",
                () ->
                        traffic.rate(ConnectionTraffic.REQUESTS, meters.nanoTime())
                                + traffic.rate(ConnectionTraffic.RESPONSES, meters.nanoTime()));
        meter(
                values,
                "successful-authentication",
                meters,
                traffic,
                ConnectionTraffic.AUTHENTICATIONS);
        values.put(
                "successful-authentication-no-reauth-total",
                () -> (double) traffic.total(ConnectionTraffic.AUTHENTICATIONS_NO_REAUTH));
        meter(
                values,
                "failed-authentication",
                meters,
                traffic,
                ConnectionTraffic.FAILED_AUTHENTICATIONS);
        meter(
                values,
                "successful-reauthentication",
                meters,
                traffic,
                ConnectionTraffic.REAUTHENTICATIONS);
        meter(
                values,
                "failed-reauthentication",
                meters,
                traffic,
                ConnectionTraffic.FAILED_REAUTHENTICATIONS);
        values.put(
                "reauthentication-latency-avg",
                () ->
                        average(
                                traffic,
                                ConnectionTraffic.REAUTHENTICATION_MS,
                                ConnectionTraffic.REAUTHENTICATIONS));
        values.put(
                "reauthentication-latency-max",
                () -> highest(traffic, ConnectionTraffic.REAUTHENTICATION_MS));
        values.put(
                "expired-connections-killed-count",
                () -> (double) traffic.total(ConnectionTraffic.EXPIRED));
        addLoop(values, meters, work);
        return new Metric.Group(values);
    }

    /// Adds the utilization of the event loop, across all listeners.
    private static void addLoop(
            Map<String, Supplier<?>> values,
            NetworkMeters meters,
            WindowedCounters<LoopWork> work) {
        meter(values, "select", meters, work, LoopWork.READ_CYCLES);
        time(values, "io", meters, work, LoopWork.BUSY_NANOS);
        time(values, "io-wait", meters, work, LoopWork.IDLE_NANOS);
    }

    private static void time(
            Map<String, Supplier<?>> values,
            String name,
            NetworkMeters meters,
            WindowedCounters<LoopWork> work,
            LoopWork nanos) {
        values.put(name + "-ratio", () -> work.rate(nanos, meters.nanoTime()) / 1e9);
        values.put(name + "-time-ns-total", () -> (double) work.total(nanos));
        values.put(name + "-time-ns-avg", () -> average(work, nanos, LoopWork.READ_CYCLES));
    }

    private static <C extends Enum<C>> void meter(
            Map<String, Supplier<?>> values,
            String name,
            NetworkMeters meters,
            WindowedCounters<C> tally,
            C counter) {
        values.put(name + "-rate", () -> tally.rate(counter, meters.nanoTime()));
        values.put(name + "-total", () -> (double) tally.total(counter));
    }

    /// Returns the average over the last 30 seconds, or NaN if there were no samples, as in Kafka.
    private static <C extends Enum<C>> double average(WindowedCounters<C> tally, C sum, C count) {
        return (double) tally.recent(sum) / tally.recent(count);
    }

    private static <C extends Enum<C>> double highest(WindowedCounters<C> tally, C counter) {
        long highest = tally.highest(counter);
        return highest == 0 ? Double.NaN : highest;
    }
}
