package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.PatternSearches;
import dev.odradek.broker.coordinator.PatternSearches.Aborted;
import dev.odradek.broker.coordinator.PatternSearches.Found;
import dev.odradek.broker.coordinator.PatternSearches.Rejected;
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
    private final PatternSearches patterns;
    private final List<Assignor> assignors;
    private final BooleanSupplier isEnabled;

    /// @param assignors the assignors that members may choose
    /// @param isEnabled whether consumer groups are currently enabled in the cluster
    public ConsumerGroupHeartbeatHandler(
            CoordinatorRuntime<?> groups,
            PatternSearches patterns,
            List<Assignor> assignors,
            BooleanSupplier isEnabled) {
        this.groups = groups;
        this.patterns = patterns;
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
        String regex = request.subscribedTopicRegex();
        if (rejection != null) {
            reply.send(rejection);
        } else if (regex == null || regex.isEmpty() || request.memberEpoch() < 0) {
            groups.submit(api(), context, request, reply::send);
        } else {
            submitIfValid(regex, context, request, reply);
        }
    }

    private void submitIfValid(
            String regex,
            RequestContext context,
            ConsumerGroupHeartbeatRequest request,
            Responder<ConsumerGroupHeartbeatResponse> reply) {
        patterns.search(
                regex,
                List.of(),
                result -> {
                    switch (result) {
                        case Found _ -> groups.submit(api(), context, request, reply::send);
                        case Rejected(String reason) -> reply.send(invalid(regex, reason));
                        case Aborted _ -> reply.send(error(ErrorCode.COORDINATOR_NOT_AVAILABLE));
                    }
                });
    }

    private static ConsumerGroupHeartbeatResponse invalid(String regex, String reason) {
        return error(ErrorCode.INVALID_REGULAR_EXPRESSION)
                .errorMessage(
                        "SubscribedTopicRegex `%s` is not a valid regular expression: %s."
                                .formatted(regex, reason));
    }

    private static ConsumerGroupHeartbeatResponse error(ErrorCode error) {
        return new ConsumerGroupHeartbeatResponse().errorCode(error.code());
    }
}
