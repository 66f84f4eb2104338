package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.consumer.ConsumerGroupHeartbeat;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Handles ConsumerGroupHeartbeat, with which a member of a consumer group joins, reports its state
/// or leaves. Source: Kafka 4.3.1 KafkaApis; KIP-848.
public final class ConsumerGroupHeartbeatHandler
        implements RequestHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> {
    private final CoordinatorRuntime<?> groups;
    private final List<Assignor> assignors;
    private final BooleanSupplier isEnabled;

    /// @param assignors the assignors that members may choose
    /// @param isEnabled whether consumer groups are currently enabled in the cluster
    public ConsumerGroupHeartbeatHandler(
            CoordinatorRuntime<?> groups, List<Assignor> assignors, BooleanSupplier isEnabled) {
        this.groups = groups;
        this.assignors = List.copyOf(assignors);
        this.isEnabled = isEnabled;
    }

    @Override
    public Api<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> api() {
        return Apis.CONSUMER_GROUP_HEARTBEAT;
    }

    @Override
    public void handle(
            RequestContext context,
            ConsumerGroupHeartbeatRequest request,
            Responder<ConsumerGroupHeartbeatResponse> reply) {
        ConsumerGroupHeartbeatResponse rejection =
                isEnabled.getAsBoolean()
                        ? ConsumerGroupHeartbeat.checkRequest(
                                request, context.apiVersion(), assignors)
                        : api().errorReply(
                                        request,
                                        context.apiVersion(),
                                        ErrorCode.UNSUPPORTED_VERSION);
        if (rejection != null) {
            reply.send(rejection);
        } else {
            groups.submit(Apis.CONSUMER_GROUP_HEARTBEAT, context, request, reply::send);
        }
    }
}
