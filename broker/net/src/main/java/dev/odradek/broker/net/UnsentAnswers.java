package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.net.response.AnswerStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/// The requests of one connection whose responses have not been written to the socket yet, in
/// order. Usually the next flush writes all of them. Otherwise, an empty write queued after them
/// signals completion.
@OwnedBy("the connection's event loop")
final class UnsentAnswers {
    private final RequestWatch watch;
    private final AnswerStream answers;
    private @Nullable PendingReply first;
    private @Nullable PendingReply last;
    private boolean awaitsWrite;

    UnsentAnswers(RequestWatch watch, AnswerStream answers) {
        this.watch = watch;
        this.answers = answers;
    }

    /// @param answer the response that was most recently added to the stream
    void add(PendingReply request, Answer answer) {
        watch.answered(request, answer);
        request.written(request.writtenNanos(), answers.added());
        request.diskNanos(-answers.diskNanos());
        if (last == null) {
            first = request;
        } else {
            last.next(request);
        }
        last = request;
    }

    /// Called after the channel was flushed.
    void flushed(ChannelHandlerContext context) {
        if (first == null || awaitsWrite) {
            return;
        }
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        long written = answers.written();
        if (buffer == null || buffer.isEmpty()) {
            end(written);
        } else if (first.answerEnd() <= written) {
            awaitsWrite = true;
            context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> {
                        awaitsWrite = false;
                        end(written);
                        flushed(context);
                    });
        }
    }

    /// Completes all remaining requests, because the connection has closed.
    void close() {
        end(Long.MAX_VALUE);
    }

    private void end(long written) {
        if (first == null) {
            return;
        }
        long nowNanos = watch.nanoTime();
        while (first != null && first.answerEnd() <= written) {
            PendingReply sent = first;
            first = sent.next();
            sent.diskNanos(sent.diskNanos() + answers.diskNanos());
            watch.ended(sent, nowNanos);
        }
        if (first == null) {
            last = null;
        }
    }
}
