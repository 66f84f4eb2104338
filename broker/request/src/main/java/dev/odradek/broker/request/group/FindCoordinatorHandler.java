package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorDirectory;
import dev.odradek.broker.coordinator.CoordinatorDirectory.Endpoint;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.FindCoordinatorResponse;
import dev.odradek.wire.message.FindCoordinatorResponse.Coordinator;
import java.util.List;

/// Handles FindCoordinator. The coordinator of a group, transactional ID or share partition is the
/// leader of the internal topic partition that the key maps to. Requests have a single key before
/// version 4, and any number from then on.
public final class FindCoordinatorHandler
        implements RequestHandler<FindCoordinatorRequest, FindCoordinatorResponse> {
    private static final int MANY_KEYS_SINCE = 4;
    private static final int SHARE_SINCE = 6;

    private static final Endpoint NO_ENDPOINT = new Endpoint(-1, "", -1);

    private final List<CoordinatorRuntime<?>> coordinators;
    private final CoordinatorDirectory directory;

    private record Found(ErrorCode error, String message, Endpoint endpoint) {
        static Found error(ErrorCode error) {
            return new Found(error, error.message(), NO_ENDPOINT);
        }
    }

    /// @param coordinators one coordinator for each supported key type
    public FindCoordinatorHandler(
            List<CoordinatorRuntime<?>> coordinators, CoordinatorDirectory directory) {
        this.coordinators = List.copyOf(coordinators);
        this.directory = directory;
    }

    @Override
    public Api<FindCoordinatorRequest, FindCoordinatorResponse> api() {
        return Apis.FIND_COORDINATOR;
    }

    @Override
    public void handle(
            RequestContext context,
            FindCoordinatorRequest request,
            Responder<FindCoordinatorResponse> reply) {
        var response = new FindCoordinatorResponse();
        if (context.apiVersion() < MANY_KEYS_SINCE) {
            Found found = find(context, request.keyType(), request.key());
            response.errorCode(found.error().code())
                    .errorMessage(found.message())
                    .nodeId(found.endpoint().nodeId())
                    .host(found.endpoint().host())
                    .port(found.endpoint().port());
        } else {
            for (String key : request.coordinatorKeys()) {
                response.coordinators()
                        .add(coordinator(key, find(context, request.keyType(), key)));
            }
        }
        reply.send(response);
    }

    private static Coordinator coordinator(String key, Found found) {
        return new Coordinator()
                .key(key)
                .errorCode(found.error().code())
                .errorMessage(found.error() == ErrorCode.NONE ? "" : found.message())
                .nodeId(found.endpoint().nodeId())
                .host(found.endpoint().host())
                .port(found.endpoint().port());
    }

    private Found find(RequestContext context, byte keyType, String key) {
        for (CoordinatorRuntime<?> coordinator : coordinators) {
            if (coordinator.type().id() == keyType) {
                return coordinator.type() == CoordinatorType.SHARE
                        ? findShare(context, coordinator, key)
                        : locate(coordinator, key, context.listener());
            }
        }
        return Found.error(ErrorCode.INVALID_REQUEST);
    }

    private Found findShare(RequestContext context, CoordinatorRuntime<?> coordinator, String key) {
        SharePartitionKey partition = SharePartitionKey.parse(key);
        return context.apiVersion() < SHARE_SINCE || partition == null
                ? Found.error(ErrorCode.INVALID_REQUEST)
                : locate(coordinator, partition.toString(), context.listener());
    }

    private Found locate(CoordinatorRuntime<?> coordinator, String key, String listener) {
        int partition = coordinator.partitionFor(key);
        return switch (directory.locate(coordinator.type(), partition, listener)) {
            case CoordinatorDirectory.LookupResult.Found(Endpoint endpoint) ->
                    new Found(ErrorCode.NONE, "NONE", endpoint);
            case CoordinatorDirectory.LookupResult.NoTopic _ -> {
                directory.createTopic(coordinator.type());
                yield Found.error(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
            case CoordinatorDirectory.LookupResult.NoLeader _ ->
                    Found.error(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        };
    }
}
