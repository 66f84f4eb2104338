package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DynamicRules;
import dev.odradek.broker.config.DynamicUpdateChecks;
import dev.odradek.broker.config.DynamicVariables;
import dev.odradek.broker.config.TieringChecks;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.admin.ChangeOutcome.Accepted;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.controller.config.ConfigChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Validates changes to the configuration of topics, brokers, groups and client metrics
/// subscriptions.
///
/// Source: Kafka ConfigAdminManager (broker-side checks), ConfigurationControlManager and
/// ControllerConfigurationValidator (controller-side checks).
public final class ConfigChanges {
    private final BrokerConfig broker;

    /// @param broker the configuration of the validating node
    public ConfigChanges(BrokerConfig broker) {
        this.broker = broker;
    }

    /// Evaluates IncrementalAlterConfigs for one resource.
    ///
    /// @param scope TOPIC, BROKER, GROUP or CLIENT_METRICS
    /// @param resource the resource name; empty for the cluster default of brokers
    /// @param existing the current raw values of the resource
    /// @param changes as `ResourceChanges` accepts them
    public ChangeOutcome incremental(
            Scope scope,
            String resource,
            Map<String, String> existing,
            List<ConfigChange> changes) {
        Rejected wrongName = checkName(scope, resource);
        if (wrongName != null) {
            return wrongName;
        }
        Map<String, String> proposed = new TreeMap<>(existing);
        Map<String, Optional<String>> written = new TreeMap<>();
        for (ConfigChange change : changes) {
            if (change.editsList() && !isList(scope, change.name())) {
                return Rejected.invalidConfig(
                        "Can't "
                                + change.operation()
                                + " to key "
                                + change.name()
                                + " because its type is not LIST.");
            }
            String before = existing.get(change.name());
            String after = change.applyTo(orDefault(scope, before, change.name()));
            if (after == null) {
                proposed.remove(change.name());
            } else {
                proposed.put(change.name(), after);
            }
            if (scope == Scope.BROKER || !Objects.equals(before, after)) {
                written.put(change.name(), Optional.ofNullable(after));
            }
        }
        return outcome(scope, resource, existing, proposed, written);
    }

    /// Evaluates AlterConfigs for one resource. Settings missing from `proposed` are removed.
    ///
    /// @param proposed the new raw values of the resource
    public ChangeOutcome replace(
            Scope scope,
            String resource,
            Map<String, String> existing,
            Map<String, String> proposed) {
        Rejected wrongName = checkName(scope, resource);
        if (wrongName != null) {
            return wrongName;
        }
        Map<String, Optional<String>> written = new TreeMap<>();
        proposed.forEach((name, value) -> {
            if (scope == Scope.BROKER || !value.equals(existing.get(name))) {
                written.put(name, Optional.of(value));
            }
        });
        existing.keySet().stream()
                .filter(name -> !proposed.containsKey(name))
                .forEach(name -> written.put(name, Optional.empty()));
        return outcome(scope, resource, existing, proposed, written);
    }

    /// Validates the proposed configuration of a resource, also for CreateTopics. Unchanged values
    /// are not validated: another release may have stored them, and they must not block other
    /// changes.
    ///
    /// @param proposed the proposed raw values
    /// @param existing the current raw values; empty for a new resource
    /// @return null if the configuration is valid
    public @Nullable Rejected validate(
            Scope scope,
            String resource,
            Map<String, String> proposed,
            Map<String, String> existing) {
        Map<String, String> changed = new TreeMap<>(proposed);
        changed.entrySet().removeAll(existing.entrySet());
        return switch (scope) {
            case TOPIC -> validateTopic(proposed, changed, existing);
            case BROKER -> validateBroker(resource, proposed, changed, existing);
            case GROUP ->
                    resource.isEmpty()
                            ? Rejected.invalidRequest("Default group resources are not allowed.")
                            : GroupOverrides.check(broker, proposed, changed, existing);
            case CLIENT_METRICS ->
                    resource.isEmpty()
                            ? Rejected.invalidRequest("Subscription name can't be empty")
                            : ClientMetricsOverrides.check(changed);
            case BROKER_AT_RUN_TIME, USER_OR_CLIENT, IP ->
                    Rejected.invalidRequest("Unknown resource type " + scope);
        };
    }

    /// Validates a change for all brokers or for another broker. Runs only the checks that do not
    /// depend on a broker's properties file: whether each setting can be updated at this level, and
    /// whether its value is valid.
    ///
    /// @return null if the change is valid
    static @Nullable Rejected validateForAnyBroker(
            Map<String, String> proposed, Map<String, String> existing, boolean forOneBroker) {
        Map<String, String> changed = new TreeMap<>(proposed);
        changed.entrySet().removeAll(existing.entrySet());
        try {
            DynamicRules.check(changed, forOneBroker, null);
            return null;
        } catch (InvalidSettingException e) {
            return Rejected.invalidRequest(e.line());
        }
    }

    private ChangeOutcome outcome(
            Scope scope,
            String resource,
            Map<String, String> existing,
            Map<String, String> proposed,
            Map<String, Optional<String>> written) {
        Rejected rejected = validate(scope, resource, proposed, existing);
        return rejected == null ? new Accepted(written, proposed) : rejected;
    }

    private @Nullable Rejected checkName(Scope scope, String resource) {
        if (scope == Scope.BROKER && !resource.isEmpty()) {
            return otherBroker(resource);
        }
        if (scope == Scope.TOPIC && resource.isEmpty()) {
            return Rejected.invalidRequest("Default topic resources are not allowed.");
        }
        return null;
    }

