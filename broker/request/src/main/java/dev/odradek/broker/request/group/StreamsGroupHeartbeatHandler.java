package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.groups.streams.StreamsGroupHeartbeat;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.StreamsGroupMessages;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Handles StreamsGroupHeartbeat, with which a member of a streams group joins, reports its state
/// or leaves. Source: Kafka 4.3.1 KafkaApis; KIP-1071.
public final class StreamsGroupHeartbeatHandler
        implements RequestHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> {
    private final CoordinatorRuntime<?> groups;
    private final BooleanSupplier isEnabled;

    /// @param isEnabled whether streams groups are currently enabled in the cluster
    public StreamsGroupHeartbeatHandler(CoordinatorRuntime<?> groups, BooleanSupplier isEnabled) {
        this.groups = groups;
        this.isEnabled = isEnabled;
    }

    @Override
    public Api<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> api() {
        return Apis.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public void handle(
            RequestContext context,
            StreamsGroupHeartbeatRequest request,
            Responder<StreamsGroupHeartbeatResponse> reply) {
        StreamsGroupHeartbeatResponse rejection =
                isEnabled.getAsBoolean()
                        ? checkTopics(request)
                        : api().errorReply(
                                        request,
                                        context.apiVersion(),
                                        ErrorCode.UNSUPPORTED_VERSION);
        rejection = rejection == null ? StreamsGroupHeartbeat.checkRequest(request) : rejection;
        if (rejection != null) {
            reply.send(rejection);
        } else {
            groups.submit(Apis.STREAMS_GROUP_HEARTBEAT, context, request, reply::send);
        }
    }

    /// @return the error response, or null if all topics of the topology are permitted
    private static @Nullable StreamsGroupHeartbeatResponse checkTopics(
            StreamsGroupHeartbeatRequest request) {
        List<String> prohibited = new ArrayList<>();
        List<String> invalid = new ArrayList<>();
        for (String name : StreamsGroupMessages.topics(request)) {
            if (InternalTopics.isInternal(name)) {
                prohibited.add(name);
            } else if (!TopicNames.isLegal(name)) {
                invalid.add(name);
            }
        }
        if (!prohibited.isEmpty()) {
            return invalidTopology(
                    "Use of Kafka internal topics "
                            + String.join(",", prohibited)
                            + " in a Kafka Streams topology is prohibited.");
        }
        return invalid.isEmpty()
                ? null
                : invalidTopology(
                        "Topic names " + String.join(",", invalid) + " are not valid topic names.");
    }

    private static StreamsGroupHeartbeatResponse invalidTopology(String message) {
        return new StreamsGroupHeartbeatResponse()
                .errorCode(ErrorCode.STREAMS_INVALID_TOPOLOGY.code())
                .errorMessage(message);
    }
}
