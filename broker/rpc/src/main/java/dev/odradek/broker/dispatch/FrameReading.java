package dev.odradek.broker.dispatch;

/// What a handler that [RequestHandler#readsFrame()] reports before it replies. Called on the
/// connection's event loop.
///
/// The next request of the connection starts when the handler has finished with the frame, or has
/// replied. So appends keep their order, and later requests see them.
public interface FrameReading {
    /// For a reply without a connection.
    FrameReading NONE = new FrameReading() {};

    /// The request waits for a disk: reading from its connection would only take more memory.
    default void delayed() {}

    /// Work for the request took `nanos` after the handler had returned; counts towards quotas.
    default void worked(long nanos) {}

    /// The frame is no longer needed, and its memory is released. A reply implies this.
    default void finished() {}
}
