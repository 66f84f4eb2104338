package dev.odradek.broker.request.config;

import dev.odradek.base.text.LoggerLevels;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.request.config.ConfigRequestChecks.RequestedChange;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Handles IncrementalAlterConfigs, which sets, deletes, appends to and subtracts from individual
/// configs. This node applies changes to its own logger levels itself and rejects resources that
/// fail its validation. It forwards the remaining resources to the controller. The response is in
/// request order.
public final class IncrementalAlterConfigsHandler
        implements RequestHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> {
    private final ConfigRequestChecks checks;
    private final LoggerChanges loggers;
    private final ControllerChannel controller;

    /// @param node supplies the current config of this node
    public IncrementalAlterConfigsHandler(
            Supplier<BrokerConfig> node,
            Supplier<ClusterImage> image,
            LoggerLevels loggers,
            ControllerChannel controller) {
        this.checks = new ConfigRequestChecks(node, image);
        this.loggers = new LoggerChanges(() -> node.get().nodeId(), loggers);
        this.controller = controller;
    }

    @Override
    public Api<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> api() {
        return Apis.INCREMENTAL_ALTER_CONFIGS;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER, ListenerRole.CONTROLLER);
    }

    @Override
    public boolean isForwardable() {
        return true;
    }

    @Override
    public void handle(
            RequestContext context,
            IncrementalAlterConfigsRequest request,
            Responder<IncrementalAlterConfigsResponse> reply) {
        Map<ConfigResource, Integer> counts = new HashMap<>();
        for (AlterConfigsResource resource : request.resources()) {
            counts.merge(key(resource), 1, Integer::sum);
        }
        List<Optional<ApiError>> localResults = new ArrayList<>();
        var rest = new IncrementalAlterConfigsRequest().validateOnly(request.validateOnly());
        for (AlterConfigsResource resource : request.resources()) {
            boolean isDuplicate = counts.getOrDefault(key(resource), 0) > 1;
            var result = result(context.role(), resource, isDuplicate, request.validateOnly());
            localResults.add(result);
            if (result.isEmpty()) {
                rest.resources().add(resource);
            }
        }
        if (rest.resources().isEmpty()) {
            reply.send(merge(request, localResults, new IncrementalAlterConfigsResponse()));
            return;
        }
        controller.forward(
                api(), context, rest, result -> reply.send(merge(request, localResults, result)));
    }

    /// Returns this node's own result for a resource, or empty if the resource must be forwarded to
    /// the controller. On a controller listener, only logger changes are handled here.
    private Optional<ApiError> result(
            ListenerRole role,
            AlterConfigsResource resource,
            boolean isDuplicate,
            boolean validateOnly) {
        boolean isLogger = key(resource).type() == ConfigResource.Type.BROKER_LOGGER;
        if (role == ListenerRole.CONTROLLER && !isLogger) {
            return Optional.empty();
        }
        ApiError error = isDuplicate ? ConfigRequestChecks.duplicateResource() : check(resource);
        if (error.isFailure()) {
            return Optional.of(error);
        }
        return isLogger ? Optional.of(loggers.apply(resource, validateOnly)) : Optional.empty();
    }

    private static ConfigResource key(AlterConfigsResource resource) {
        return new ConfigResource(
                ConfigResource.Type.of(resource.resourceType()), resource.resourceName());
    }

    private ApiError check(AlterConfigsResource resource) {
        List<RequestedChange> changes = new ArrayList<>();
        for (var config : resource.configs()) {
            changes.add(
                    new RequestedChange(config.name(), config.configOperation(), config.value()));
        }
        return checks.check(resource.resourceType(), resource.resourceName(), changes, false);
    }

    /// Merges the local results with the controller's, which are in request order.
    private static IncrementalAlterConfigsResponse merge(
            IncrementalAlterConfigsRequest request,
            List<Optional<ApiError>> localResults,
            IncrementalAlterConfigsResponse result) {
        var fromController = new ArrayDeque<>(result.responses());
        List<AlterConfigsResourceResponse> all = new ArrayList<>();
        for (int i = 0; i < localResults.size(); i++) {
            AlterConfigsResource resource = request.resources().get(i);
            if (localResults.get(i).isPresent()) {
                ApiError error = localResults.get(i).get();
                all.add(
                        new AlterConfigsResourceResponse()
                                .resourceType(resource.resourceType())
                                .resourceName(resource.resourceName())
                                .errorCode(error.code().code())
                                .errorMessage(error.message()));
            } else if (!fromController.isEmpty()) {
                all.add(fromController.remove());
            }
        }
        return result.responses(all);
    }
}
