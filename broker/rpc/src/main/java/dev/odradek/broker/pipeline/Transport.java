package dev.odradek.broker.pipeline;

/// The socket of a [RequestPipeline]. Called on the connection's event loop.
public interface Transport {
    boolean isOpen();

    /// Whether the socket takes more bytes. The adapter reports changes to
    /// [RequestPipeline#onWritabilityChanged].
    boolean isWritable();

    /// Starts sending the bytes that have been written.
    void flush();

    /// Closes the socket once the bytes that have been written are sent.
    void closeWhenSent();

    /// Closes the socket now. The adapter calls [RequestPipeline#onClosed] in a later task.
    void close();
}
