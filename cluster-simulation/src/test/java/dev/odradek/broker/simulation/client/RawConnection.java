package dev.odradek.broker.simulation.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.sim.SimMachine;
import dev.odradek.wire.Api;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/// A client connection without the manners of a stock client: it sends any number of requests at
/// once, and ignores throttle times.
public final class RawConnection implements PeerEvents {
    private final String clientId;
    private final PeerConnection connection;
    private final ArrayDeque<Consumer<MessageReader>> expected = new ArrayDeque<>();
    private final Consumer<RawConnection> onOpen;
    private int correlationId;
    private long sentBytes;
    private boolean isLost;

    public RawConnection(
            ClusterClient client,
            PeerAddress broker,
            String clientId,
            Consumer<RawConnection> onOpen) {
        this.clientId = clientId;
        this.onOpen = onOpen;
        SimMachine machine = client.machine();
        this.connection =
                machine.host()
                        .peers(machine.process(), List.of(client.loop()))
                        .connect(broker, client.loop(), this);
    }

    /// @param onResponse not called if the request has no response, or the connection closes first
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, short version, Q request, Consumer<? super R> onResponse) {
        var writer = new MessageWriter(Unpooled.buffer());
        new RequestHeader()
                .requestApiKey(api.key().id())
                .requestApiVersion(version)
                .correlationId(correlationId++)
                .clientId(clientId)
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, version);
        sentBytes += writer.sizeBytes();
        connection.send(writer.buffer());
        if (!(request instanceof ProduceRequest produce && produce.acks() == 0)) {
            expected.add(reader -> {
                ResponseFrames.readHeader(reader, api, version);
                onResponse.accept(api.readResponse(reader, version));
            });
        }
    }

    /// Returns the size of all requests so far, as quotas count it.
    public long sentBytes() {
        return sentBytes;
    }

    public boolean awaitsResponse() {
        return !expected.isEmpty();
    }

    /// Whether the broker or the network has closed the connection.
    public boolean isLost() {
        return isLost;
    }

    public void close() {
        connection.close();
    }

    @Override
    public void onOpen() {
        onOpen.accept(this);
    }

    @Override
    public void onFrame(ByteBuf frame) {
        expected.remove().accept(new MessageReader(frame));
    }

    @Override
    public void onClosed(DisconnectCause cause) {
        isLost = true;
    }
}
