package dev.odradek.broker.replica;

import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Accepts registrations, heartbeats and directory assignments, but changes no metadata.
final class RecordingController implements ControllerChannel {
    final List<BrokerHeartbeatRequest> heartbeats = new ArrayList<>();

    /// The directories that the broker has reported for its replicas, in order.
    final List<Uuid> reportedDirectories = new ArrayList<>();

    /// The epoch of the latest registration.
    long brokerEpoch = 100;

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
        switch (request) {
            case BrokerRegistrationRequest _ ->
                    respond(
                            onResponse,
                            new BrokerRegistrationResponse().brokerEpoch(++brokerEpoch));
            case BrokerHeartbeatRequest heartbeat -> {
                heartbeats.add(heartbeat);
                respond(onResponse, new BrokerHeartbeatResponse().isFenced(heartbeat.wantFence()));
            }
            case AssignReplicasToDirsRequest assignment -> {
                assignment.directories().forEach(each -> reportedDirectories.add(each.id()));
                respond(onResponse, new AssignReplicasToDirsResponse());
            }
            default -> {}
        }
    }

    @SuppressWarnings("unchecked") // the response type matches the API of the request
    private static <R extends Message> void respond(Consumer<R> onResponse, Message response) {
        onResponse.accept((R) response);
    }
}
