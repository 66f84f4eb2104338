package dev.odradek.controller.spi;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.ProtectedTopics;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The config definitions and validation that the controller needs. The definitions themselves are
/// outside this module.
public interface ConfigDefinitions {
    /// An effective topic config, as returned in a CreateTopics response.
    ///
    /// @param value null if the config is unset or sensitive
    /// @param source Kafka's config source: 1 topic, 2 broker, 3 all brokers, 4 static, 5 default
    record EffectiveConfig(String name, @Nullable String value, byte source, boolean isSensitive) {}

    /// Validates the names, values and combinations of a resource's configs after a change.
    ///
    /// @param configs all configs of the resource after the change
    /// @param before all configs of the resource before the change
    /// @return [ApiError#NONE] if the configs are valid
    ApiError validate(
            ConfigResource resource, Map<String, String> configs, Map<String, String> before);

    /// Whether a setting takes a list, so that values can be appended and subtracted.
    boolean isList(ConfigResource.Type type, String name);

    /// Returns the form in which a value is stored. Surrounding whitespace is stripped from numbers
    /// and booleans, because Apache Kafka's controllers fail to parse such values.
    String stored(ConfigResource.Type type, String name, String value);

    /// Returns the value that APPEND and SUBTRACT edit if none is stored, or null if there is none.
    @Nullable String defaultValue(ConfigResource.Type type, String name);

    /// Returns the effective value of a config for `topic`, or null if it is unset. The order of
    /// precedence is topic, this node, all brokers, static, default. The value is normalized for
    /// its type, so a number has no surrounding whitespace however it is stored.
    @Nullable String topicValue(ConfigsImage configs, String topic, String name);

    /// Returns all effective configs of a topic that is created with `overrides`, by name.
    List<EffectiveConfig> topicConfigs(ConfigsImage configs, Map<String, String> overrides);

    /// Returns the balancer's settings, from the cluster defaults in `configs` and this node's
    /// static configuration. The result is cached, so a call is cheap.
    BalancerConfig balancer(ConfigsImage configs);

    /// Returns the cluster default in `configs`, or else this node's static value.
    ProtectedTopics protectedTopics(ConfigsImage configs);

    /// Returns the `min.insync.replicas` of this node's static configuration, or the default.
    int staticMinInsyncReplicas();

    /// Returns this node's `replica.lag.time.max.ms`.
    long replicaLagMsMax();
}
