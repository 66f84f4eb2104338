package dev.odradek.broker.request.config;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListConfigResourcesRequest;
import dev.odradek.wire.message.ListConfigResourcesResponse;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/// Handles ListConfigResources, which lists the resources that have or can have dynamic configs
/// (KIP-1142). Version 0 covers only client metrics subscriptions.
public final class ListConfigResourcesHandler
        implements RequestHandler<ListConfigResourcesRequest, ListConfigResourcesResponse> {
    private static final List<ConfigResource.Type> ALL =
            List.of(
                    ConfigResource.Type.GROUP,
                    ConfigResource.Type.CLIENT_METRICS,
                    ConfigResource.Type.BROKER_LOGGER,
                    ConfigResource.Type.BROKER,
                    ConfigResource.Type.TOPIC);

    private final Supplier<ClusterImage> image;

    public ListConfigResourcesHandler(Supplier<ClusterImage> image) {
        this.image = image;
    }

    @Override
    public Api<ListConfigResourcesRequest, ListConfigResourcesResponse> api() {
        return Apis.LIST_CONFIG_RESOURCES;
    }

    @Override
    public void handle(
            RequestContext context,
            ListConfigResourcesRequest request,
            Responder<ListConfigResourcesResponse> reply) {
        List<ConfigResource.Type> supported =
                context.apiVersion() == 0 ? List.of(ConfigResource.Type.CLIENT_METRICS) : ALL;
        var requested = request.resourceTypes();
        for (byte type : requested) {
            if (supported.stream().noneMatch(t -> t.code() == type)) {
                reply.send(
                        new ListConfigResourcesResponse()
                                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code()));
                return;
            }
        }
        ClusterImage now = image.get();
        reply.build(
                (long) now.topics().size() + now.configs().byResource().size(),
                () -> reply.send(list(now, supported, requested)));
    }

    private static ListConfigResourcesResponse list(
            ClusterImage now, List<ConfigResource.Type> supported, List<Byte> requested) {
        var response = new ListConfigResourcesResponse();
        for (ConfigResource.Type type : supported) {
            if (requested.isEmpty() || requested.contains(type.code())) {
                for (String name : names(now, type)) {
                    response.configResources()
                            .add(
                                    new ListConfigResourcesResponse.ConfigResource()
                                            .resourceName(name)
                                            .resourceType(type.code()));
                }
            }
        }
        return response;
    }

    private static Collection<String> names(ClusterImage image, ConfigResource.Type type) {
        return switch (type) {
            case TOPIC -> image.topics().byName().keySet();
            case BROKER, BROKER_LOGGER ->
                    image.brokers().keySet().stream().map(String::valueOf).toList();
            case GROUP, CLIENT_METRICS ->
                    image.configs().byResource().keySet().stream()
                            .filter(r -> r.type() == type)
                            .map(ConfigResource::name)
                            .toList();
            case UNKNOWN -> List.of();
        };
    }
}
