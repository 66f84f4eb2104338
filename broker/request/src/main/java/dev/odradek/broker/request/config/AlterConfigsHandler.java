package dev.odradek.broker.request.config;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.config.ResourceChanges;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.AlterConfigsResponse.AlterConfigsResourceResponse;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Handles AlterConfigs, which replaces all configs of a resource. Resources that fail this
/// broker's validation are rejected here, and the rest are forwarded to the controller. The
/// response is in request order.
public final class AlterConfigsHandler
        implements RequestHandler<AlterConfigsRequest, AlterConfigsResponse> {
    private final ConfigRequestChecks checks;
    private final ControllerChannel controller;

    /// @param node supplies the current config of this node
    public AlterConfigsHandler(
            Supplier<BrokerConfig> node,
            Supplier<ClusterImage> image,
            ControllerChannel controller) {
        this.checks = new ConfigRequestChecks(node, image);
        this.controller = controller;
    }

    @Override
    public Api<AlterConfigsRequest, AlterConfigsResponse> api() {
        return Apis.ALTER_CONFIGS;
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
            AlterConfigsRequest request,
            Responder<AlterConfigsResponse> reply) {
        if (context.role() == ListenerRole.CONTROLLER) {
            controller.forward(api(), context, request, reply::send);
            return;
        }
        List<ResourceChanges> requested = ResourceChanges.of(request);
        List<Optional<AlterConfigsResourceResponse>> localResults = new ArrayList<>();
        var rest = new AlterConfigsRequest().validateOnly(request.validateOnly());
        for (int i = 0; i < requested.size(); i++) {
            ResourceChanges resource = requested.get(i);
            ApiError error = checks.check(resource, true);
            if (error.isFailure()) {
                localResults.add(Optional.of(resource.replacementResult(error)));
            } else {
                localResults.add(Optional.empty());
                rest.resources().add(request.resources().get(i));
            }
        }
        if (rest.resources().isEmpty()) {
            reply.send(merge(localResults, new AlterConfigsResponse()));
            return;
        }
        controller.forward(
                api(), context, rest, response -> reply.send(merge(localResults, response)));
    }

    private static AlterConfigsResponse merge(
            List<Optional<AlterConfigsResourceResponse>> localResults,
            AlterConfigsResponse forwarded) {
        return forwarded.responses(ConfigResults.merge(localResults, forwarded.responses()));
    }
}
