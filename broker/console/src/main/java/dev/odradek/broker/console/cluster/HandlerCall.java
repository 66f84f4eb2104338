package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.Refusal;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.net.response.WholeAnswer;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// A request of a visitor that a handler of this node answers, as if it had come through a socket.
///
/// @param <R> the response
final class HandlerCall<R extends Message> implements ResponseSlot {
    private final Visitor visitor;
    private final Api<?, R> api;
    private final short version;
    private final CompletableFuture<Pending<R>> pending;

    /// A response that may still have to be read: not on an event loop, as that may wait for a
    /// disk.
    interface Pending<R> {
        R read();
    }

    /// @param pending completed with the response, or with a [Refusal]; whoever does not want to
    ///   wait any longer may do so before
    HandlerCall(
            Visitor visitor, Api<?, R> api, short version, CompletableFuture<Pending<R>> pending) {
        this.visitor = visitor;
        this.api = api;
        this.version = version;
        this.pending = pending;
    }

    /// The frame lies in the heap.
    @Override
    public void releaseFrame() {}

    @Override
    public void throttle(int timeMs) {
        visitor.throttle(timeMs);
    }

    @Override
    public void answer(Answer answer) {
        if (!pending.complete(() -> read(answer))) {
            answer.discard(UnpooledByteBufAllocator.DEFAULT);
        }
    }

    @Override
    public void nothing() {
        fail(ErrorCode.UNKNOWN_SERVER_ERROR, "There is no answer to this");
    }

    @Override
    public void close(CloseReason reason, String detail) {
        if (reason == CloseReason.MALFORMED || reason == CloseReason.UNSUPPORTED_API) {
            fail(ErrorCode.INVALID_REQUEST, detail);
        } else {
            fail(ErrorCode.UNKNOWN_SERVER_ERROR, "The request failed; the node's log says why");
        }
    }

    private void fail(ErrorCode error, String message) {
        pending.completeExceptionally(Refusal.of(error, message));
    }

    private R read(Answer answer) {
        ByteBuf frame;
        try {
            frame = WholeAnswer.read(answer);
        } catch (IOException e) {
            throw Refusal.of(
                    ErrorCode.KAFKA_STORAGE_ERROR, "Records could not be read: " + e.getMessage());
        }
        var reader = new MessageReader(frame);
        var _ = ResponseFrames.readHeader(reader, api, version);
        return api.readResponse(reader, version);
    }
}
