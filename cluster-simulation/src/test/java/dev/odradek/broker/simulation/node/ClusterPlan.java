package dev.odradek.broker.simulation.node;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.BrokerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The layout of a cluster: its nodes and their configs.
///
/// @param controllers the number of controllers, which have the IDs from 1 and are all voters
/// @param combined whether the controllers are also brokers
/// @param brokers the number of brokers
/// @param replicas the replication factor
/// @param minIsr `min.insync.replicas`
/// @param flushes whether records are acknowledged only after they are flushed
public record ClusterPlan(
        int controllers,
        boolean combined,
        int brokers,
        int replicas,
        int minIsr,
        boolean flushes,
        int maxLagMs) {
    /// The topics that the workloads share. A run has one or more of them.
    public static final List<String> TOPICS = List.of("topic0", "topic1", "topic2");

    /// Begins the names of mirrored topics, whose offsets may have gaps.
    public static final String MIRROR_PREFIX = "mirrored-";

    public static final int GROUP_SESSION_MS = 6_000;
    public static final int BROKER_PORT = 9092;
    private static final int CONTROLLER_PORT = 9093;

    /// Returns the IDs of the nodes that have the broker role.
    public List<Integer> brokerIds() {
        List<Integer> ids = new ArrayList<>();
        for (int id = combined ? 1 : controllers + 1; ids.size() < brokers; id++) {
            ids.add(id);
        }
        return ids;
    }

    public int nodes() {
        return combined ? brokers : controllers + brokers;
    }

    public static String host(int id) {
        return "node" + id;
    }

    public static PeerAddress brokerAddress(int id) {
        return new PeerAddress(host(id), BROKER_PORT);
    }

    public boolean isBroker(int id) {
        return combined || id > controllers;
    }

    public boolean isVoter(int id) {
        return id <= controllers;
    }

    BrokerConfig config(int id, Map<String, String> overrides) {
        return BrokerConfig.of(properties(id, overrides));
    }

    Map<String, String> properties(int id, Map<String, String> overrides) {
        boolean controller = id <= controllers;
        boolean broker = brokerIds().contains(id);
        var voters = new ArrayList<String>();
        for (int voter = 1; voter <= controllers; voter++) {
            voters.add(voter + "@" + host(voter) + ":" + CONTROLLER_PORT);
        }
        var listeners = new ArrayList<String>();
        if (broker) {
            listeners.add("PLAINTEXT://" + host(id) + ":" + BROKER_PORT);
        }
        if (controller) {
            listeners.add("CONTROLLER://" + host(id) + ":" + CONTROLLER_PORT);
        }
        var values = new TreeMap<String, String>();
        values.put(
                "process.roles",
                broker && controller ? "broker,controller" : broker ? "broker" : "controller");
        values.put("node.id", Integer.toString(id));
        values.put("controller.quorum.voters", String.join(",", voters));
        values.put("listeners", String.join(",", listeners));
        values.put("controller.listener.names", "CONTROLLER");
        values.put("log.dirs", "/data");
        // A full HandleCache evicts at random, so the seed would not replay.
        values.put("odradek.open.files.max", "100000");
        // Trait.SCRUB enables it.
        values.put("odradek.scrub.bytes.per.second", "0");
        values.put("default.replication.factor", Integer.toString(replicas));
        values.put("min.insync.replicas", Integer.toString(minIsr));
        values.put("offsets.topic.num.partitions", "1");
        values.put("offsets.topic.replication.factor", Integer.toString(replicas));
        values.put("group.min.session.timeout.ms", Integer.toString(GROUP_SESSION_MS));
        values.put("group.consumer.min.session.timeout.ms", "1");
        values.put("group.consumer.session.timeout.ms", Integer.toString(GROUP_SESSION_MS));
        values.put("group.consumer.min.heartbeat.interval.ms", "1");
        values.put("group.consumer.heartbeat.interval.ms", "1000");
        values.put("group.streams.min.session.timeout.ms", "1");
        values.put("group.streams.session.timeout.ms", Integer.toString(GROUP_SESSION_MS));
        values.put("group.streams.min.heartbeat.interval.ms", "1");
        values.put("group.streams.heartbeat.interval.ms", "1000");
        values.put("group.streams.num.standby.replicas", "1");
        values.put("transaction.state.log.num.partitions", "2");
        values.put("transaction.state.log.replication.factor", Integer.toString(replicas));
        values.put("transaction.state.log.min.isr", Integer.toString(minIsr));
        values.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
        values.put("share.coordinator.state.topic.num.partitions", "2");
        values.put("share.coordinator.state.topic.replication.factor", Integer.toString(replicas));
        values.put("share.coordinator.state.topic.min.isr", Integer.toString(minIsr));
        values.put("share.coordinator.snapshot.update.records.per.snapshot", "5");
        values.put("share.coordinator.state.topic.prune.interval.ms", "1000");
        values.put("share.coordinator.cold.partition.snapshot.interval.ms", "3000");
        values.put("group.share.min.session.timeout.ms", Integer.toString(GROUP_SESSION_MS));
        values.put("group.share.session.timeout.ms", Integer.toString(GROUP_SESSION_MS));
        values.put("group.share.min.heartbeat.interval.ms", "1");
        values.put("group.share.heartbeat.interval.ms", "1000");
        values.put("group.share.initialize.retry.interval.ms", "1000");
        values.put("group.share.min.record.lock.duration.ms", "1000");
        values.put("group.share.record.lock.duration.ms", "5000");
        values.put("group.share.delivery.count.limit", "5");
        values.put("group.share.partition.max.record.locks", "100");
        values.put("replica.lag.time.max.ms", Integer.toString(maxLagMs));
        if (flushes) {
            values.put("log.flush.interval.messages", "1");
        }
        values.putAll(overrides);
        return values;
    }
}
