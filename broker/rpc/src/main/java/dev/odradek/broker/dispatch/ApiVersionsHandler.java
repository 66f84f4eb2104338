package dev.odradek.broker.dispatch;

import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Returns the APIs that have a handler on the listener, and the supported and finalized features.
/// Source: KIP-511 (software names), KIP-584 (features), KIP-1022 (version 4), KIP-1242 (cluster
/// and node ID).
public final class ApiVersionsHandler
        implements RequestHandler<ApiVersionsRequest, ApiVersionsResponse> {
    private static final short SOFTWARE_NAME_SINCE = 3;
    private static final short LEVEL_ZERO_SINCE = 4;
    private static final int NO_NODE = -1;

    private final Map<ListenerRole, List<ApiVersionsResponse.ApiVersion>> apiKeys =
            new EnumMap<>(ListenerRole.class);
    private final Supplier<FeatureView> features;
    private final String clusterId;
    private final int nodeId;

    /// @param others all other handlers of the node
    /// @param legacy null if the legacy versions are not served
    /// @param features called for each request on an event loop; must not block
    public ApiVersionsHandler(
            List<? extends RequestHandler<?, ?>> others,
            @Nullable LegacyAdapters legacy,
            Supplier<FeatureView> features,
            String clusterId,
            int nodeId) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.features = features;
        var all = new ArrayList<RequestHandler<?, ?>>(others);
        all.add(this);
        all.sort(Comparator.comparingInt(handler -> handler.api().key().id()));
        for (ListenerRole role : ListenerRole.values()) {
            apiKeys.put(
                    role,
                    all.stream()
                            .filter(handler -> handler.listeners().contains(role))
                            .map(handler -> apiVersion(handler, legacy))
                            .toList());
        }
    }

    @Override
    public Api<ApiVersionsRequest, ApiVersionsResponse> api() {
        return Apis.API_VERSIONS;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return EnumSet.allOf(ListenerRole.class);
    }

    @Override
    public void handle(
            RequestContext context,
            ApiVersionsRequest request,
            Responder<ApiVersionsResponse> responder) {
        ErrorCode error = ErrorCode.NONE;
        if (context.apiVersion() >= SOFTWARE_NAME_SINCE) {
            var software =
                    new ClientSoftware(
                            request.clientSoftwareName(), request.clientSoftwareVersion());
            error = software.isValid() ? checkTarget(context, request) : ErrorCode.INVALID_REQUEST;
            if (error == ErrorCode.NONE) {
                context.connection().software(software);
            }
        }
        responder.send(
                error == ErrorCode.NONE
                        ? response(context)
                        : new ApiVersionsResponse().errorCode(error.code()));
    }

    /// Checks that the client has reached the broker that it meant to. If the address now belongs
    /// to another broker or cluster, the client must discard its metadata. As in Kafka, controller
    /// listeners do not compare.
    private ErrorCode checkTarget(RequestContext context, ApiVersionsRequest request) {
        boolean namesCluster = request.clusterId() != null;
        boolean namesNode = request.nodeId() != NO_NODE;
        if (namesCluster != namesNode) {
            return ErrorCode.INVALID_REQUEST;
        }
        boolean isOtherNode =
                namesNode && (request.nodeId() != nodeId || !clusterId.equals(request.clusterId()));
        return isOtherNode && context.role() == ListenerRole.BROKER
                ? ErrorCode.REBOOTSTRAP_REQUIRED
                : ErrorCode.NONE;
    }

    private ApiVersionsResponse response(RequestContext context) {
        FeatureView view = features.get();
        return new ApiVersionsResponse()
                .apiKeys(apiKeys.getOrDefault(context.role(), List.of()))
                .supportedFeatures(supported(view, context.apiVersion()))
                .finalizedFeaturesEpoch(view.finalizedEpoch())
                .finalizedFeatures(finalized(view));
    }

    /// Returns the supported features. For request versions below 4, omits features whose minimum
    /// level is 0, because those clients reject them.
    private static List<ApiVersionsResponse.SupportedFeatureKey> supported(
            FeatureView view, short apiVersion) {
        var keys = new ArrayList<ApiVersionsResponse.SupportedFeatureKey>();
        for (FeatureView.Supported feature : view.supported()) {
            if (feature.lowest() > 0 || apiVersion >= LEVEL_ZERO_SINCE) {
                keys.add(
                        new ApiVersionsResponse.SupportedFeatureKey()
                                .name(feature.name())
                                .minVersion(feature.lowest())
                                .maxVersion(feature.highest()));
            }
        }
        return keys;
    }

    private static List<ApiVersionsResponse.FinalizedFeatureKey> finalized(FeatureView view) {
        var keys = new ArrayList<ApiVersionsResponse.FinalizedFeatureKey>();
        for (FeatureView.Finalized feature : view.finalized()) {
            if (feature.level() > 0) {
                keys.add(
                        new ApiVersionsResponse.FinalizedFeatureKey()
                                .name(feature.name())
                                .minVersionLevel(feature.level())
                                .maxVersionLevel(feature.level()));
            }
        }
        return keys;
    }

    private static ApiVersionsResponse.ApiVersion apiVersion(
            RequestHandler<?, ?> handler, @Nullable LegacyAdapters legacy) {
        ServedVersions versions = handler.advertisedVersions().withLegacy(handler, legacy);
        return new ApiVersionsResponse.ApiVersion()
                .apiKey(handler.api().key().id())
                .minVersion(versions.lowest())
                .maxVersion(versions.highest());
    }
}
