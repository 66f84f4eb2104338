package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.config.setting.UrlText;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigResource.Type;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Console operations for the settings of topics, brokers, groups and client metrics subscriptions,
/// with their sources and descriptions.
public final class ConfigsApi {
    private static final Map<String, Type> TYPES =
            Map.of(
                    "topic", Type.TOPIC,
                    "broker", Type.BROKER,
                    "group", Type.GROUP,
                    "client-metrics", Type.CLIENT_METRICS);

    /// Display names of config sources, indexed by protocol code. Source:
    /// DescribeConfigsResponse.ConfigSource.
    private static final List<String> SOURCES =
            List.of(
                    "unknown",
                    "topic",
                    "broker",
                    "all brokers",
                    "properties file",
                    "default",
                    "broker logger",
                    "client metrics",
                    "group");

    private static final int DEFAULT_SOURCE = 5;

    /// Display names of config types, indexed by protocol code. Source:
    /// DescribeConfigsResponse.ConfigType.
    private static final List<String> VALUE_TYPES =
            List.of(
                    "unknown",
                    "boolean",
                    "string",
                    "int",
                    "short",
                    "long",
                    "double",
                    "list",
                    "class",
                    "password");

    private final ConsolePermissions permissions;
    private final Topics topics;
    private final ConsoleNode node;
    private final NodeRequests requests;

