package dev.odradek.broker.peer;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.RequestHeader;
import dev.odradek.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// A fake network whose events are all triggered by the test.
public final class FakePeers implements Peers {
    private final TaskQueue loop;
    private final List<Link> links = new ArrayList<>();

    public FakePeers(TaskQueue loop) {
        this.loop = loop;
    }

    @Override
    public List<TaskQueue> loops() {
        return List.of(loop);
    }

    @Override
    public PeerConnection connect(PeerAddress address, TaskQueue owner, PeerEvents events) {
        var link = new Link(address, events);
        links.add(link);
        return link;
    }

    /// Returns the number of connection attempts.
    public int connectAttempts() {
        return links.size();
    }

    /// Returns the most recent connection attempt.
    public Link last() {
        return links.getLast();
    }

    /// Returns the connection attempt with the given zero-based index.
    public Link get(int index) {
        return links.get(index);
    }

    /// The remote end of a connection.
    public final class Link implements PeerConnection {
        private final PeerAddress address;
        private final PeerEvents events;
        private final ArrayDeque<ByteBuf> requests = new ArrayDeque<>();
        private boolean closed;

        private Link(PeerAddress address, PeerEvents events) {
            this.address = address;
            this.events = events;
        }

        @Override
        public void send(ByteBuf frame) {
            requests.add(frame);
        }

        @Override
        public void close() {
            closed = true;
        }

        public PeerAddress address() {
            return address;
        }

        public boolean isClosed() {
            return closed;
        }

        /// Returns the number of received requests that the test has not consumed yet.
        public int pendingRequests() {
            return requests.size();
        }

        /// Removes and returns the next request.
        public Received next() {
            ByteBuf frame = requests.remove();
            var reader = new MessageReader(frame);
            return new Received(RequestFrames.readHeader(frame, reader), reader);
        }

        /// Responds to the ApiVersions request, advertising versions up to `highest` for each of
        /// `apis`.
        public void negotiateVersions(int highest, Api<?, ?>... apis) {
            Received request = next();
            events.onOpen();
            respond(request, versions(highest, apis));
        }

        /// Responds to a request.
        public void respond(Received request, Message response) {
            respond(request.header().correlationId(), request, response);
        }

        /// Responds to a request with the given correlation ID instead of its own.
        public void respond(int correlationId, Received request, Message response) {
            respond(correlationId, request, response, Unpooled.buffer());
        }

        /// Responds to a request, using a frame buffer that the test can inspect afterward.
        public void respond(Received request, Message response, ByteBuf frame) {
            respond(request.header().correlationId(), request, response, frame);
        }

        private void respond(int correlationId, Received request, Message response, ByteBuf frame) {
            short version = request.header().requestApiVersion();
            var header = new ResponseHeader().correlationId(correlationId);
            for (FramePart part :
                    ResponseFrames.write(
                            Unpooled.buffer(), request.api(), version, header, response)) {
                frame.writeBytes(((FramePart.Bytes) part).buffer());
            }
            receive(frame.skipBytes(Integer.BYTES));
        }

        public void receive(ByteBuf frame) {
            loop.execute(() -> events.onFrame(frame));
        }

        public void open() {
            loop.execute(events::onOpen);
        }

        public void disconnect(PeerEvents.DisconnectCause cause) {
            loop.execute(() -> events.onClosed(cause));
        }
    }

    /// A received request.
    ///
    /// @param body a reader positioned after the header
    public record Received(RequestHeader header, MessageReader body) {
        public Api<?, ?> api() {
            return Apis.of(java.util.Objects.requireNonNull(ApiKey.of(header.requestApiKey())));
        }

        public <Q extends Message> Q read(Api<Q, ?> api) {
            return api.readRequest(body, header.requestApiVersion());
        }
    }

    static ApiVersionsResponse versions(int highest, Api<?, ?>... apis) {
        var response = new ApiVersionsResponse();
        for (Api<?, ?> api : apis) {
            response.apiKeys()
                    .add(
                            new ApiVersionsResponse.ApiVersion()
                                    .apiKey(api.key().id())
                                    .minVersion((short) 0)
                                    .maxVersion((short) highest));
        }
        return response;
    }
}
