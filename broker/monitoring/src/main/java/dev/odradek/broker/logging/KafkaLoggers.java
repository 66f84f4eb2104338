package dev.odradek.broker.logging;

import dev.odradek.base.text.LogNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Maps this node's loggers to Kafka's logger names, which operators use in logging configurations
/// and in dynamic level changes.
public final class KafkaLoggers {
    private static final String KAFKA = "org.apache.kafka";

    /// Kafka's names for each Odradek logger and its descendants. Includes the names used in
    /// configurations for earlier Kafka releases.
    private static final Map<String, List<String>> NAMES =
            new TreeMap<>(
                    Map.ofEntries(
                            alias("dev.odradek", "kafka"),
                            alias("dev.odradek.broker", "kafka.server", "org.apache.kafka.server"),
                            alias(
                                    "dev.odradek.broker.coordinator",
                                    "org.apache.kafka.coordinator",
                                    "org.apache.kafka.coordinator.group",
                                    "org.apache.kafka.coordinator.transaction",
                                    "kafka.coordinator",
                                    "kafka.coordinator.group",
                                    "kafka.coordinator.transaction",
                                    KAFKA),
                            alias(
                                    "dev.odradek.broker.metadata",
                                    "kafka.server.metadata",
                                    "org.apache.kafka.image"),
                            alias(
                                    "dev.odradek.broker.net",
                                    "kafka.network",
                                    "kafka.network.SocketServer",
                                    "kafka.network.Processor",
                                    "org.apache.kafka.common.network"),
                            alias(
                                    "dev.odradek.broker.net.AuthenticationLog",
                                    "org.apache.kafka.common.network.Selector"),
                            alias(
                                    "dev.odradek.broker.partition",
                                    "kafka.cluster.Partition",
                                    "kafka.cluster"),
                            alias(
                                    "dev.odradek.broker.peer",
                                    "org.apache.kafka.clients.NetworkClient",
                                    "org.apache.kafka.clients"),
                            alias(
                                    "dev.odradek.broker.replica",
                                    "kafka.server.ReplicaManager",
                                    "kafka.server.ReplicaFetcherManager",
                                    "kafka.server.ReplicaFetcherThread"),
                            alias("dev.odradek.broker.request", "kafka.server.KafkaApis"),
                            alias(
                                    "dev.odradek.broker.security",
                                    "org.apache.kafka.common.security",
                                    "kafka.security"),
                            alias(
                                    "dev.odradek.controller",
                                    "org.apache.kafka.controller",
                                    "org.apache.kafka.controller.QuorumController",
                                    "kafka.controller",
                                    KAFKA),
                            alias(
                                    "dev.odradek.log",
                                    "org.apache.kafka.storage.internals.log",
                                    "org.apache.kafka.storage.internals.log.UnifiedLog",
                                    "org.apache.kafka.storage",
                                    "kafka.log",
                                    KAFKA),
                            alias(
                                    "dev.odradek.log.compact",
                                    "org.apache.kafka.storage.internals.log.LogCleaner",
                                    "org.apache.kafka.storage.internals.log.LogCleaner$CleanerThread",
                                    "org.apache.kafka.storage.internals.log.Cleaner",
                                    "kafka.log.LogCleaner"),
                            alias(
                                    "dev.odradek.log.node",
                                    "org.apache.kafka.storage.internals.log.LogManager",
                                    "kafka.log.LogManager"),
                            alias(
                                    "dev.odradek.raft",
                                    "org.apache.kafka.raft",
                                    "org.apache.kafka.raft.KafkaRaftClient",
                                    "kafka.raft",
                                    KAFKA),
                            alias(LogNames.AUTHORIZER, LogNames.AUTHORIZER),
                            alias(
                                    LogNames.REQUESTS,
                                    LogNames.REQUESTS,
                                    "kafka.network.RequestChannel$",
                                    "org.apache.kafka.network.RequestChannel"),
                            alias(LogNames.STARTUP, LogNames.STARTUP),
                            alias(LogNames.STATE_CHANGES, LogNames.STATE_CHANGES)));

    private KafkaLoggers() {}

    private static Map.Entry<String, List<String>> alias(String logger, String... kafkaNames) {
        return Map.entry(logger, List.of(kafkaNames));
    }

    /// Returns the Odradek loggers that have Kafka names, parents before children.
    public static Set<String> mappedLoggers() {
        return NAMES.keySet();
    }

    /// Returns the Odradek loggers equivalent to a Kafka logger; empty if it has no counterpart.
    public static List<String> equivalentsOf(String kafkaName) {
        return NAMES.entrySet().stream()
                .filter(entry -> entry.getValue().contains(kafkaName))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns all Kafka logger names that have a counterpart.
    public static Set<String> kafkaNames() {
        return NAMES.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /// Returns the configured logger that applies to an Odradek logger: the logger itself or its
    /// nearest ancestor that the configuration names, by its Odradek name, a Kafka name or a
    /// [released name][RenamedLoggers].
    ///
    /// @return "" (the root logger) if the configuration names none of them
    public static String nearestConfigured(String logger, Predicate<String> isNamed) {
        for (String each : RenamedLoggers.lineageOf(logger)) {
            if (isNamed.test(each)) {
                return each;
            }
            for (String kafkaName : NAMES.getOrDefault(each, List.of())) {
                if (isNamed.test(kafkaName)) {
                    return kafkaName;
                }
            }
        }
        return "";
    }

    /// Returns the parent logger's name, which is "" for the root.
    public static String parentOf(String logger) {
        return logger.substring(0, Math.max(0, logger.lastIndexOf('.')));
    }
}
