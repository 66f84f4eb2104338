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
    private final Map<String, Line> lines = new HashMap<>();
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
            Line line = lines.get(address.toString());
            if (line == null || line.over) {
                line = new Line();
                lines.put(address.toString(), line);
                line.connection = peers.connect(address, loop, line);
            }
            line.send(request, onDone);
        });
    }

    private record Waiting(Api<?, ?> api, short version, Consumer<Outcome> onDone) {}

    private final class Line implements PeerEvents {
        private final TreeMap<Integer, Waiting> waiting = new TreeMap<>();
        private @Nullable PeerConnection connection;
        private boolean over;

        void send(Message request, Consumer<Outcome> onDone) {
            Api<?, ?> api = QuorumApis.of(request);
            short version = api.highestStableVersion();
            int id = ++correlationIds;
            var header =
                    new RequestHeader()
                            .requestApiKey(api.key().id())
                            .requestApiVersion(version)
                            .correlationId(id)
                            .clientId("raft");
            waiting.put(id, new Waiting(api, version, onDone));
            connection()
                    .send(QuorumApis.join(RequestFrames.write(Unpooled.buffer(), header, request)));
            loop.schedule(
                    timeoutMs,
                    () -> {
                        if (waiting.containsKey(id)) {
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
            Waiting asked = waiting.remove(frame.getInt(frame.readerIndex()));
            if (asked != null) {
                var reader = new MessageReader(frame);
                ResponseFrames.readHeader(reader, asked.api, asked.version);
                asked.onDone.accept(
                        new Outcome.Responded(asked.api.readResponse(reader, asked.version)));
            }
        }

        @Override
        public void onClosed(DisconnectCause ending) {
            end(ending == DisconnectCause.REFUSED);
        }

        private void end(boolean refused) {
            over = true;
            List<Waiting> unanswered = List.copyOf(waiting.values());
            waiting.clear();
            unanswered.forEach(asked -> asked.onDone.accept(new Outcome.Failed(refused)));
        }
    }
}
