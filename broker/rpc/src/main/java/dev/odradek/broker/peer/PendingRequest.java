package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/// A request together with the callback for its outcome.
final class PendingRequest<Q extends Message, R extends Message> {
    private final Api<Q, R> api;
    private final PeerChannel.RequestBuilder<Q> request;
    private final int timeoutMs;
    private final long deadlineNanos;
    private final Consumer<PeerOutcome<R>> onDone;
    private int correlationId;
    private short version;

    /// @param deadlineNanos as [dev.odradek.base.time.Clock#nanoTime]
    PendingRequest(
            Api<Q, R> api,
            PeerChannel.RequestBuilder<Q> request,
            int timeoutMs,
            long deadlineNanos,
            Consumer<PeerOutcome<R>> onDone) {
        this.api = api;
        this.request = request;
        this.timeoutMs = timeoutMs;
        this.deadlineNanos = deadlineNanos;
        this.onDone = onDone;
    }

    Api<Q, R> api() {
        return api;
    }

    boolean isOptional() {
        return request.isOptional();
    }

    int timeoutMs() {
        return timeoutMs;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /// Encodes the frame to send.
    ///
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the request cannot be
    ///   represented in the version
    ByteBuf write(RequestWriter requests, short negotiated, NodeApiVersions peer) {
        version = negotiated;
        correlationId = requests.nextCorrelationId();
        Message message = request.build(negotiated, peer);
        if (negotiated < api.highestVersion()) {
            message = RequestDowngrade.to(negotiated, message);
        }
        return requests.write(api, negotiated, correlationId, message);
    }

    /// Parses the response.
    ///
    /// @return a task that delivers the response; must be run before the frame is released
    /// @throws MalformedMessageException if the frame is not a valid response to this request
    Runnable read(ByteBuf frame) {
        var reader = new MessageReader(frame);
        int receivedId = ResponseFrames.readHeader(reader, api, version).correlationId();
        if (receivedId != correlationId) {
            throw new MalformedMessageException(
                    0,
                    "response has correlation ID " + receivedId + " instead of " + correlationId);
        }
        var outcome = new PeerOutcome.Responded<>(api.readResponse(reader, version), version);
        return () -> onDone.accept(outcome);
    }

    void fail(boolean refused, String reason) {
        onDone.accept(new PeerOutcome.Failed<>(refused, reason));
    }

    boolean retriesAuthentication() {
        return request.retriesAuthentication();
    }

    void failUnauthenticated(String reason) {
        onDone.accept(new PeerOutcome.Failed<>(false, true, reason));
    }

    void unsupported() {
        onDone.accept(new PeerOutcome.Unsupported<>());
    }
}
