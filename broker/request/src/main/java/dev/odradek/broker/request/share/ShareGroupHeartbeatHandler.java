package dev.odradek.broker.request.share;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.groups.share.ShareGroupHeartbeat;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.function.BooleanSupplier;

/// Handles ShareGroupHeartbeat, with which a member of a share group joins, reports its state or
/// leaves. Source: Kafka 4.3.1 KafkaApis; KIP-932.
public final class ShareGroupHeartbeatHandler
        implements RequestHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> {
    private final CoordinatorRuntime<?> groups;
    private final BooleanSupplier isEnabled;

    /// @param isEnabled whether share groups are currently enabled in the cluster
    public ShareGroupHeartbeatHandler(CoordinatorRuntime<?> groups, BooleanSupplier isEnabled) {
        this.groups = groups;
        this.isEnabled = isEnabled;
    }

    @Override
    public Api<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> api() {
        return Apis.SHARE_GROUP_HEARTBEAT;
    }

    @Override
    public void handle(
            RequestContext context,
            ShareGroupHeartbeatRequest request,
            Responder<ShareGroupHeartbeatResponse> reply) {
        ShareGroupHeartbeatResponse rejection =
                isEnabled.getAsBoolean()
                        ? ShareGroupHeartbeat.checkRequest(request)
                        : api().errorReply(
                                        request,
                                        context.apiVersion(),
                                        ErrorCode.UNSUPPORTED_VERSION);
        if (rejection != null) {
            reply.send(rejection);
        } else {
            groups.submit(Apis.SHARE_GROUP_HEARTBEAT, context, request, reply::send);
        }
    }
}