    private @Nullable Rejected otherBroker(String resource) {
        try {
            return Integer.parseInt(resource) == broker.nodeId()
                    ? null
                    : Rejected.invalidRequest(
                            "Unexpected broker id, expected "
                                    + broker.nodeId()
                                    + ", but received "
                                    + resource);
        } catch (NumberFormatException _) {
            return Rejected.invalidRequest("Node id must be an integer, but it is: " + resource);
        }
    }

    private static boolean isList(Scope scope, String name) {
        Setting<?> setting = Settings.find(scope, name);
        return setting != null && setting.type() == SettingType.LIST;
    }

    /// Returns the current value of a setting, or its default if it is not set.
    private static @Nullable String orDefault(Scope scope, @Nullable String before, String name) {
        Setting<?> setting = before == null ? Settings.find(scope, name) : null;
        Object byDefault = setting == null ? null : setting.defaultValue();
        return byDefault == null ? before : SettingType.render(byDefault);
    }

    private @Nullable Rejected validateTopic(
            Map<String, String> proposed,
            Map<String, String> changed,
            Map<String, String> existing) {
        for (Map.Entry<String, String> entry : changed.entrySet()) {
            Setting<?> setting = Settings.find(Scope.TOPIC, entry.getKey());
            try {
                if (setting != null) {
                    setting.parse(entry.getValue());
                } else if (!broker.get(OwnSettings.LEGACY_REQUESTS)
                        || !RemovedTopicSettings.accepts(entry.getKey(), entry.getValue())) {
                    return Rejected.invalidConfig("Unknown topic config name: " + entry.getKey());
                }
            } catch (InvalidSettingException e) {
                return Rejected.invalidConfig(e.line());
            }
        }
        TopicConfig topic = TopicConfig.of(broker, proposed);
        TopicConfig before = TopicConfig.of(broker, existing);
        String conflict = conflict(topic);
        if (conflict != null && (existing.isEmpty() || !conflict.equals(conflict(before)))) {
            return Rejected.invalidConfig(conflict);
        }
        String tieringError = TieringChecks.topicError(broker, before, topic);
        return tieringError == null ? null : Rejected.invalidConfig(tieringError);
    }

    private static @Nullable String conflict(TopicConfig topic) {
        long minLagMs = topic.get(TopicSettings.MIN_COMPACTION_LAG_MS);
        long maxLagMs = topic.get(TopicSettings.MAX_COMPACTION_LAG_MS);
        return minLagMs <= maxLagMs
                ? null
                : "conflict topic config setting min.compaction.lag.ms ("
                        + minLagMs
                        + ") > max.compaction.lag.ms ("
                        + maxLagMs
                        + ")";
    }

    private @Nullable Rejected validateBroker(
            String resource,
            Map<String, String> proposed,
            Map<String, String> changed,
            Map<String, String> existing) {
        boolean forOneBroker = !resource.isEmpty();
        DynamicVariables variables;
        try {
            variables = resolve(forOneBroker, proposed, changed);
            DynamicRules.check(changed, forOneBroker, variables);
            DynamicUpdateChecks.checkBounds(broker, changed);
        } catch (InvalidSettingException e) {
            return Rejected.invalidRequest(e.line());
        }
        try {
            BrokerConfig now =
                    broker.withDynamic(
                            forOneBroker ? broker.clusterDefaults() : existing,
                            forOneBroker ? existing : broker.brokerOverrides(),
                            broker.variables(),
                            new ArrayList<>());
            Map<String, String> forAll = now.clusterDefaults();
            Map<String, String> forThis = now.brokerOverrides();
            BrokerConfig after =
                    forOneBroker
                            ? broker.checkedWith(
                                    forAll, changed(forThis, proposed, changed), variables)
                            : broker.checkedWith(
                                    changed(forAll, proposed, changed), forThis, variables);
            var _ = AuthorizerSettings.of(after);
            DynamicUpdateChecks.check(broker, after);
            TieringChecks.checkUpdate(broker, after);
            broker.validateUpdate(after);
            return null;
        } catch (InvalidSettingException e) {
            return Rejected.invalidRequest(variables.redact(e.line(), broker.variables()));
        }
    }

    /// Resolves the config provider variables that the broker would have after a change.
    ///
    /// @throws InvalidSettingException if a provider fails for a changed setting, or if any
    ///   provider fails and the change modifies the provider definitions. An unavailable provider
    ///   does not block changes to other settings.
    private DynamicVariables resolve(
            boolean forOneBroker, Map<String, String> proposed, Map<String, String> changed) {
        boolean changesProviders =
                changed.keySet().stream().anyMatch(DynamicVariables::definesProviders);
        return broker.variables()
                .resolve(
                        broker.fileValues(),
                        forOneBroker ? broker.clusterDefaults() : proposed,
                        forOneBroker ? proposed : broker.brokerOverrides(),
                        (name, reason) -> {
                            if (changesProviders || changed.containsKey(name)) {
                                throw new InvalidSettingException(
                                        DynamicVariables.failure(name, reason));
                            }
                        });
    }

    /// Returns the usable stored values with a change applied.
    private static Map<String, String> changed(
            Map<String, String> used, Map<String, String> proposed, Map<String, String> changed) {
        Map<String, String> result = new TreeMap<>(used);
        result.keySet().retainAll(proposed.keySet());
        result.putAll(changed);
        return result;
    }
}
