package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.releases.MessageCodec;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/// One connection that sends only the given requests, and need not wait for their responses.
final class RawClient implements AutoCloseable {
    /// A slow machine can hide an early response, but cannot fail the test.
    private static final Duration SILENCE = Duration.ofMillis(500);

    private final Wire wire;
    private final String clientId;

    RawClient(Node node) throws IOException {
        this(node.port(), "raw");
    }

    RawClient(int port, String clientId) throws IOException {
        this(new Wire(port), clientId);
    }

    RawClient(Wire wire, String clientId) {
        this.wire = wire;
        this.clientId = clientId;
    }

    JsonNode call(Request request) throws IOException {
        send(request);
        return receive(request);
    }

    /// Repeats a request until its response has no error.
    JsonNode awaitSuccess(Request request) {
        return Await.within(Side.TIMEOUT)
                .until(request.toString(), () -> call(request), Side::succeeded);
    }

    void send(Request request) throws IOException {
        wire.send(
                MessageCodec.REFERENCE.frame(
                        request.api(), request.version(), request.fields(), clientId));
    }

    void send(List<Request> requests) throws IOException {
        for (Request request : requests) {
            send(request);
        }
    }

    JsonNode receive(Request request) throws IOException {
        return switch (wire.receive(Side.TIMEOUT)) {
            case Wire.Result.Response(ByteBuffer bytes) ->
                    MessageCodec.REFERENCE.response(request.api(), request.version(), bytes);
            case Wire.Result.Closed _ ->
                    throw new EOFException("The connection closed during " + request);
            case Wire.Result.Silence _ -> throw new AssertionError("No response to " + request);
        };
    }

    void assertNoResponse() throws IOException {
        assertThat(wire.receive(SILENCE)).isEqualTo(new Wire.Result.Silence());
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
