package dev.odradek.broker.logging;

import dev.odradek.base.text.LogNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Kafka's names of this node's loggers, by which its operators know them: those in their logging
/// configurations, and in what they change at run time.
public final class KafkaLoggers {
    private static final String KAFKA = "org.apache.kafka";

    /// What Kafka calls the loggers of ours, each with all below it. Configurations that were made
    /// for older releases have other names than those for Kafka 4.3.1.
    private static final Map<String, List<String>> NAMES =
            new TreeMap<>(
                    Map.ofEntries(
                            ours("dev.odradek", "kafka"),
                            ours("dev.odradek.broker", "kafka.server", "org.apache.kafka.server"),
                            ours(
                                    "dev.odradek.broker.coordinator",
                                    "org.apache.kafka.coordinator",
                                    "org.apache.kafka.coordinator.group",
                                    "org.apache.kafka.coordinator.transaction",
                                    "kafka.coordinator",
                                    "kafka.coordinator.group",
                                    "kafka.coordinator.transaction",
                                    KAFKA),
                            ours(
                                    "dev.odradek.broker.metadata",
                                    "kafka.server.metadata",
                                    "org.apache.kafka.image"),
                            ours(
                                    "dev.odradek.broker.net",
                                    "kafka.network",
                                    "kafka.network.SocketServer",
                                    "kafka.network.Processor",
                                    "org.apache.kafka.common.network"),
                            ours(
                                    "dev.odradek.broker.net.AuthenticationLog",
                                    "org.apache.kafka.common.network.Selector"),
                            ours(
                                    "dev.odradek.broker.partition",
                                    "kafka.cluster.Partition",
                                    "kafka.cluster"),
                            ours(
                                    "dev.odradek.broker.peer",
                                    "org.apache.kafka.clients.NetworkClient",
                                    "org.apache.kafka.clients"),
                            ours(
                                    "dev.odradek.broker.replica",
                                    "kafka.server.ReplicaManager",
                                    "kafka.server.ReplicaFetcherManager",
                                    "kafka.server.ReplicaFetcherThread"),
                            ours("dev.odradek.broker.request", "kafka.server.KafkaApis"),
                            ours(
                                    "dev.odradek.broker.security",
                                    "org.apache.kafka.common.security",
                                    "kafka.security"),
                            ours(
                                    "dev.odradek.controller",
                                    "org.apache.kafka.controller",
                                    "org.apache.kafka.controller.QuorumController",
                                    "kafka.controller",
                                    KAFKA),
                            ours(
                                    "dev.odradek.log",
                                    "org.apache.kafka.storage.internals.log",
                                    "org.apache.kafka.storage.internals.log.UnifiedLog",
                                    "org.apache.kafka.storage",
                                    "kafka.log",
                                    KAFKA),
                            ours(
                                    "dev.odradek.log.compact",
                                    "org.apache.kafka.storage.internals.log.LogCleaner",
                                    "org.apache.kafka.storage.internals.log.LogCleaner$CleanerThread",
                                    "org.apache.kafka.storage.internals.log.Cleaner",
                                    "kafka.log.LogCleaner"),
                            ours("dev.odradek.log.node", "kafka.log.LogManager"),
                            ours(
                                    "dev.odradek.raft",
                                    "org.apache.kafka.raft",
                                    "org.apache.kafka.raft.KafkaRaftClient",
                                    "kafka.raft",
                                    KAFKA),
                            ours(LogNames.AUTHORIZER, LogNames.AUTHORIZER),
                            ours(
                                    LogNames.REQUESTS,
                                    LogNames.REQUESTS,
                                    "kafka.network.RequestChannel$",
                                    "org.apache.kafka.network.RequestChannel"),
                            ours(LogNames.STATE_CHANGES, LogNames.STATE_CHANGES)));

    private KafkaLoggers() {}

    private static Map.Entry<String, List<String>> ours(String logger, String... kafkas) {
        return Map.entry(logger, List.of(kafkas));
    }

    /// The loggers of ours for which Kafka has names, each before those below it.
    public static Set<String> ours() {
        return NAMES.keySet();
    }

    /// The loggers of ours that do what one of Kafka's does; empty for one that has no counterpart.
    public static List<String> oursFor(String kafkas) {
        return NAMES.entrySet().stream()
                .filter(entry -> entry.getValue().contains(kafkas))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// All names of Kafka's that have a counterpart.
    public static Set<String> kafkas() {
        return NAMES.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /// What holds for a logger of ours: the nearest above it, or it itself, that a configuration
    /// names, by our name or by one of Kafka's.
    ///
    /// @return "", the root, when the configuration names none
    public static String nearest(String logger, Predicate<String> isNamed) {
        for (String each = logger; !each.isEmpty(); each = above(each)) {
            if (isNamed.test(each)) {
                return each;
            }
            for (String kafkas : NAMES.getOrDefault(each, List.of())) {
                if (isNamed.test(kafkas)) {
                    return kafkas;
                }
            }
        }
        return "";
    }

    /// The logger above one, "" for the root.
    public static String above(String logger) {
        return logger.substring(0, Math.max(0, logger.lastIndexOf('.')));
    }
}
