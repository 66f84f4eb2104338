package dev.odradek.raft.simulation;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.QuorumPeers;
import dev.odradek.wire.Api;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends requests as frames, over one connection per peer.
final class FramedPeers implements QuorumPeers {
    private final Peers peers;
    private final TaskQueue loop;
    private final int timeoutMs;
    private final Map<String, FramedChannel> channels = new HashMap<>();
    private int correlationIds;

    /// @param timeoutMs the request timeout
    FramedPeers(Peers peers, int timeoutMs) {
        this.peers = peers;
        this.loop = peers.loops().getFirst();
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void send(
            int to, List<QuorumEndpoint> endpoints, Message request, Consumer<Outcome> onDone) {
        var address = new PeerAddress(endpoints.getFirst().host(), endpoints.getFirst().port());
        loop.execute(() -> {
            FramedChannel channel = channels.get(address.toString());
            if (channel == null || channel.closed) {
                channel = new FramedChannel();
                channels.put(address.toString(), channel);
                channel.connection = peers.connect(address, loop, channel);
            }
            channel.send(request, onDone);
        });
    }

    private record InFlightRequest(Api<?, ?> api, short version, Consumer<Outcome> onDone) {}

    private final class FramedChannel implements PeerEvents {
        private final TreeMap<Integer, InFlightRequest> inFlight = new TreeMap<>();
        private @Nullable PeerConnection connection;
        private boolean closed;

        void send(Message request, Consumer<Outcome> onDone) {
            Api<?, ?> api = QuorumApis.of(request);
            short version = api.highestVersion();
            int id = ++correlationIds;
            var header =
                    new RequestHeader()
                            .requestApiKey(api.key().id())
                            .requestApiVersion(version)
                            .correlationId(id)
                            .clientId("raft");
            inFlight.put(id, new InFlightRequest(api, version, onDone));
            connection()
                    .send(QuorumApis.join(RequestFrames.write(Unpooled.buffer(), header, request)));
            loop.schedule(
                    timeoutMs,
                    () -> {
                        if (inFlight.containsKey(id)) {
                            connection().close();
                            end(false);
                        }
                    });
        }

        private PeerConnection connection() {
            return java.util.Objects.requireNonNull(connection);
        }

        @Override
        public void onOpen() {}

        @Override
        public void onFrame(ByteBuf frame) {
            InFlightRequest pending = inFlight.remove(frame.getInt(frame.readerIndex()));
            if (pending != null) {
                var reader = new MessageReader(frame);
                ResponseFrames.readHeader(reader, pending.api, pending.version);
                pending.onDone.accept(
                        new Outcome.Responded(pending.api.readResponse(reader, pending.version)));
            }
        }

        @Override
        public void onClosed(DisconnectCause cause) {
            end(cause == DisconnectCause.REFUSED);
        }

        private void end(boolean refused) {
            closed = true;
            List<InFlightRequest> failed = List.copyOf(inFlight.values());
            inFlight.clear();
            failed.forEach(pending -> pending.onDone.accept(new Outcome.Failed(refused)));
        }
    }
}
