package dev.odradek.broker.forward;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerMeters;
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
        add(metrics, "raft-channel-metrics", controllers.meters(ChannelNames.RAFT));
        if (!config.isBroker()) {
            return;
        }
        String broker = ",BrokerId=" + config.nodeId();
        add(metrics, "heartbeat-metrics" + broker, controllers.meters(ChannelNames.HEARTBEAT));
        add(
                metrics,
                "alter-partition-metrics" + broker,
                controllers.meters(ChannelNames.ALTER_PARTITION));
        add(metrics, "forwarding-metrics" + broker, controllers.meters(ChannelNames.FORWARDING));
        add(
                metrics,
                "txn-marker-channel-metrics",
                brokers.meters(ChannelNames.TRANSACTION_MARKERS));
        add(
                metrics,
                "AddPartitionsManager-channel-metrics",
                brokers.meters(ChannelNames.TRANSACTIONS));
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
        put(values, "response", meters.responses());
        put(values, "incoming-byte", meters.responseBytes());
        values.put(
                "network-io-total",
                () -> (double) meters.requests().count() + meters.responses().count());
        values.put(
                "network-io-rate",
                () -> meters.requests().oneMinuteRate() + meters.responses().oneMinuteRate());
        values.put(
                "request-size-avg",
                () -> meters.requestBytes().oneMinuteRate() / meters.requests().oneMinuteRate());
        metrics.add("kafka.server:type=" + type, new Metric.Group(values));
    }

    private static void put(Map<String, Supplier<?>> values, String name, Meter meter) {
        values.put(name + "-rate", meter::oneMinuteRate);
        values.put(name + "-total", () -> (double) meter.count());
    }
}
