package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;

/// Where the answer to one request goes. Exactly one of the methods is called, once, from any
/// thread; whether the connection still exists does not matter.
///
/// @param <R> the response
public interface Reply<R extends Message> {

    /// Answers. The response must not be changed any more; it is encoded later on the connection's
    /// event loop. Its [dev.odradek.log.ReleasableRecords] and [dev.odradek.log.LogSlice]s are
    /// released after they are sent, or when they cannot be.
    ///
    /// @throws dev.odradek.base.check.BrokenInvariantException when the request was answered before
    void send(R response);

    /// Answers nothing, as a producer with acks=0 expects.
    ///
    /// @throws dev.odradek.base.check.BrokenInvariantException when the request was answered before
    void none();

    /// Closes the connection instead of answering; answers to earlier requests still leave first.
    ///
    /// @param reason what is wrong with the request, in a few words; for the log
    /// @throws dev.odradek.base.check.BrokenInvariantException when the request was answered before
    void closeConnection(String reason);

    /// For a handler that [RequestHandler#readsFrame()].
    default FrameReading frameReading() {
        return FrameReading.NONE;
    }

    /// The request carries another, which is the one to be counted and logged.
    default void carries(RequestContext inner, Message request) {}

    /// As [#send], for a response that carries the answer to the request within.
    default void sendAround(R response, Answer within) {
        send(response);
    }

    /// Runs `work`, which builds a response without records and passes it to [#send]. A small
    /// response is built at once. A large one is built and encoded by [LargeResponses], after the
    /// client has read the responses before it, and not at all if the client has disconnected.
    ///
    /// @param entries an estimate of the partitions, topics, settings or the like in the response
    /// @param work does not block
    default void build(long entries, Runnable work) {
        work.run();
    }
}
