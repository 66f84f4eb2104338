package dev.odradek.broker.mirror.topics;

import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which configs a mirror takes from its source.
public final class CopiedConfigs {
    /// The topic configs that do not follow the source: those that depend on the cluster, and those
    /// that hold the mirror's state. [MirrorCreator] sets `min.insync.replicas` once.
    private static final Pattern LOCAL =
            Pattern.compile(
                    "(odradek|remote|local|internal)\\..*|.*\\.throttled\\.replicas"
                            + "|min\\.insync\\.replicas|unclean\\.leader\\.election\\.enable|max\\.message\\.bytes");

    /// Configs that are copied even if they are the source's defaults, because those of the target
    /// could delete or reject records that the source keeps.
    private static final Pattern PINNED =
            Pattern.compile(
                    "cleanup\\.policy|(delete\\.)?retention\\..*|.*\\.compaction\\.lag\\.ms|message\\.timestamp\\..*");

    /// A duration that in effect never ends. It is half the maximum, so that adding a timestamp
    /// cannot overflow.
    private static final String NEVER_MS = Long.toString(Long.MAX_VALUE / 2);

    private CopiedConfigs() {}

    /// Returns the config overrides that the mirror of a source topic should have. Unknown configs
    /// are left out. A value that is invalid here becomes the nearest valid one, or one that
    /// deletes nothing.
    static Map<String, String> of(TopicConfigs source) {
        var values = new TreeMap<>(source.values());
        // Kafka 3.6 split message.timestamp.difference.max.ms into two configs (KIP-937).
        String difference = values.get("message.timestamp.difference.max.ms");
        if (difference != null) {
            values.putIfAbsent("message.timestamp.before.max.ms", difference);
            values.putIfAbsent("message.timestamp.after.max.ms", difference);
        }
        // Redpanda disables delete.retention.ms and segment.ms with -1. That is invalid here, and
        // the nearest valid value would mean "at once", so use "never" instead.
        values.replace("delete.retention.ms", "-1", NEVER_MS);
        values.replace("segment.ms", "-1", NEVER_MS);
        var copied = new TreeMap<String, String>();
        for (var config : values.entrySet()) {
            String name = config.getKey();
            Setting<?> setting = copiedSetting(name);
            if (setting != null
                    && (source.overrides().contains(name) || PINNED.matcher(name).matches())) {
                Object value = StoredValue.of(setting, config.getValue()).value();
                if (value != null) {
                    copied.put(name, SettingType.render(value));
                }
            }
        }
        return copied;
    }

    /// Returns the changes that give `mirror` the configs of `source`.
    static Map<String, Optional<String>> changes(TopicConfigs source, TopicConfigs mirror) {
        var changes = new TreeMap<String, Optional<String>>();
        mirror.overrides().stream()
                .filter(name -> copiedSetting(name) != null)
                .forEach(name -> changes.put(name, Optional.empty()));
        of(source)
                .forEach((name, value) -> {
                    if (changes.remove(name) == null || !value.equals(mirror.values().get(name))) {
                        changes.put(name, Optional.of(value));
                    }
                });
        return changes;
    }

    static int sizeLimit(TopicConfigs source) {
        TopicMirror chained = source.mirror();
        return chained != null
                ? chained.maxMessageBytes()
                : Math.clamp(
                        number(source, TopicMirror.SIZE_LIMIT),
                        TopicMirror.DEFAULT_SIZE_LIMIT,
                        Integer.MAX_VALUE);
    }

    /// Returns the source topic's `delete.retention.ms`, or -1 if the source never removes
    /// tombstones by compaction.
    public static long tombstoneRetentionMs(TopicConfigs source) {
        boolean isCompacted =
                source.values().getOrDefault("cleanup.policy", "").contains("compact");
        return isCompacted ? number(source, "delete.retention.ms") : -1;
    }

    /// Returns -1 if the config is absent or not a number.
    static long number(TopicConfigs configs, String name) {
        try {
            return Long.parseLong(configs.values().getOrDefault(name, "-1"));
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    private static @Nullable Setting<?> copiedSetting(String name) {
        return LOCAL.matcher(name).matches() ? null : Settings.find(Scope.TOPIC, name);
    }
}
