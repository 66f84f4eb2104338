package dev.odradek.broker.request.config;

import dev.odradek.base.text.LoggerLevels;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.admin.ConfigEntries;
import dev.odradek.broker.config.admin.ConfigEntry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// Handles DescribeConfigs: returns the effective values, and their sources, for topics, this node
/// and its loggers, groups and client metrics subscriptions. Source: Kafka ConfigHelper.
public final class DescribeConfigsHandler
        implements RequestHandler<DescribeConfigsRequest, DescribeConfigsResponse> {
    /// The estimated number of response entries per resource, which is roughly the number of topic
    /// configs.
    private static final int SETTINGS_PER_RESOURCE = 40;

    private final Supplier<BrokerConfig> node;
    private final Supplier<ClusterImage> image;
    private final LoggerLevels loggers;
    private final String defaultTaskAssignor;

    /// @param node supplies the current config of this node
    public DescribeConfigsHandler(
            Supplier<BrokerConfig> node,
            Supplier<ClusterImage> image,
            LoggerLevels loggers,
            String defaultTaskAssignor) {
        this.node = node;
        this.image = image;
        this.loggers = loggers;
        this.defaultTaskAssignor = defaultTaskAssignor;
    }

    @Override
    public Api<DescribeConfigsRequest, DescribeConfigsResponse> api() {
        return Apis.DESCRIBE_CONFIGS;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER, ListenerRole.CONTROLLER);
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeConfigsRequest request,
            Responder<DescribeConfigsResponse> reply) {
        reply.build(
                (long) request.resources().size() * SETTINGS_PER_RESOURCE,
                () -> reply.send(describeAll(request)));
    }

    private DescribeConfigsResponse describeAll(DescribeConfigsRequest request) {
        var response = new DescribeConfigsResponse();
        // Most topics have mostly the same settings, so their results share the objects.
        var results = new HashMap<ConfigEntry, DescribeConfigsResourceResult>();
        var byQuery = new HashMap<Query, List<DescribeConfigsResourceResult>>();
        Function<Query, List<DescribeConfigsResourceResult>> configs =
                query ->
                        entries(query).stream()
                                .filter(entry ->
                                        query.keys().isEmpty()
                                                || query.keys().contains(entry.name()))
                                .map(entry ->
                                        results.computeIfAbsent(
                                                entry, _ -> entryResult(entry, request)))
                                .toList();
        for (DescribeConfigsResource resource : request.resources()) {
            var result =
                    new DescribeConfigsResult()
                            .resourceType(resource.resourceType())
                            .resourceName(resource.resourceName());
            ApiError error = check(resource);
            response.results()
                    .add(
                            error.isFailure()
                                    ? result.errorCode(error.code().code())
                                            .errorMessage(error.message())
                                    : result.configs(
                                            byQuery.computeIfAbsent(query(resource), configs)));
        }
        return response;
    }

    /// All that the configs of a resource depend on.
    private record Query(
            ConfigResource.Type type,
            boolean isDefault,
            Map<String, String> overrides,
            List<String> keys) {}

    private Query query(DescribeConfigsResource resource) {
        var id =
                new ConfigResource(
                        ConfigResource.Type.of(resource.resourceType()), resource.resourceName());
        return new Query(
                id.type(),
                id.name().isEmpty(),
                image.get().configs().of(id),
                Objects.requireNonNullElse(resource.configurationKeys(), List.of()));
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }

    private ApiError check(DescribeConfigsResource resource) {
        String name = resource.resourceName();
        return switch (ConfigResource.Type.of(resource.resourceType())) {
            case TOPIC -> {
                Optional<String> violation = TopicNames.validationError(name);
                if (violation.isPresent()) {
                    yield new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, violation.get());
                }
                yield image.get().topics().topic(name) == null
                        ? new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "")
                        : ApiError.NONE;
            }
            case BROKER -> name.isEmpty() ? ApiError.NONE : checkNode(name, " or empty string,");
            case BROKER_LOGGER ->
                    name.isEmpty() ? invalid("Broker id must not be empty") : checkNode(name, "");
            case CLIENT_METRICS ->
                    name.isEmpty()
                            ? invalid("Client metrics subscription name must not be empty")
                            : ApiError.NONE;
            case GROUP -> name.isEmpty() ? invalid("Group name must not be empty") : ApiError.NONE;
            case UNKNOWN -> invalid("Unexpected resource type UNKNOWN for resource " + name);
        };
    }

    private ApiError checkNode(String name, String orEmpty) {
        int nodeId = node.get().nodeId();
        try {
            return Integer.parseInt(name) == nodeId
                    ? ApiError.NONE
                    : invalid(
                            "Unexpected broker id, expected "
                                    + nodeId
                                    + orEmpty
                                    + " but received "
                                    + name);
        } catch (NumberFormatException _) {
            return invalid("Broker id must be an integer, but it is: " + name);
        }
    }

    private List<ConfigEntry> entries(Query query) {
        var config = node.get();
        var overrides = query.overrides();
        return switch (query.type()) {
            case TOPIC -> ConfigEntries.ofTopic(config, overrides);
            case BROKER ->
                    query.isDefault()
                            ? ConfigEntries.ofClusterDefault(config)
                            : ConfigEntries.ofBroker(config);
            case CLIENT_METRICS -> ConfigEntries.ofClientMetrics(config, overrides);
            case GROUP -> ConfigEntries.ofGroup(config, overrides, defaultTaskAssignor);
            case BROKER_LOGGER ->
                    loggers.all().entrySet().stream()
                            .map(logger -> ConfigEntry.ofLogger(logger.getKey(), logger.getValue()))
                            .toList();
            case UNKNOWN -> List.of();
        };
    }

    private static DescribeConfigsResourceResult entryResult(
            ConfigEntry entry, DescribeConfigsRequest request) {
        var entryResult =
                new DescribeConfigsResourceResult()
                        .name(entry.name())
                        .value(entry.value())
                        .readOnly(entry.readOnly())
                        .configSource(entry.source().code())
                        .isSensitive(entry.sensitive())
                        .configType(entry.typeCode())
                        .documentation(request.includeDocumentation() ? entry.doc() : null);
        if (request.includeSynonyms()) {
            for (var synonym : entry.synonyms()) {
                entryResult
                        .synonyms()
                        .add(
                                new DescribeConfigsSynonym()
                                        .name(synonym.name())
                                        .value(synonym.value())
                                        .source(synonym.source().code()));
            }
        }
        return entryResult;
    }
}
