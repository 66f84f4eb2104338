package dev.odradek.broker.forward;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A channel to the currently active controller, in this process or on another node. A request
/// follows leadership changes until it gets a response or times out, so callers see a controller
/// failover only as a delay.
///
/// The broker's own requests are sent directly; client requests are wrapped in an envelope.
/// Requests received on a controller listener are never forwarded, because such clients find the
/// active controller themselves.
///
/// Errors: REQUEST_TIMED_OUT if no controller responded in time, in which case the request may have
/// taken effect; UNSUPPORTED_VERSION if the controller does not support the request;
/// UNKNOWN_SERVER_ERROR if it rejects forwarding by this broker.
///
/// Source: Kafka 4.3.1 NodeToControllerChannelManagerImpl, ForwardingManager.
public final class ActiveController implements ControllerChannel {
    private final LeaderView leader;
    private final ControllerChannel local;
    private final PeerChannels channels;
    private final TaskQueue queue;
    private final Clock clock;
    private final int sessionTimeoutMs;
    private final LongConsumer onCommitted;
    private final CallQueue calls;

    /// @param local the controller in this process; never called on a node without one
    /// @param queue the task queue to which the state of requests in flight is confined
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    /// @param onCommitted called on `queue` just before each response from another node is passed
    ///   on, with the last metadata offset that it has committed, or a negative number if unknown
    public ActiveController(
            LeaderView leader,
            ControllerChannel local,
            PeerChannels channels,
            TaskQueue queue,
            Clock clock,
            int sessionTimeoutMs,
            LongConsumer onCommitted) {
        this.leader = leader;
        this.local = local;
        this.channels = channels;
        this.queue = queue;
        this.clock = clock;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.onCommitted = onCommitted;
        this.calls = new CallQueue(queue);
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
        begin(new ControllerRequest.FromBroker<>(api, context, request), onResponse);
    }

    @Override
    public <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> onResponse) {
        if (origin.role() == ListenerRole.CONTROLLER) {
            local.forward(api, origin, request, onResponse);
        } else {
            begin(new ControllerRequest.FromClient<>(api, origin, request), onResponse);
        }
    }

    private <Q extends Message, R extends Message> void begin(
            ControllerRequest<Q, R> request, Consumer<R> onResponse) {
        ChannelPurpose purpose = ChannelPurpose.of(request.api().key(), sessionTimeoutMs);
        if (purpose.isPooled() && !leader.isLocal()) {
            calls.submit(
                    call(
                            purpose,
                            request,
                            response -> {
                                calls.onCompleted();
                                onResponse.accept(response);
                            }));
        } else {
            call(purpose, request, onResponse).begin();
        }
    }

    private <Q extends Message, R extends Message> ControllerCall<Q, R> call(
            ChannelPurpose purpose, ControllerRequest<Q, R> request, Consumer<R> onResponse) {
        return new ControllerCall<>(
                leader, local, channels, queue, clock, purpose, request, onCommitted, onResponse);
    }
}
