package dev.odradek.broker.net.response;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/// The [ResponseSocket] of a Netty channel.
public final class ChannelSocket implements ResponseSocket {
    private final Channel channel;
    private final boolean supportsZeroCopy;

    /// @param supportsZeroCopy whether the channel supports zero-copy transfer from files, which
    ///   TLS does not
    public ChannelSocket(Channel channel, boolean supportsZeroCopy) {
        this.channel = channel;
        this.supportsZeroCopy = supportsZeroCopy;
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void write(ByteBuf bytes) {
        var _ = channel.write(bytes, channel.voidPromise());
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public boolean isDrained() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null || buffer.totalPendingWriteBytes() == 0;
    }

    @Override
    public void whenDrained(Runnable task) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(write -> {
                    if (write.isSuccess()) {
                        task.run();
                    }
                });
    }

    @Override
    public int copyBytesMax() {
        return FileRangeSender.CHUNK_BYTES;
    }

    @Override
    public @Nullable Channel zeroCopyChannel() {
        return supportsZeroCopy ? channel : null;
    }

    @Override
    public void closeWhenSent() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void close() {
        var _ = channel.close();
    }
}
