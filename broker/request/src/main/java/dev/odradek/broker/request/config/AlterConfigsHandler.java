package dev.odradek.broker.request.config;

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
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.AlterConfigsResponse.AlterConfigsResourceResponse;
import dev.odradek.wire.message.Apis;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        Map<ConfigResource, Integer> counts = new HashMap<>();
        for (AlterConfigsResource resource : request.resources()) {
            counts.merge(key(resource), 1, Integer::sum);
        }
        List<ApiError> localErrors = new ArrayList<>();
        var rest = new AlterConfigsRequest().validateOnly(request.validateOnly());
        for (AlterConfigsResource resource : request.resources()) {
            ApiError error =
                    counts.getOrDefault(key(resource), 0) > 1
                            ? ConfigRequestChecks.duplicateResource()
                            : check(resource);
            localErrors.add(error);
            if (!error.isFailure()) {
                rest.resources().add(resource);
            }
        }
        if (rest.resources().isEmpty()) {
            reply.send(merge(request, localErrors, new AlterConfigsResponse()));
            return;
        }
        controller.forward(
                api(),
                context,
                rest,
                response -> reply.send(merge(request, localErrors, response)));
    }

    private static ConfigResource key(AlterConfigsResource resource) {
        return new ConfigResource(
                ConfigResource.Type.of(resource.resourceType()), resource.resourceName());
    }

    private ApiError check(AlterConfigsResource resource) {
        List<RequestedChange> changes = new ArrayList<>();
        for (var config : resource.configs()) {
            changes.add(new RequestedChange(config.name(), (byte) 0, config.value()));
        }
        return checks.check(resource.resourceType(), resource.resourceName(), changes, true);
    }

    /// Merges the local errors with the controller's results, which are in request order.
    private static AlterConfigsResponse merge(
            AlterConfigsRequest request,
            List<ApiError> localErrors,
            AlterConfigsResponse response) {
        var forwardedResults = new ArrayDeque<>(response.responses());
        List<AlterConfigsResourceResponse> all = new ArrayList<>();
        for (int i = 0; i < localErrors.size(); i++) {
            AlterConfigsResource resource = request.resources().get(i);
            ApiError error = localErrors.get(i);
            if (error.isFailure()) {
                all.add(
                        new AlterConfigsResourceResponse()
                                .resourceType(resource.resourceType())
                                .resourceName(resource.resourceName())
                                .errorCode(error.code().code())
                                .errorMessage(error.message()));
            } else if (!forwardedResults.isEmpty()) {
                all.add(forwardedResults.remove());
            }
        }
        return response.responses(all);
    }
}
