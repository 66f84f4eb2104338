package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DynamicVariables;
import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.Synonym;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.BalancerConfig;
import dev.odradek.controller.spi.ConfigDefinitions;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the controller the validation rules and defaults of the settings table. Source: Kafka
/// ControllerConfigurationValidator and KafkaConfigSchema.
public final class ClusterConfigRules implements ConfigDefinitions {
    private final Supplier<BrokerConfig> node;
    private final List<String> taskAssignors;
    private volatile @Nullable ParsedBalancer parsedBalancer;

    /// The balancer's settings, with the values that they were parsed from.
    private record ParsedBalancer(
            BrokerConfig node, Map<String, String> stored, BalancerConfig config) {}

    /// @param node supplies the current configuration of this node; called from any thread
    /// @param taskAssignors the names that the assignors of `group.streams.assignors` report
    public ClusterConfigRules(Supplier<BrokerConfig> node, List<String> taskAssignors) {
        this.taskAssignors = List.copyOf(taskAssignors);
        this.node = node;
    }

    @Override
    public ApiError validate(
            ConfigResource resource, Map<String, String> configs, Map<String, String> before) {
        var rejected =
                switch (resource.type()) {
                    case TOPIC -> {
                        if (resource.name().isEmpty()) {
                            yield ChangeOutcome.Rejected.invalidRequest(
                                    "Default topic resources are not allowed.");
                        }
                        Optional<String> fault = TopicNames.validationError(resource.name());
                        if (fault.isPresent()) {
                            yield new ChangeOutcome.Rejected(
                                    ErrorCode.INVALID_TOPIC_EXCEPTION.code(), fault.get());
                        }
                        yield changes().validate(Scope.TOPIC, resource.name(), configs, before);
                    }
                    case BROKER -> validateBroker(resource.name(), configs, before);
                    case CLIENT_METRICS ->
                            changes()
                                    .validate(
                                            Scope.CLIENT_METRICS, resource.name(), configs, before);
                    case GROUP -> validateGroup(resource.name(), configs, before);
                    case UNKNOWN, BROKER_LOGGER ->
                            ChangeOutcome.Rejected.invalidRequest(
                                    "Unknown resource type " + resource.type());
                };
        return rejected == null
                ? ApiError.NONE
                : new ApiError(ErrorCode.of(rejected.errorCode()), rejected.message());
    }

    private ConfigChanges changes() {
        return new ConfigChanges(node.get());
    }

    private ChangeOutcome.@Nullable Rejected validateGroup(
            String name, Map<String, String> configs, Map<String, String> before) {
        var rejected = changes().validate(Scope.GROUP, name, configs, before);
        String key = GroupOverrideSettings.STREAMS_ASSIGNOR_NAME.name();
        String assignor = configs.get(key);
        if (rejected != null
                || assignor == null
                || assignor.equals(before.get(key))
                || taskAssignors.contains(assignor.trim())) {
            return rejected;
        }
        return ChangeOutcome.Rejected.invalidConfig(
                "%s '%s' is not a registered task assignor. Registered assignors are: %s."
                        .formatted(key, assignor.trim(), taskAssignors));
    }

    /// Validates a broker configuration. Only the broker itself can validate settings against its
    /// properties file, and it does so before forwarding a change. A change for another node that
    /// is sent directly to a controller is validated without that file.
    private ChangeOutcome.@Nullable Rejected validateBroker(
            String name, Map<String, String> configs, Map<String, String> before) {
        if (name.isEmpty()) {
            return ConfigChanges.validateForAnyBroker(configs, before, false);
        }
        int id;
        try {
            id = Integer.parseInt(name);
        } catch (NumberFormatException _) {
            return ChangeOutcome.Rejected.invalidRequest(
                    "Unable to parse broker name as a base 10 number.");
        }
        if (id < 0) {
            return ChangeOutcome.Rejected.invalidRequest("Invalid negative broker ID.");
        }
        // Config providers may block, so they are never queried on the controller's thread.
        BrokerConfig own = node.get();
        boolean hasVariables =
                DynamicVariables.occurIn(configs)
                        || DynamicVariables.occurIn(own.clusterDefaults());
        return id == own.nodeId() && !hasVariables
                ? changes().validate(Scope.BROKER, name, configs, before)
                : ConfigChanges.validateForAnyBroker(configs, before, true);
    }

    private static @Nullable Setting<?> find(ConfigResource.Type type, String name) {
        return switch (type) {
            case TOPIC -> Settings.find(Scope.TOPIC, name);
            case BROKER -> Settings.find(Scope.BROKER, name);
            case GROUP -> Settings.find(Scope.GROUP, name);
            case CLIENT_METRICS -> Settings.find(Scope.CLIENT_METRICS, name);
            case UNKNOWN, BROKER_LOGGER -> null;
        };
    }

    @Override
    public boolean isList(ConfigResource.Type type, String name) {
        Setting<?> setting = find(type, name);
        return setting != null && setting.type() == SettingType.LIST;
    }

    @Override
    public String stored(ConfigResource.Type type, String name, String value) {
        Setting<?> setting = find(type, name);
        return setting != null && setting.type().isScalar() ? value.trim() : value;
    }

