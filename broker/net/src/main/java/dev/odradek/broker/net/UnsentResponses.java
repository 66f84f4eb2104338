package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.net.response.ResponseStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/// The requests of one connection whose responses have not been written to the socket yet, in
/// order. Usually the next flush writes all of these responses. If it does not, an empty write is
/// queued after them, and its completion signals that they have been sent.
@OwnedBy("the connection's event loop")
final class UnsentResponses {
    private final RequestRecorder recorder;
    private final ResponseStream responseStream;
    private @Nullable MeteredRequest first;
    private @Nullable MeteredRequest last;
    private boolean awaitsWrite;

    UnsentResponses(RequestRecorder recorder, ResponseStream responseStream) {
        this.recorder = recorder;
        this.responseStream = responseStream;
    }

    /// @param response the response that was most recently added to the stream
    void add(MeteredRequest request, OutgoingResponse response) {
        recorder.onResponse(request, response);
        request.responseEnd(responseStream.added());
        request.diskNanos(-responseStream.diskNanos());
        if (last == null) {
            first = request;
        } else {
            last.next(request);
        }
        last = request;
    }

    /// Called after the channel was flushed.
    void flushed(Channel channel) {
        if (first == null || awaitsWrite) {
            return;
        }
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long written = responseStream.written();
        if (buffer == null || buffer.isEmpty()) {
            completeUpTo(written);
        } else if (first.responseEnd() <= written) {
            awaitsWrite = true;
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> {
                        awaitsWrite = false;
                        completeUpTo(written);
                        flushed(channel);
                    });
        }
    }

    /// Completes all remaining requests, because the connection has closed.
    void close() {
        completeUpTo(Long.MAX_VALUE);
    }

    private void completeUpTo(long written) {
        if (first == null) {
            return;
        }
        long nowNanos = recorder.nanoTime();
        while (first != null && first.responseEnd() <= written) {
            MeteredRequest sent = first;
            first = sent.next();
            sent.diskNanos(sent.diskNanos() + responseStream.diskNanos());
            recorder.onCompleted(sent, nowNanos);
        }
        if (first == null) {
            last = null;
        }
    }
}
