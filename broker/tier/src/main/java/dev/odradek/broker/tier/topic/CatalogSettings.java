package dev.odradek.broker.tier.topic;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OffsetSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The `rlmm.config.*` settings of the built-in catalog, under Kafka's names.
///
/// @param timeoutMs how long a caller waits for the catalog before its call fails
/// @param pollMs how long a leader may hold a fetch while there are no new records
/// @param listener the listener to connect to, unless [#bootstrapServers] select another
/// @param bootstrapServers empty unless the client settings name some
/// @param producer the client settings for writing
/// @param consumer the client settings for reading
public record CatalogSettings(
        int partitions,
        short replicationFactor,
        short minIsr,
        long retentionMs,
        long timeoutMs,
        long retryMs,
        int requestTimeoutMs,
        int pollMs,
        String listener,
        List<HostPort> bootstrapServers,
        Map<String, String> producer,
        Map<String, String> consumer) {
    private static final String BOOTSTRAP_SERVERS = "bootstrap.servers";
    private static final String SECURITY_PROTOCOL = "security.protocol";

    /// Ten times the default of Kafka's consumer. New records end the wait, so it only determines
    /// the cost of an idle catalog.
    private static final int POLL_MS = 5_000;

    private static final int POLL_MS_MAX = 60_000;

    /// @throws InvalidSettingException if a value is invalid
    public static CatalogSettings of(BrokerConfig config) {
        var own =
                new Prefixed(
                        config.get(TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_IMPL_PREFIX)
                                + "remote.log.metadata.",
                        config.fileValues());
        long replicas =
                own.number(
                        "topic.replication.factor",
                        config.get(OffsetSettings.OFFSETS_TOPIC_REPLICATION_FACTOR),
                        1,
                        Short.MAX_VALUE);
        long retentionMs = own.number("topic.retention.ms", -1, -1, Long.MAX_VALUE);
        if (retentionMs == 0) {
            throw own.invalid(
                    "topic.retention.ms", "must be positive, or -1 to keep the records forever");
        }
        String named = config.get(TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME);
        String listener =
                named == null ? config.listeners().interBroker() : named.toUpperCase(Locale.ROOT);
        if (named != null
                && !ListenerPlan.names(config.listeners().boundForBroker()).contains(listener)) {
            throw InvalidSettingException.of(
                    TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME.name(),
                    listener,
                    "must be the name of a broker listener in listeners");
        }
        return new CatalogSettings(
                (int) own.number("topic.num.partitions", 50, 1, Integer.MAX_VALUE),
                (short) replicas,
                (short) own.number("topic.min.isr", Math.min(2, replicas), 1, Short.MAX_VALUE),
                retentionMs,
                Math.max(1, own.number("consume.wait.ms", 120_000, 0, Long.MAX_VALUE)),
                Math.max(
                        1,
                        own.number("initialization.retry.interval.ms", 100, 0, Integer.MAX_VALUE)),
                config.get(NodeSettings.REQUEST_TIMEOUT_MS),
                (int)
                        Math.min(
                                POLL_MS_MAX,
                                own.number(
                                        own.consumerName("fetch.max.wait.ms"),
                                        POLL_MS,
                                        0,
                                        Integer.MAX_VALUE)),
                listener,
                bootstrapServers(own),
                clientSettings(own, "producer.", named != null),
                clientSettings(own, "consumer.", named != null));
    }

    private static List<HostPort> bootstrapServers(Prefixed own) {
        String name = own.consumerName(BOOTSTRAP_SERVERS);
        var servers = new ArrayList<HostPort>();
        for (String entry : own.get(name, "").split(",", -1)) {
            if (!entry.isBlank()) {
                servers.add(
                        HostPort.parse(entry.trim())
                                .orElseThrow(
                                        () -> own.invalid(name, "must be a list of host:port")));
            }
        }
        return servers;
    }

    private static Map<String, String> clientSettings(
            Prefixed own, String role, boolean hasListener) {
        var settings = own.below("common.client.");
        settings.putAll(own.below(role));
        if (!hasListener && settings.containsKey(BOOTSTRAP_SERVERS)) {
            // No listener determines the protocol, so the default of Kafka's clients applies.
            settings.putIfAbsent(SECURITY_PROTOCOL, SecurityProtocol.PLAINTEXT.name());
        }
        return settings;
    }

    /// Returns the definition of `__remote_log_metadata`.
    CreatableTopic newTopic() {
        var topic =
                new CreatableTopic()
                        .name(InternalTopics.REMOTE_LOG_METADATA)
                        .numPartitions(partitions)
                        .replicationFactor(replicationFactor);
        topic.configs()
                .addAll(
                        List.of(
                                topicConfig(TopicSettings.CLEANUP_POLICY, "delete"),
                                topicConfig(TopicSettings.RETENTION_MS, retentionMs),
                                // A broker's log.retention.bytes would otherwise delete the
                                // metadata of live segments.
                                topicConfig(TopicSettings.RETENTION_BYTES, -1),
                                topicConfig(TopicSettings.MIN_INSYNC_REPLICAS, minIsr),
                                topicConfig(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE, false),
                                topicConfig(TopicSettings.REMOTE_STORAGE_ENABLE, false)));
        return topic;
    }

    private static CreatableTopicConfig topicConfig(Setting<?> setting, Object value) {
        return new CreatableTopicConfig().name(setting.name()).value(value.toString());
    }

    /// Omits the client settings, which contain passwords.
    @Override
    public String toString() {
        return "CatalogSettings[listener=" + listener + "]";
    }

    /// The properties whose names start with a prefix.
    private record Prefixed(String prefix, Map<String, String> all) {
        String get(String name, String byDefault) {
            return all.getOrDefault(prefix + name, byDefault).trim();
        }

        /// Returns the name under which a client setting applies to the consumer.
        String consumerName(String name) {
            return (all.containsKey(prefix + "consumer." + name) ? "consumer." : "common.client.")
                    + name;
        }

        Map<String, String> below(String group) {
            var found = new TreeMap<String, String>();
            String start = prefix + group;
            all.forEach((name, value) -> {
                if (name.startsWith(start)) {
                    found.put(name.substring(start.length()), value);
                }
            });
            return found;
        }

        long number(String name, long byDefault, long min, long max) {
            String range = "must be a number from " + min + " to " + max;
            try {
                long value = Long.parseLong(get(name, Long.toString(byDefault)));
                if (value < min || value > max) {
                    throw invalid(name, range);
                }
                return value;
            } catch (NumberFormatException _) {
                throw invalid(name, range);
            }
        }

        InvalidSettingException invalid(String name, String problem) {
            return InvalidSettingException.of(prefix + name, get(name, ""), problem);
        }
    }
}
