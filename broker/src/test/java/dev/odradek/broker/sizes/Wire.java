package dev.odradek.broker.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.RunningCluster;
import dev.odradek.wire.Api;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/// A blocking connection that is patient enough for a node under load.
final class Wire implements AutoCloseable {
    private static final int TIMEOUT_MS = 300_000;
    private static final int IN_FLIGHT = 20;

    private final Socket socket;
    private final DataInputStream in;

    record Call<R extends Message>(Api<?, R> api, int version, Message request, String clientId) {
        Call(Api<?, R> api, int version, Message request) {
            this(api, version, request, "sizes");
        }
    }

    Wire(int port) throws IOException {
        this(new Socket(), port);
    }

    /// Returns a connection whose socket takes few of the bytes that it does not read.
    static Wire withoutReading(int port) throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(4096);
        return new Wire(socket, port);
    }

    private Wire(Socket socket, int port) throws IOException {
        this.socket = socket;
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /// Returns the response, which must not have any error code.
    <R extends Message> R call(Call<R> call) throws IOException {
        send(call);
        return checked(call, receive(call));
    }

    /// Makes the calls for a range of numbers, with several in flight.
    void callAll(int from, int until, IntFunction<Call<?>> calls) throws IOException {
        callAll(from, until, calls, Wire::checked);
    }

    /// Like [#callAll], but tolerates error codes.
    ///
    /// @return the number of responses without any
    int tryAll(int from, int until, IntFunction<Call<?>> calls) throws IOException {
        var successes = new AtomicInteger();
        callAll(
                from,
                until,
                calls,
                (call, response) ->
                        successes.addAndGet(failures(call, response).length == 0 ? 1 : 0));
        return successes.get();
    }

    private void callAll(
            int from,
            int until,
            IntFunction<Call<?>> calls,
            BiConsumer<Call<?>, Message> onResponse)
            throws IOException {
        var sent = new ArrayDeque<Call<?>>();
        for (int number = from; number < until; number++) {
            sent.add(calls.apply(number));
            send(sent.getLast());
            while (sent.size() >= (number + 1 < until ? IN_FLIGHT : 1)) {
                Call<?> first = sent.remove();
                onResponse.accept(first, receive(first));
            }
        }
    }

    /// Returns whether the response has no error code.
    boolean succeeds(Call<?> call) throws IOException {
        send(call);
        return failures(call, receive(call)).length == 0;
    }

    /// Repeats a call until it succeeds, for example because its coordinator has loaded.
    void await(Call<?> call) throws Exception {
        RunningCluster.await(call.api() + " succeeds", () -> succeeds(call));
    }

    /// Sends requests in one write, and does not wait for their responses.
    void sendAll(List<Call<?>> calls) throws IOException {
        ByteBuf frames = Unpooled.buffer();
        calls.forEach(call -> encode(call, frames));
        frames.readBytes(socket.getOutputStream(), frames.readableBytes());
    }

    /// Waits for the first byte of a response, after which no response can be read anymore.
    ///
    /// @return false if the node has closed the connection instead
    boolean getsResponse() throws IOException {
        try {
            return in.read() >= 0;
        } catch (SocketException _) {
            return false;
        }
    }

    private void send(Call<?> call) throws IOException {
        sendAll(List.of(call));
    }

    private static void encode(Call<?> call, ByteBuf frame) {
        var header =
                new RequestHeader()
                        .requestApiKey(call.api().key().id())
                        .requestApiVersion((short) call.version())
                        .clientId(call.clientId());
        for (FramePart part : RequestFrames.write(Unpooled.buffer(), header, call.request())) {
            if (part instanceof FramePart.Bytes(ByteBuf bytes)) {
                frame.writeBytes(bytes);
            }
        }
    }

    private <R extends Message> R receive(Call<R> call) throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        var reader = new MessageReader(Unpooled.wrappedBuffer(frame));
        var _ = ResponseFrames.readHeader(reader, call.api(), (short) call.version());
        return call.api().readResponse(reader, (short) call.version());
    }

    private static <R extends Message> R checked(Call<?> call, R response) {
        int[] failures = failures(call, response);
        assertThat(failures).as(() -> "error codes in %.600s".formatted(response)).isEmpty();
        return response;
    }

    private static int[] failures(Call<?> call, Message response) {
        var writer = new MessageWriter(Unpooled.buffer());
        response.write(writer, (short) call.version());
        return writer.failures();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