    public ConfigsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            NodeRequests requests) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("configs", this::show, to(DESCRIBE, TOPIC), to(DESCRIBE_CONFIGS, TOPIC)),
                post(
                        "configs/alter",
                        this::alter,
                        ConfigsApi::loggedSettings,
                        to(DESCRIBE, TOPIC),
                        to(ALTER_CONFIGS, TOPIC)),
                get("client-metrics", this::subscriptions, to(DESCRIBE_CONFIGS, CLUSTER)));
    }

    private ConfigResource resource(ConsoleUser user, Input input) {
        Type type = TYPES.get(input.text("type"));
        if (type == null) {
            throw ConsoleException.badRequest(
                    "type must be topic, broker, group or client-metrics");
        }
        String given = input.textOrNull("name");
        // For brokers, a missing name selects the cluster defaults.
        String name = type == Type.BROKER && given == null ? "" : given;
        if (name == null || (name.isEmpty() && type != Type.BROKER)) {
            throw ConsoleException.badRequest("name is missing");
        }
        switch (type) {
            case TOPIC -> {
                var _ = topics.find(user, name);
            }
            case GROUP -> {
                if (!permissions.allows(user, DESCRIBE, GROUP, name)) {
                    throw ConsoleException.unknownGroup(name);
                }
            }
            default -> {
                // No check is needed, because the existence of a broker or subscription is not
                // confidential.
            }
        }
        return new ConfigResource(type, name);
    }

    /// Returns the broker to query. Only a broker itself knows the settings in its properties file.
    private int broker(ConfigResource resource) {
        if (resource.type() != Type.BROKER || resource.name().isEmpty()) {
            return node.nodeId();
        }
        try {
            int id = Integer.parseInt(resource.name());
            if (node.image().broker(id) != null) {
                return id;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw ConsoleException.badRequest("Broker " + resource.name() + " does not exist");
    }

    private JsonObject show(ConsoleUser user, Input input) {
        return new JsonObject().with("items", describe(user, resource(user, input)));
    }

    private List<JsonObject> describe(ConsoleUser user, ConfigResource resource) {
        var request = new DescribeConfigsRequest().includeDocumentation(true);
        request.resources()
                .add(
                        new DescribeConfigsResource()
                                .resourceType(resource.type().code())
                                .resourceName(resource.name())
                                .configurationKeys(null));
        var result =
                requests.callBroker(broker(resource), user, Apis.DESCRIBE_CONFIGS, request)
                        .results()
                        .getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return result.configs().stream()
                .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
                .map(ConfigsApi::item)
                .toList();
    }

    /// A URL with credentials is hidden as a whole, because the edit dialog would save a shortened
    /// one.
    static JsonObject item(DescribeConfigsResourceResult config) {
        String value = config.value();
        boolean isSensitive =
                config.isSensitive()
                        || (value != null
                                && !UrlText.ofSetting(config.name(), value).equals(value));
        return new JsonObject()
                .with("name", config.name())
                .with("value", isSensitive ? null : value)
                .with("default", config.configSource() == DEFAULT_SOURCE)
                .with("source", word(SOURCES, config.configSource()))
                .with("readOnly", config.readOnly())
                .with("sensitive", isSensitive)
                .with("type", word(VALUE_TYPES, config.configType()))
                .with("documentation", config.documentation());
    }

    private static String word(List<String> words, int number) {
        return words.get(number >= 0 && number < words.size() ? number : 0);
    }

    private JsonObject alter(ConsoleUser user, Input input) {
        ConfigResource resource = resource(user, input);
        int broker = broker(resource);
        if (broker != node.nodeId()) {
            // Authorize the user here, because the other broker forwards the request to the
            // controller with this broker's principal, not the user's.
            permissions.requireOnCluster(user, ALTER_CONFIGS);
        }
        if (resource.type() == Type.CLIENT_METRICS && input.flag("isNew")) {
            requireNewSubscription(user, resource);
        }
        var changed =
                new AlterConfigsResource()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name());
        input.settings("set")
                .forEach((name, value) ->
                        changed.configs()
                                .add(change(name, ConfigChange.Operation.SET).value(value)));
        input.texts("delete")
                .forEach(name ->
                        changed.configs()
                                .add(change(name, ConfigChange.Operation.DELETE).value(null)));
        if (changed.configs().isEmpty()) {
            throw ConsoleException.badRequest(
                    "No changes were given: list settings in set or delete");
        }
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(changed);
        var result =
                requests.callBroker(broker, user, Apis.INCREMENTAL_ALTER_CONFIGS, request)
                        .responses()
                        .getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject();
    }

    private void requireNewSubscription(ConsoleUser user, ConfigResource subscription) {
        permissions.requireOnCluster(user, ALTER_CONFIGS);
        if (node.image().configs().byResource().containsKey(subscription)) {
            throw ConsoleException.of(
                    ErrorCode.DUPLICATE_RESOURCE,
                    "Subscription " + subscription.name() + " already exists; edit it instead");
        }
    }

    private static AlterableConfig change(String name, ConfigChange.Operation operation) {
        return new AlterableConfig().name(name).configOperation((byte) operation.ordinal());
    }

    /// Lists the client metrics subscriptions.
    private JsonObject subscriptions(ConsoleUser user, Input input) {
        permissions.requireOnCluster(user, DESCRIBE_CONFIGS);
        Listing listing = Listing.of(input);
        var found = new ArrayList<Map.Entry<ConfigResource, ? extends Map<String, String>>>();
        for (var each : node.image().configs().byResource().entrySet()) {
            if (each.getKey().type() == Type.CLIENT_METRICS
                    && listing.matches(each.getKey().name())) {
                found.add(each);
            }
        }
        var columns =
                new SortKeys<Map.Entry<ConfigResource, ? extends Map<String, String>>>()
                        .with("name", each -> each.getKey().name());
        return listing.page(
                listing.sorted(found, columns),
                each -> each.getKey().name(),
                each ->
                        new JsonObject()
                                .with("name", each.getKey().name())
                                .with("metrics", each.getValue().get("metrics"))
                                .with("intervalMs", each.getValue().get("interval.ms"))
                                .with("match", each.getValue().get("match")));
    }

    private static Map<String, Object> loggedSettings(Input input) {
        Type type = TYPES.get(String.valueOf(input.fields().get("type")));
        return Map.of("set", AuditLog.settings(type, input.fields().get("set")));
    }
}