    @Override
    public @Nullable String defaultValue(ConfigResource.Type type, String name) {
        Setting<?> setting = find(type, name);
        // Kafka's lists ignore the properties file here. Adding one entry would then silently end
        // the drain or the protection of the others.
        String inFile = node.get().fileValues().get(name);
        if (inFile != null
                && (OwnBalancerSettings.DRAIN.equals(setting)
                        || OwnSettings.PROTECTED_TOPICS.equals(setting))) {
            return inFile;
        }
        Object value = setting == null ? null : setting.defaultValue();
        return value == null ? null : SettingType.render(value);
    }

    @Override
    public @Nullable String topicValue(ConfigsImage configs, String topic, String name) {
        Map<String, String> overrides = configs.ofTopic(topic);
        Setting<?> setting = Settings.find(Scope.TOPIC, name);
        return setting == null
                ? overrides.get(name)
                : effective(setting, overrides, nodeValues(configs)).value();
    }

    /// Returns a stored value in its canonical form, without surrounding spaces, or null if it is
    /// missing or unusable.
    private static @Nullable String read(Scope scope, String name, Map<String, String> stored) {
        String text = stored.get(name);
        Setting<?> setting = text == null ? null : Settings.find(scope, name);
        if (text == null || setting == null) {
            return null;
        }
        Object value = StoredValue.of(setting, text).value();
        return value == null ? null : SettingType.render(value);
    }

    @Override
    public List<EffectiveConfig> topicConfigs(ConfigsImage configs, Map<String, String> overrides) {
        List<NodeValues> nodeValues = nodeValues(configs);
        return Settings.of(Scope.TOPIC).values().stream()
                .filter(setting -> !setting.isInternal() || overrides.containsKey(setting.name()))
                .map(setting -> effective(setting, overrides, nodeValues))
                .sorted(Comparator.comparing(EffectiveConfig::name))
                .toList();
    }

    /// Raw values of broker settings, all from one source.
    private record NodeValues(ConfigSource source, Map<String, String> values) {}

    /// Returns the broker values by source, in order of precedence.
    private List<NodeValues> nodeValues(ConfigsImage configs) {
        var config = node.get();
        return List.of(
                new NodeValues(
                        ConfigSource.DYNAMIC_BROKER,
                        config.variables()
                                .apply(configs.of(ConfigResource.broker(config.nodeId())))),
                new NodeValues(
                        ConfigSource.DYNAMIC_DEFAULT_BROKER,
                        config.variables().apply(configs.of(ConfigResource.ALL_BROKERS))),
                new NodeValues(ConfigSource.STATIC_BROKER, config.fileValues()));
    }

    private static EffectiveConfig effective(
            Setting<?> setting, Map<String, String> overrides, List<NodeValues> nodeValues) {
        String own = read(Scope.TOPIC, setting.name(), overrides);
        if (own != null) {
            return effective(setting, own, ConfigSource.TOPIC);
        }
        for (NodeValues each : nodeValues) {
            for (Synonym synonym : setting.synonyms()) {
                String value = read(Scope.BROKER, synonym.name(), each.values());
                if (value != null) {
                    String converted =
                            synonym.factor() == 1
                                    ? value
                                    : Long.toString(Long.parseLong(value) * synonym.factor());
                    return effective(setting, converted, each.source());
                }
            }
        }
        Object byDefault = setting.defaultValue();
        return effective(
                setting,
                byDefault == null ? null : SettingType.render(byDefault),
                ConfigSource.DEFAULT);
    }

    private static EffectiveConfig effective(
            Setting<?> setting, @Nullable String value, ConfigSource source) {
        return new EffectiveConfig(setting.name(), value, source.code(), setting.isSensitive());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Images share the maps that did not change.
    public BalancerConfig balancer(ConfigsImage configs) {
        BrokerConfig own = node.get();
        Map<String, String> stored = configs.of(ConfigResource.ALL_BROKERS);
        ParsedBalancer parsed = parsedBalancer;
        if (parsed == null || parsed.node() != own || parsed.stored() != stored) {
            parsed = new ParsedBalancer(own, stored, own.balancerWith(stored));
            parsedBalancer = parsed;
        }
        return parsed.config();
    }

    @Override
    public ProtectedTopics protectedTopics(ConfigsImage configs) {
        Setting<List<String>> setting = OwnSettings.PROTECTED_TOPICS;
        // A Kafka controller stores the list unchecked. An invalid entry must not void the others.
        return new ProtectedTopics(
                nodeValues(configs).stream()
                        .map(each -> each.values().get(setting.name()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(text -> SettingType.parseList(text.trim()))
                        .orElse(List.of()));
    }

    @Override
    public int staticMinInsyncReplicas() {
        Setting<Integer> setting = LogSettings.MIN_INSYNC_REPLICAS;
        String text = node.get().fileValues().get(setting.name());
        return text == null ? setting.defaultValue() : setting.parse(text);
    }

    @Override
    public long replicaLagMsMax() {
        return node.get().get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS);
    }
}
