package dev.odradek.broker.check;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the limits on record timestamps that differ from those that Kafka 3 applied. It had no
/// limit by default, and one setting for both directions, which Kafka 4 removed. That setting also
/// applied to a direction whose own limit was explicitly unlimited.
final class TimestampLimits {
    private static final String TOPIC_DIFFERENCE = "message.timestamp.difference.max.ms";
    private static final String BROKER_DIFFERENCE = "log." + TOPIC_DIFFERENCE;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private record Limit(Setting<Long> ofBroker, Setting<Long> ofTopic, String defaultEffect) {}

    private static final List<Limit> LIMITS =
            List.of(
                    new Limit(
                            LogSettings.LOG_MESSAGE_TIMESTAMP_AFTER_MAX_MS,
                            TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS,
                            "Records with a timestamp more than one hour ahead are rejected"),
                    new Limit(
                            LogSettings.LOG_MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
                            TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
                            "Records of any age are accepted"));

    private final BrokerConfig config;
    private final ClusterImage image;
    private final boolean hadSeparateLimits;

    TimestampLimits(BrokerConfig config, ClusterImage image, MetadataVersion release) {
        this.config = config;
        this.image = image;
        this.hadSeparateLimits = release.isAtLeast(MetadataVersion.V3_6_IV0);
    }

    List<String> warnings() {
        // Any topic may be reassigned to this broker.
        List<String> topics =
                image.topics().byName().keySet().stream()
                        .filter(topic -> usesCreateTime(image.configs().ofTopic(topic)))
                        .toList();
        List<String> warnings = new ArrayList<>();
        if (usesCreateTime(Map.of()) || !topics.isEmpty()) {
            checkBroker(warnings);
            checkTopics(topics, warnings);
        }
        return warnings;
    }

    private boolean usesCreateTime(Map<String, String> overrides) {
        String inherited = config.get(LogSettings.LOG_MESSAGE_TIMESTAMP_TYPE);
        return overrides
                .getOrDefault(TopicSettings.MESSAGE_TIMESTAMP_TYPE.name(), inherited)
                .strip()
                .equals("CreateTime");
    }

    private void checkBroker(List<String> warnings) {
        for (Limit limit : LIMITS) {
            long old = oldBrokerLimit(limit);
            if (old != config.get(limit.ofBroker())) {
                String cause =
                        old == UNLIMITED ? "" : ", because " + BROKER_DIFFERENCE + " was removed";
                String effect =
                        config.isSet(limit.ofBroker())
                                ? "The value of " + limit.ofBroker() + " now means no limit"
                                : limit.defaultEffect();
                warnings.add(ChangedDefaults.warning(effect + cause, limit.ofBroker(), old));
            }
        }
    }

    private long oldBrokerLimit(Limit limit) {
        return config.isSet(limit.ofBroker()) && config.get(limit.ofBroker()) != UNLIMITED
                ? config.get(limit.ofBroker())
                : parse(config.effective().get(BROKER_DIFFERENCE));
    }

    private void checkTopics(List<String> topics, List<String> warnings) {
        Map<String, List<String>> topicsByFix = new TreeMap<>();
        for (String topic : topics) {
            String fix = missingOverrides(image.configs().ofTopic(topic));
            if (!fix.isEmpty()) {
                topicsByFix.computeIfAbsent(fix, _ -> new ArrayList<>()).add(topic);
            }
        }
        String when = hadSeparateLimits ? "" : " once the controllers are replaced";
        topicsByFix.forEach((fix, names) ->
                warnings.add(
                        "%s was removed, so other timestamp limits apply to these topics: %s. To keep the behavior of Kafka 3, alter each%s with kafka-configs.sh --add-config %s"
                                .formatted(
                                        TOPIC_DIFFERENCE,
                                        StopCheck.abbreviated(names),
                                        when,
                                        fix)));
    }

    /// Returns the overrides that a topic needs in addition to the broker's old limits.
    private String missingOverrides(Map<String, String> overrides) {
        String ofTopic = overrides.get(TOPIC_DIFFERENCE);
        long difference =
                parse(ofTopic != null ? ofTopic : config.effective().get(BROKER_DIFFERENCE));
        var missing = new StringJoiner(",");
        for (Limit limit : LIMITS) {
            String own = overrides.get(limit.ofTopic().name());
            long current = own != null ? parse(own) : oldBrokerLimit(limit);
            // Since Kafka 3.6, even an inherited limit takes precedence over the topic's
            // difference.
            boolean isOverridden =
                    current != UNLIMITED && (hadSeparateLimits || own != null || ofTopic == null);
            if (!isOverridden && difference != current) {
                missing.add(limit.ofTopic() + "=" + difference);
            }
        }
        return missing.toString();
    }

    private static long parse(@Nullable String difference) {
        return difference != null
                        && TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS.tryParse(difference)
                                instanceof Long ms
                ? ms
                : UNLIMITED;
    }
}
