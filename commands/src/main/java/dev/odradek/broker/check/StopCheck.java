package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.plugin.ClusterClient;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whether the cluster stays available while a node is down.
final class StopCheck {
    private static final int NAMES_MAX = 10;

    /// The effects of the node's absence on a partition.
    private enum Effect {
        ONLY_REPLICA(
                "would go offline, because this broker has their only replica",
                "add replicas with kafka-reassign-partitions.sh, or accept the outage"),
        OFFLINE(
                "would go offline, because no other replica is in sync",
                "wait until the other replicas have caught up"),
        TOO_FEW_REPLICAS(
                "would reject acks=all, because they have no more replicas than min.insync.replicas",
                "add replicas, lower min.insync.replicas, or accept the outage"),
        BELOW_MIN_ISR(
                "would fall below min.insync.replicas and reject acks=all",
                "wait until the other replicas have caught up");

        private final String text;
        private final String remedy;

        Effect(String text, String remedy) {
            this.text = text;
            this.remedy = remedy;
        }
    }

    private StopCheck() {}

    /// @param settings the effective settings of each topic
    static void checkPartitions(
            int broker,
            List<ClusterClient.Partition> partitions,
            Map<String, Map<String, String>> settings,
            Findings findings) {
        Map<Effect, Set<String>> affected = new EnumMap<>(Effect.class);
        for (ClusterClient.Partition partition : partitions) {
            String minIsr =
                    settings.getOrDefault(partition.topic(), Map.of())
                            .getOrDefault(TopicSettings.MIN_INSYNC_REPLICAS.name(), "1");
            Effect effect = effect(broker, partition, Integer.parseInt(minIsr.strip()));
            if (effect != null) {
                affected.computeIfAbsent(effect, _ -> new TreeSet<>())
                        .add(partition.topic() + "-" + partition.index());
            }
        }
        affected.forEach((effect, names) ->
                findings.problem(
                        Area.AVAILABILITY,
                        "If this node stopped now, these partitions %s: %s; %s"
                                .formatted(effect.text, abbreviated(names), effect.remedy)));
    }

    private static @Nullable Effect effect(
            int broker, ClusterClient.Partition partition, int minIsr) {
        // The last member stays in the ISR of a partition that is already offline.
        if (!partition.isr().contains(broker) || partition.leader() < 0) {
            return null;
        }
        int remaining = partition.isr().size() - 1;
        if (remaining == 0) {
            return partition.replicas().size() == 1 ? Effect.ONLY_REPLICA : Effect.OFFLINE;
        }
        if (remaining >= minIsr) {
            return null;
        }
        return partition.replicas().size() <= minIsr
                ? Effect.TOO_FEW_REPLICAS
                : Effect.BELOW_MIN_ISR;
    }

    /// A voter counts as caught up if it had all records within
    /// `controller.quorum.fetch.timeout.ms`, the time after which the leader no longer counts on
    /// it.
    static void checkQuorum(
            BrokerConfig config, List<ClusterClient.Voter> voters, Findings findings) {
        long lagMsMax = config.get(QuorumSettings.CONTROLLER_QUORUM_FETCH_TIMEOUT_MS);
        List<Integer> lagging =
                voters.stream()
                        .filter(voter -> voter.lagMs() > lagMsMax)
                        .map(ClusterClient.Voter::id)
                        .sorted()
                        .toList();
        List<Integer> ids = voters.stream().map(ClusterClient.Voter::id).sorted().toList();
        findings.add(
                Kind.FACT,
                Area.CLUSTER,
                "Voters: %s; active controller: %s; lagging or down: %s"
                        .formatted(
                                abbreviated(ids),
                                abbreviated(
                                        voters.stream()
                                                .filter(ClusterClient.Voter::isLeader)
                                                .map(ClusterClient.Voter::id)
                                                .toList()),
                                abbreviated(lagging)));
        int majority = voters.size() / 2 + 1;
        long remaining =
                ids.stream().filter(id -> id != config.nodeId() && !lagging.contains(id)).count();
        if (ids.contains(config.nodeId()) && remaining < majority) {
            findings.problem(
                    Area.AVAILABILITY,
                    "If this node stopped now, the metadata quorum would lose its majority: it needs %d"
                                    .formatted(majority)
                            + " of its %d voters, and %d others are caught up; "
                                    .formatted(voters.size(), remaining)
                            + (voters.size() - 1 < majority
                                    ? "add controllers, or accept the outage"
                                    : "wait until the lagging voters have caught up: "
                                            + abbreviated(lagging)));
        }
    }

    static String abbreviated(Collection<?> names) {
        String first =
                names.stream()
                        .limit(NAMES_MAX)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "));
        if (names.size() > NAMES_MAX) {
            return first + " and " + (names.size() - NAMES_MAX) + " more";
        }
        return names.isEmpty() ? "none" : first;
    }
}
