package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.FrameSink;
import dev.odradek.broker.pipeline.RequestPipeline;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;

/// Passes the events of a Netty channel to its [RequestPipeline].
@OwnedBy("the connection's event loop")
final class PipelineAdapter extends ChannelInboundHandlerAdapter implements FrameSink {
    private final RequestPipeline<?> pipeline;
    private final ConnectionRecorder recorder;

    PipelineAdapter(RequestPipeline<?> pipeline, ConnectionRecorder recorder) {
        this.pipeline = pipeline;
        this.recorder = recorder;
    }

    @Override
    public boolean admits(int frameBytes) {
        return pipeline.admits(frameBytes);
    }

    @Override
    public void onFrame(ByteBuf frame, long receivedNanos) {
        pipeline.onFrame(frame, receivedNanos);
    }

    @Override
    public void onFatalError(CloseReason reason, String detail) {
        pipeline.closeAfterResponses(reason, detail);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        pipeline.onReadStarted();
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        recorder.onReadComplete();
        pipeline.onReadComplete();
        context.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pipeline.onWritabilityChanged();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        recorder.onClosed();
        pipeline.onClosed();
        context.fireChannelInactive();
    }

    /// Closes the connection after an exception in an inbound handler or a failed write.
    void failed(Throwable cause) {
        if (cause instanceof IOException lost) {
            recorder.onLost(lost);
            pipeline.close(CloseReason.LOST, cause.toString());
        } else if (cause instanceof OutOfMemoryError) {
            pipeline.close(
                    CloseReason.MEMORY,
                    "out of memory while receiving a request: " + cause.getMessage());
        } else {
            recorder.onChannelBug(cause);
            pipeline.close(CloseReason.BUG, cause.toString());
        }
    }
}
