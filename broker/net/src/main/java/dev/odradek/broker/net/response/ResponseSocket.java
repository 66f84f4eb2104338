package dev.odradek.broker.net.response;

import dev.odradek.broker.pipeline.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/// The [Transport] that a [ResponseStream] writes to. Called on the connection's event loop.
public interface ResponseSocket extends Transport {
    /// Queues bytes for the next flush, and releases them once they are sent.
    void write(ByteBuf bytes);

    /// Whether the operating system has accepted every byte that was written.
    boolean isDrained();

    /// Runs `task` once the operating system has accepted the bytes written so far. The task does
    /// not run if the socket closes first.
    void whenDrained(Runnable task);

    /// Returns how many bytes to copy from a file for the next write, at most. Positive while the
    /// socket is writable.
    int copyBytesMax();

    /// Returns the channel that takes regions of files, or null if records must be copied.
    @Nullable Channel zeroCopyChannel();
}
