package dev.odradek.broker.request.cluster;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.request.AuthorizedOperations;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeClusterRequest;
import dev.odradek.wire.message.DescribeClusterResponse;
import dev.odradek.wire.message.DescribeClusterResponse.DescribeClusterBroker;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Handles DescribeCluster. It lists the nodes reachable through the request's listener: brokers on
/// a broker listener, and controllers on a controller listener (KIP-919).
///
/// While there is no active controller, a controller responds with a retriable error. Apache Kafka
/// instead responds without a controller ID, but Kafka's admin client caches such a response for
/// minutes, during which its requests for the active controller time out.
public final class DescribeClusterHandler
        implements RequestHandler<DescribeClusterRequest, DescribeClusterResponse> {
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    private final String clusterId;
    private final Supplier<ClusterImage> image;
    private final IntSupplier quorumLeader;

    /// @param quorumLeader supplies the ID of the active controller, or -1 while it is unknown
    public DescribeClusterHandler(
            String clusterId, Supplier<ClusterImage> image, IntSupplier quorumLeader) {
        this.clusterId = clusterId;
        this.image = image;
        this.quorumLeader = quorumLeader;
    }

    @Override
    public Api<DescribeClusterRequest, DescribeClusterResponse> api() {
        return Apis.DESCRIBE_CLUSTER;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER, ListenerRole.CONTROLLER);
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeClusterRequest request,
            Responder<DescribeClusterResponse> reply) {
        boolean isController = context.role() == ListenerRole.CONTROLLER;
        var now = image.get();
        if (isController
                && !now.features().metadataVersionOrMinimum().isControllerRegistrationSupported()) {
            reply.send(
                    errorResponse(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "Direct-to-controller communication is not supported with the current"
                                    + " MetadataVersion."));
            return;
        }
        byte requestedType = request.endpointType();
        byte actualType = isController ? CONTROLLERS : BROKERS;
        if (requestedType != actualType) {
            reply.send(mismatch(context.apiVersion(), requestedType, actualType));
            return;
        }
        var response = new DescribeClusterResponse().clusterId(clusterId).endpointType(actualType);
        if (isController) {
            addControllers(response, now, context.listener());
        } else {
            addBrokers(response, now, context.listener(), request.includeFencedBrokers());
        }
        int leader = isController ? quorumLeader.getAsInt() : anyBroker(now);
        boolean isListed = response.brokers().stream().anyMatch(node -> node.brokerId() == leader);
        if (isController && !isListed) {
            reply.send(
                    errorResponse(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "There is currently no active controller."));
            return;
        }
        response.controllerId(isListed ? leader : -1);
        if (request.includeClusterAuthorizedOperations()) {
            response.clusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
        }
        reply.send(response);
    }

    private static DescribeClusterResponse errorResponse(ErrorCode code, String message) {
        return new DescribeClusterResponse().errorCode(code.code()).errorMessage(message);
    }

    private static DescribeClusterResponse mismatch(
            short version, byte requestedType, byte actualType) {
        boolean isUnknown = requestedType != BROKERS && requestedType != CONTROLLERS;
        ErrorCode code =
                isUnknown
                        ? ErrorCode.UNSUPPORTED_ENDPOINT_TYPE
                        : ErrorCode.MISMATCHED_ENDPOINT_TYPE;
        return errorResponse(
                version == 0 ? ErrorCode.INVALID_REQUEST : code,
                isUnknown
                        ? "Unsupported endpoint type " + requestedType
                        : "The request was sent to an endpoint of type "
                                + typeName(actualType)
                                + ", but we wanted an endpoint of type "
                                + typeName(requestedType));
    }

    private static String typeName(byte type) {
        return type == BROKERS ? "BROKER" : "CONTROLLER";
    }

    private static void addControllers(
            DescribeClusterResponse response, ClusterImage image, String listener) {
        for (ControllerRegistration controller : image.controllers().values()) {
            controller
                    .endpoint(listener)
                    .ifPresent(e -> response.brokers().add(node(controller.id(), e)));
        }
    }

    private static void addBrokers(
            DescribeClusterResponse response,
            ClusterImage image,
            String listener,
            boolean includeFenced) {
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced() && !includeFenced) {
                continue;
            }
            broker.endpoint(listener)
                    .ifPresent(e ->
                            response.brokers()
                                    .add(
                                            node(broker.id(), e)
                                                    .rack(broker.rack())
                                                    .isFenced(broker.fenced())));
        }
    }

    private static DescribeClusterBroker node(int id, Endpoint endpoint) {
        return new DescribeClusterBroker()
                .brokerId(id)
                .host(endpoint.host())
                .port(endpoint.port())
                .rack(null);
    }

    /// Returns any unfenced broker, to which clients can send requests meant for the controller.
    private static int anyBroker(ClusterImage image) {
        return image.brokers().values().stream()
                .filter(b -> !b.fenced())
                .mapToInt(BrokerRegistration::id)
                .findFirst()
                .orElse(-1);
    }
}
