package dev.odradek.broker.simulation;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.response.InMemoryResponse;
import dev.odradek.sim.SimHost;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.UnsupportedVersionException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One connection to a node. Requests start in order, and responses are sent in order.
final class SimRequestFlow implements PeerEvents {
    static final String NO_BUG = "NoRequestEndsInABug";

    private static final InetAddress CLIENT = InetAddress.ofLiteral("10.0.0.1");

    private final SimProcess process;
    private final RequestMemory memory;
    private final PeerConnection connection;
    private final FrameFilter filter;
    private final TaskQueue loop;
    private final RequestDispatcher dispatcher;
    private final Clock clock;
    private final ConnectionState state;
    // Frames that arrived before the listener was served. Null afterwards.
    private @Nullable List<ByteBuf> early = new ArrayList<>();
    private final ArrayDeque<Slot> slots = new ArrayDeque<>();
    private final ArrayDeque<ByteBuf> unstarted = new ArrayDeque<>();
    private @Nullable Slot holdingFrame;
    private boolean isStarting;

    SimRequestFlow(
            SimProcess process,
            RequestMemory memory,
            PeerConnection connection,
            FrameFilter filter,
            ListenerBinding listener,
            String id,
            TaskQueue loop,
            RequestDispatcher dispatcher,
            Clock clock) {
        this.process = process;
        this.memory = memory;
        this.connection = connection;
        this.filter = filter;
        this.loop = loop;
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.state = new ConnectionState(id, listener.name(), listener.role(), CLIENT, loop);
    }

    TaskQueue loop() {
        return loop;
    }

    ListenerRole role() {
        return state.role();
    }

    /// Starts processing requests once the listener is served.
    void begin() {
        List<ByteBuf> frames = early;
        early = null;
        if (frames != null) {
            frames.forEach(this::dispatch);
        }
    }

    /// Closes the connection.
    void end() {
        unstarted.clear();
        if (state.isOpen()) {
            connection.close();
            onClosed(DisconnectCause.RESET);
        }
    }

    @Override
    public void onOpen() {}

    @Override
    public void onFrame(ByteBuf frame) {
        filter.onRequest(frame);
        if (early != null) {
            early.add(frame);
        } else {
            dispatch(frame);
        }
    }

    private void dispatch(ByteBuf frame) {
        if (state.isOpen()) {
            unstarted.add(frame);
            startNext();
        }
    }

    /// Starts a request once the previous one has released its frame, even if the client has
    /// disconnected.
    private void startNext() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        while (holdingFrame == null && !unstarted.isEmpty()) {
            ByteBuf frame = unstarted.remove();
            var slot = new Slot(memory.hold(frame));
            if (state.isOpen()) {
                slots.add(slot);
            } else {
                slot.drop();
            }
            holdingFrame = slot;
            dispatcher.dispatch(state, frame, clock.nanoTime(), slot);
        }
        isStarting = false;
    }

    @Override
    public void onClosed(DisconnectCause ending) {
        state.closed();
        for (Slot slot : slots) {
            slot.drop();
        }
        slots.clear();
    }

    private void sendReady() {
        while (!slots.isEmpty() && slots.element().ended && !awaitsReader()) {
            Slot slot = slots.remove();
            if (slot.closes) {
                end();
                return;
            }
            OutgoingResponse response = slot.response;
            if (response != null) {
                // In production, worker threads perform the cold reads of a response.
                process.withoutBlocking(() -> send(response));
            }
        }
    }

    /// Whether the next response must wait for a slow client or follower. Meanwhile it holds its
    /// files and buffers, as it does when a socket buffer is full.
    private boolean awaitsReader() {
        Slot next = slots.element();
        long delayMs = role() == ListenerRole.BROKER ? SimHost.peerReadDelayMs(connection) : 0;
        if (delayMs == 0 || next.isRead) {
            return false;
        }
        if (!next.isBeingRead) {
            next.isBeingRead = true;
            loop.schedule(
                    delayMs,
                    () -> {
                        next.isRead = true;
                        sendReady();
                    });
        }
        return true;
    }

    /// Closes the connection if the records of the response cannot be read, because part of the
    /// response may already have been sent.
    private void send(OutgoingResponse response) {
        try {
            connection.send(filter.onResponse(InMemoryResponse.read(response)));
        } catch (UnsupportedVersionException e) {
            throw ViolationException.causedBy(ReleaseChecks.NOTHING_UNENCODABLE, e);
        } catch (IOException _) {
            end();
        }
    }

    private final class Slot implements ResponseSlot {
        private final RequestMemory.Frame frame;
        private boolean ended;
        private boolean closes;
        private @Nullable OutgoingResponse response;
        private boolean dropped;
        private boolean isBeingRead;
        private boolean isRead;

        Slot(RequestMemory.Frame frame) {
            this.frame = frame;
        }

        @Override
        public void onRequestStart(RequestContext context, Message request) {
            frame.parsed(request);
        }

        @Override
        public void releaseFrame() {
            frame.release();
            if (equals(holdingFrame)) {
                holdingFrame = null;
                startNext();
            }
        }

        @Override
        public void respond(OutgoingResponse response) {
            end(response, false);
        }

        @Override
        public void completeWithoutResponse() {
            end(null, false);
        }

        @Override
        public void close(CloseReason reason, String detail) {
            ViolationException.check(reason != CloseReason.BUG, NO_BUG, "%s: %s", state, detail);
            end(null, true);
        }

        private void end(@Nullable OutgoingResponse result, boolean close) {
            boolean taken =
                    loop.offer(() -> {
                        ended = true;
                        closes = close;
                        response = result;
                        if (dropped) {
                            drop();
                        } else {
                            sendReady();
                        }
                        releaseFrame();
                    });
            if (!taken && result != null) {
                // The node has stopped, which closed its connections.
                result.discard(UnpooledByteBufAllocator.DEFAULT);
            }
        }

        void drop() {
            dropped = true;
            if (response != null) {
                response.discard(UnpooledByteBufAllocator.DEFAULT);
                response = null;
            }
        }
    }
}
