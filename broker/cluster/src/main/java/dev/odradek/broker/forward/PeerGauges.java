package dev.odradek.broker.forward;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerMeters;
import dev.odradek.broker.peer.Purposes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Metrics of a node's outgoing connections, under the names of Kafka's internal clients. These
/// channels have no threads of their own, so the I/O thread metrics are omitted.
public final class PeerGauges {
    private PeerGauges() {}

    /// @param controllers the channels to controllers; may be the same as `brokers`
    public static void add(
            Metrics metrics, BrokerConfig config, PeerChannels controllers, PeerChannels brokers) {
        add(metrics, "raft-channel-metrics", controllers.meters(Purposes.RAFT));
        if (!config.isBroker()) {
            return;
        }
        String broker = ",BrokerId=" + config.nodeId();
        add(metrics, "heartbeat-metrics" + broker, controllers.meters(Purposes.HEARTBEAT));
        add(
                metrics,
                "alter-partition-metrics" + broker,
                controllers.meters(Purposes.ALTER_PARTITION));
        add(metrics, "forwarding-metrics" + broker, controllers.meters(Purposes.FORWARDING));
        add(metrics, "txn-marker-channel-metrics", brokers.meters(Purposes.TRANSACTION_MARKERS));
        add(metrics, "AddPartitionsManager-channel-metrics", brokers.meters(Purposes.TRANSACTIONS));
    }

    private static void add(Metrics metrics, String type, PeerMeters meters) {
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        values.put(
                "connection-count",
                () -> (double) Math.max(0, meters.opened().count() - meters.closed().count()));
        put(values, "connection-creation", meters.opened());
        put(values, "connection-close", meters.closed());
        put(values, "request", meters.requests());
        put(values, "outgoing-byte", meters.requestBytes());
        put(values, "response", meters.answers());
        put(values, "incoming-byte", meters.answerBytes());
        values.put(
                "network-io-total",
                () -> (double) meters.requests().count() + meters.answers().count());
        values.put(
                "network-io-rate",
                () -> meters.requests().perSecondInMinute() + meters.answers().perSecondInMinute());
        values.put(
                "request-size-avg",
                () ->
                        meters.requestBytes().perSecondInMinute()
                                / meters.requests().perSecondInMinute());
        metrics.add("kafka.server:type=" + type, new Metric.Group(values));
    }

    private static void put(Map<String, Supplier<?>> values, String name, Meter meter) {
        values.put(name + "-rate", meter::perSecondInMinute);
        values.put(name + "-total", () -> (double) meter.count());
    }
}
