package dev.odradek.broker.console.usage;

import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.TrafficHistory;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.wire.json.JsonObject;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The usage of all brokers, for users who may describe the cluster.
public final class NodeUsage {
    private final BrokerCache.Results<NodeState> states;
    private final TopicUsage topics;

    NodeUsage(BrokerCache.Results<NodeState> states, TopicUsage topics) {
        this.states = states;
        this.topics = topics;
    }

    public TopicUsage topics() {
        return topics;
    }

    /// Returns the last hour of the cluster's traffic; see [TrafficChart#of].
    public JsonObject history(long nowMs) {
        return TrafficChart.of(
                states.values().keySet().stream().map(this::history).toList(), nowMs);
    }

    private TrafficHistory history(int broker) {
        NodeState state = states.values().get(broker);
        UsageReport report = state == null ? null : state.report();
        if (report != null) {
            return report.history();
        }
        BrokerReplicas replicas = topics.brokers().values().get(broker);
        return replicas == null ? TrafficHistory.EMPTY : replicas.estimate();
    }

    /// See [TopicUsage#gaps()].
    public JsonObject gaps() {
        return topics.gaps(states.missing());
    }

    /// Whether a page that shows these figures should soon request them again.
    boolean isChanging() {
        return states.values().keySet().stream()
                        .map(broker -> history(broker).current())
                        .anyMatch(rates -> rates == null || rates.hasRecords())
                || states.missing().containsValue(BrokerCache.PENDING)
                || topics.brokers().missing().containsValue(BrokerCache.PENDING);
    }

    /// Returns the figures of one broker, or null if it has not responded.
    public @Nullable JsonObject of(int broker) {
        NodeState state = states.values().get(broker);
        if (state == null) {
            return null;
        }
        BrokerReplicas replicas = topics.brokers().values().get(broker);
        UsageReport report = state.report();
        Rates rates = history(broker).current();
        JsonObject usage =
                new JsonObject()
                        .with("size", replicas == null ? null : replicas.sizeBytes())
                        .with("rates", rates == null ? null : Usage.toJson(rates))
                        .with("estimated", report == null)
                        .with(
                                "disks",
                                state.directories().stream()
                                        .map(each -> disk(each, state, replicas))
                                        .toList());
        return report == null
                ? usage
                : usage.with("cpu", state.cpuShare())
                        .with("connections", report.connections())
                        .with("heapUsed", report.heapUsedBytes())
                        .with("uptimeMs", known(report.uptimeMs()));
    }

    private static JsonObject disk(
            NodeState.Directory directory, NodeState state, @Nullable BrokerReplicas replicas) {
        String path = directory.path();
        Optional<NodeReport.Directory> reported =
                Optional.ofNullable(state.health()).stream()
                        .flatMap(health -> health.directories().stream())
                        .filter(each -> each.path().equals(path))
                        .findAny();
        return new JsonObject()
                .with("path", path)
                .with(
                        "usedByLogs",
                        replicas == null || directory.isOffline()
                                ? null
                                : replicas.directorySize(path))
                .with("free", known(directory.usableBytes()))
                .with("total", known(state.capacityBytes(directory)))
                .with("offline", directory.isOffline())
                .with("stalled", state.stalled().contains(path))
                .with(
                        "failure",
                        reported.map(NodeReport.Directory::failure)
                                .filter(each -> !each.isEmpty())
                                .orElse(null))
                .with("damagedLogs", reported.map(NodeReport.Directory::damagedLogs).orElse(null))
                .with(
                        "lastScrubAgeMs",
                        known(reported.map(NodeReport.Directory::lastScrubAgeMs).orElse(-1L)));
    }

    private static @Nullable Long known(long value) {
        return value < 0 ? null : (Long) value;
    }
}
