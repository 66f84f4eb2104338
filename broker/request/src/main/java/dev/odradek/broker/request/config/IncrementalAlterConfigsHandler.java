package dev.odradek.broker.request.config;

import dev.odradek.base.text.LoggerLevels;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.config.ResourceChanges;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.ArrayList;
import java.util.List;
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
        List<ResourceChanges> requested = ResourceChanges.of(request);
        List<Optional<AlterConfigsResourceResponse>> localResults = new ArrayList<>();
        var rest = new IncrementalAlterConfigsRequest().validateOnly(request.validateOnly());
        for (int i = 0; i < requested.size(); i++) {
            ResourceChanges resource = requested.get(i);
            var result = result(context.role(), resource, request.validateOnly());
            localResults.add(result.map(resource::incrementalResult));
            if (result.isEmpty()) {
                rest.resources().add(request.resources().get(i));
            }
        }
        if (rest.resources().isEmpty()) {
            reply.send(merge(localResults, new IncrementalAlterConfigsResponse()));
            return;
        }
        controller.forward(api(), context, rest, result -> reply.send(merge(localResults, result)));
    }

    /// Returns this node's own result for a resource, or empty if the resource must be forwarded to
    /// the controller. On a controller listener, only logger changes are handled here.
    private Optional<ApiError> result(
            ListenerRole role, ResourceChanges requested, boolean validateOnly) {
        boolean isLogger = requested.resource().type() == ConfigResource.Type.BROKER_LOGGER;
        if (role == ListenerRole.CONTROLLER && !isLogger) {
            return Optional.empty();
        }
        ApiError error = checks.check(requested, false);
        if (error.isFailure()) {
            return Optional.of(error);
        }
        return isLogger ? Optional.of(loggers.apply(requested, validateOnly)) : Optional.empty();
    }

    private static IncrementalAlterConfigsResponse merge(
            List<Optional<AlterConfigsResourceResponse>> localResults,
            IncrementalAlterConfigsResponse forwarded) {
        return forwarded.responses(ConfigResults.merge(localResults, forwarded.responses()));
    }
}
