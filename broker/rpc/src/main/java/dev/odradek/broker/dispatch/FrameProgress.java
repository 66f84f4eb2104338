package dev.odradek.broker.dispatch;

/// Progress callbacks from a handler that [RequestHandler#readsFrame()], invoked before it
/// responds. Called on the connection's event loop.
///
/// No other request of the connection starts until the handler has finished with the frame or has
/// responded. This keeps the appends of overlapping Produce requests in order.
public interface FrameProgress {
    /// For a request without a connection.
    FrameProgress NONE = new FrameProgress() {};

    /// Reports that the request is waiting for a disk, so reading more from its connection would
    /// only consume memory.
    default void delayed() {}

    /// Reports `nanos` of work done for the request after the handler returned. Counts toward
    /// quotas.
    default void recordWork(long nanos) {}

    /// Releases the frame, which is no longer needed. Sending the response implies this call.
    default void finished() {}

    /// Adds a conversion between message formats to the request's metrics. Called on any thread,
    /// before the request completes.
    default void recordConversion(long nanos, long temporaryBytes) {}
}
