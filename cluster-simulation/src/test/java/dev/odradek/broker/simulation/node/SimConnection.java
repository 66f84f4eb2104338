package dev.odradek.broker.simulation.node;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.response.ResponseStream;
import dev.odradek.broker.net.response.SendWindow;
import dev.odradek.broker.pipeline.ReadGate;
import dev.odradek.broker.pipeline.RequestPipeline;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/// Passes the events of a simulated connection to the production [RequestPipeline].
final class SimConnection implements PeerEvents {
    private final ConnectionState state;
    private final Clock clock;
    private final FrameFilter filter;
    private final ReadGate gate;
    private final SimResponseSocket socket;
    private final PipelineChecks checks;
    private final RequestPipeline<?> pipeline;
    private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
    private boolean isServed;

    /// The parts of a node that its connections share.
    record Shared(
            RequestDispatcher dispatcher,
            ColdReads coldReads,
            RequestMemory frames,
            SimZeroCopy zeroCopy,
            Clock clock) {}

    SimConnection(
            PeerConnection connection, ConnectionState state, FrameFilter filter, Shared shared) {
        this.state = state;
        this.clock = shared.clock();
        this.filter = filter;
        this.gate = new Gate();
        this.socket =
                new SimResponseSocket(
                        connection,
                        state.loop(),
                        this::onSent,
                        this::onWritable,
                        this::onSocketClosed);
        var memory = new ConnectionMemory(state);
        var responses =
                new ResponseStream(
                        memory,
                        socket,
                        new SendWindow(memory.responseBudget(), state.heap()::forResponse),
                        shared.coldReads(),
                        state::onLoop,
                        clock::nanoTime);
        this.checks =
                new PipelineChecks(
                        state,
                        clock,
                        shared.frames(),
                        memory,
                        response ->
                                socket.buffer()
                                        .announce(
                                                response.sizeBytes(),
                                                role() == ListenerRole.BROKER,
                                                shared.zeroCopy().send(response)));
        this.pipeline =
                new RequestPipeline<>(
                        new RequestPipeline.Parts<>(
                                state,
                                shared.dispatcher(),
                                clock,
                                memory,
                                gate,
                                socket,
                                responses,
                                checks));
    }

    TaskQueue loop() {
        return state.loop();
    }

    ListenerRole role() {
        return state.role();
    }

    boolean isOpen() {
        return socket.isOpen();
    }

    /// Starts reading, once the listener is served.
    void serve() {
        isServed = true;
        read();
    }

    void shutDown() {
        pipeline.close(CloseReason.SHUTDOWN, "the node is shutting down");
    }

    @Override
    public void onOpen() {}

    @Override
    public void onFrame(ByteBuf frame) {
        filter.onRequest(frame);
        unread.add(frame);
        read();
    }

    @Override
    public void onClosed(DisconnectCause cause) {
        socket.close();
    }

    private void read() {
        pipeline.onReadStarted();
        while (isServed && gate.isOpen() && !unread.isEmpty()) {
            pipeline.onFrame(unread.remove(), clock.nanoTime());
        }
        pipeline.onReadComplete();
    }

    private ByteBuf onSent(ByteBuf frame) {
        checks.onSent(frame);
        return filter.onResponse(frame);
    }

    private void onWritable() {
        pipeline.onWritabilityChanged();
    }

    private void onSocketClosed() {
        if (!loop().tryExecute(this::finish)) {
            finish();
        }
    }

    private void finish() {
        pipeline.onClosed();
        read();
        boolean mustRead =
                isServed
                        && !gate.isHeld(ReadGate.Hold.UNSENT)
                        && !gate.isHeld(ReadGate.Hold.STOPPED);
        checks.onClosed(mustRead ? unread.size() : 0);
        unread.clear();
    }

    private final class Gate extends ReadGate {
        Gate() {
            super(clock, _ -> read());
        }

        @Override
        protected void setReading(boolean isReading) {
            // Frames always arrive, and wait in `unread`.
        }

        @Override
        protected void execute(Runnable task) {
            loop().tryExecute(task);
        }
    }
}
