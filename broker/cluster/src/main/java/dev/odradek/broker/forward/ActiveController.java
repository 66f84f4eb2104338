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

/// The controller that is active now: this process's own, or another node's. A request follows the
/// leadership until it is answered or its time is up, so that whoever asks hears of a change of
/// controllers as a delay.
///
/// What this broker asks goes as it is; what its clients ask goes in an envelope. What came in
/// through a controller's listener is never passed on: whoever asked there looks for the active
/// controller itself.
///
/// Errors: REQUEST_TIMED_OUT when no controller answered in time, and the request may have been
/// carried out; UNSUPPORTED_VERSION when the controller does not know it; UNKNOWN_SERVER_ERROR when
/// it refuses to be asked by this broker.
///
/// Source: Kafka 4.3.1 NodeToControllerChannelManagerImpl, ForwardingManager.
public final class ActiveController implements ControllerChannel {
    private final LeaderView leader;
    private final ControllerChannel local;
    private final PeerChannels channels;
    private final TaskQueue queue;
    private final Clock clock;
    private final int sessionTimeoutMs;

    /// @param local the controller within this process; on a node without one it is never asked
    /// @param queue owns the requests in flight: the control loop
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    public ActiveController(
            LeaderView leader,
            ControllerChannel local,
            PeerChannels channels,
            TaskQueue queue,
            Clock clock,
            int sessionTimeoutMs) {
        this.leader = leader;
        this.local = local;
        this.channels = channels;
        this.queue = queue;
        this.clock = clock;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
        begin(new ControllerRequest.OfBroker<>(api, context, request), reply);
    }

    @Override
    public <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        if (origin.role() == ListenerRole.CONTROLLER) {
            local.forward(api, origin, request, reply);
        } else {
            begin(new ControllerRequest.OfClient<>(api, origin, request), reply);
        }
    }

    private <Q extends Message, R extends Message> void begin(
            ControllerRequest<Q, R> request, Consumer<R> reply) {
        ChannelPurpose purpose = ChannelPurpose.of(request.api().key(), sessionTimeoutMs);
        new ControllerCall<>(leader, local, channels, queue, clock, purpose, request, reply)
                .begin();
    }
}
