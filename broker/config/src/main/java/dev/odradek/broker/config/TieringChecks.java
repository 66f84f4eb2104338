package dev.odradek.broker.config;

import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.TopicSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Validates the constraints between the settings of tiered storage. Source: Kafka LogConfig and
/// DynamicLogConfig; KIP-405, KIP-950, KIP-1241.
///
/// Only the properties file and proposed changes are validated. A conflict that is already stored
/// in the cluster metadata neither prevents a start nor blocks other changes.
public final class TieringChecks {
    private static final long UNLIMITED = -1;
    private static final long SAME_AS_RETENTION = -2;

    /// The settings that limit a log by size, or by age.
    private record Limits(Setting<Long> total, Setting<Long> local, Setting<Long> copyLag) {}

    private static final List<Limits> LIMITS =
            List.of(
                    new Limits(
                            TopicSettings.RETENTION_BYTES,
                            TopicSettings.LOCAL_RETENTION_BYTES,
                            TopicSettings.REMOTE_COPY_LAG_BYTES),
                    new Limits(
                            TopicSettings.RETENTION_MS,
                            TopicSettings.LOCAL_RETENTION_MS,
                            TopicSettings.REMOTE_COPY_LAG_MS));

    private final TopicConfig values;

    /// Whether the values are the broker's topic defaults, whose names differ from a topic's.
    private final boolean areDefaults;

    private TieringChecks(TopicConfig values, boolean areDefaults) {
        this.values = values;
        this.areDefaults = areDefaults;
    }

    private static TieringChecks ofDefaults(BrokerConfig broker) {
        return new TieringChecks(TopicConfig.of(broker, Map.of()), true);
    }

    /// Validates a properties file. A controller uses only the switch, so its other settings are
    /// not validated.
    ///
    /// @throws InvalidSettingException for the first violated constraint
    static void checkStart(BrokerConfig config) {
        if (!config.isBroker() || !config.get(REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
            return;
        }
        reject(first(conflicts(ofDefaults(config)::localRetention)));
        String listener = config.get(REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME);
        Set<String> advertised = ListenerPlan.names(config.listeners().advertisedBroker());
        if (listener != null && !advertised.contains(listener.toUpperCase(Locale.ROOT))) {
            throw InvalidSettingException.of(
                    REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME.name(),
                    listener,
                    "must be one of the advertised broker listeners " + advertised);
        }
    }

    /// Validates a dynamic update of a broker's topic defaults. This applies even if the broker has
    /// no tiered storage, because the update may reach brokers that do.
    ///
    /// @throws InvalidSettingException for the first conflict that the update introduces
    public static void checkUpdate(BrokerConfig before, BrokerConfig after) {
        List<String> existing = ofDefaults(before).limitConflicts().toList();
        reject(first(ofDefaults(after).limitConflicts().filter(each -> !existing.contains(each))));
    }

    /// Returns the first conflict that a change of a topic introduces, or null if there is none.
    ///
    /// @param controller the validating node. As in Kafka, its own switch decides whether topics
    ///   may be tiered, because it does not know the brokers' properties files
    public static @Nullable String topicError(
            BrokerConfig controller, TopicConfig before, TopicConfig after) {
        boolean wasTiered = before.get(TopicSettings.REMOTE_STORAGE_ENABLE);
        if (!after.get(TopicSettings.REMOTE_STORAGE_ENABLE)) {
            return wasTiered && !after.get(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE)
                    ? "It is invalid to disable remote storage without deleting remote data: set"
                            + " remote.log.delete.on.disable=true too. To stop copying but keep the"
                            + " remote data, set remote.log.copy.disable=true instead"
                    : null;
        }
        if (!wasTiered && !controller.get(REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
            return "Tiered Storage functionality is disabled in the broker. Topic cannot be"
                    + " configured with remote log storage. Set "
                    + REMOTE_LOG_STORAGE_SYSTEM_ENABLE
                    + "=true on all brokers and controllers; node "
                    + controller.nodeId()
                    + " does not have it";
        }
        List<String> existing =
                wasTiered ? new TieringChecks(before, false).topicConflicts().toList() : List.of();
        return first(
                new TieringChecks(after, false)
                        .topicConflicts()
                        .filter(each -> !existing.contains(each)));
    }

    private Stream<String> topicConflicts() {
        return Stream.of(
                        Stream.ofNullable(compaction()),
                        conflicts(this::copyDisabled),
                        limitConflicts())
                .flatMap(Function.identity());
    }

    private Stream<String> limitConflicts() {
        return Stream.concat(conflicts(this::localRetention), conflicts(this::copyLag));
    }

    private static Stream<String> conflicts(Function<Limits, @Nullable String> check) {
        return LIMITS.stream().flatMap(limits -> Stream.ofNullable(check.apply(limits)));
    }

    private @Nullable String compaction() {
        return values.isCompacted()
                ? "Compacted topics cannot use remote log storage: with remote.storage.enable=true,"
                        + " cleanup.policy must be delete or empty"
                : null;
    }

    private @Nullable String localRetention(Limits limits) {
        long total = values.get(limits.total());
        long local = values.get(limits.local());
        if (total < 0 || local == SAME_AS_RETENTION) {
            return null;
        }
        if (local == UNLIMITED) {
            return invalid(limits.local(), "must not be unlimited with " + entry(limits.total()));
        }
        return local > total
                ? invalid(limits.local(), "must not exceed " + entry(limits.total()))
                : null;
    }

    private @Nullable String copyLag(Limits limits) {
        Setting<Long> retention =
                values.get(limits.local()) == SAME_AS_RETENTION ? limits.total() : limits.local();
        long limit = values.get(retention);
        return limit >= 0 && values.get(limits.copyLag()) > limit
                ? invalid(limits.copyLag(), "must not exceed " + entry(retention))
                : null;
    }

    private @Nullable String copyDisabled(Limits limits) {
        long total = values.get(limits.total());
        long local = values.get(limits.local());
        return values.get(TopicSettings.REMOTE_LOG_COPY_DISABLE)
                        && local != SAME_AS_RETENTION
                        && local != total
                ? invalid(
                        limits.local(),
                        "must be -2 or equal to "
                                + entry(limits.total())
                                + ", because remote.log.copy.disable=true keeps new records local")
                : null;
    }

    private String invalid(Setting<Long> setting, String problem) {
        return InvalidSettingException.of(name(setting), values.get(setting).toString(), problem)
                .line();
    }

    private String entry(Setting<Long> setting) {
        return name(setting) + "=" + values.get(setting);
    }

    private String name(Setting<Long> setting) {
        return areDefaults ? setting.synonyms().getFirst().name() : setting.name();
    }

    private static @Nullable String first(Stream<String> conflicts) {
        return conflicts.findFirst().orElse(null);
    }

    private static void reject(@Nullable String conflict) {
        if (conflict != null) {
            throw new InvalidSettingException(conflict);
        }
    }
}
