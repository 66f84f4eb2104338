package dev.odradek.broker.pipeline;

import dev.odradek.broker.dispatch.OutgoingResponse;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The encoded responses of a connection that have not been written to its [Transport] yet. Called
/// on the connection's event loop.
public interface ResponseQueue {
    /// Encodes a response, and appends it to the queue.
    void add(OutgoingResponse response);

    /// Releases the resources of a response that will not be sent.
    void discard(OutgoingResponse response);

    /// Writes as much as possible now, without flushing.
    ///
    /// @param onReady called after a wait for the disk, with the read failure or with null on
    ///   success
    /// @throws IOException if records cannot be read; part of the frame may have been written, so
    ///   the connection must be closed
    void pump(Consumer<@Nullable IOException> onReady) throws IOException;

    /// Called after the transport was flushed.
    ///
    /// @param onReady called when more can be written
    void flushed(Consumer<@Nullable IOException> onReady);

    /// Whether everything that was added has been written.
    boolean isEmpty();

    /// Runs `task` once everything that was added has been written. It may also run on [#close].
    void whenWritten(Runnable task);

    /// Releases everything, after the connection has closed.
    void close();
}
