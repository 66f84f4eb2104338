package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Consumer;

/// Completes one request. Exactly one of the completing methods is called, once, from any thread,
/// whether or not the connection is still open.
///
/// @param <R> the response
public interface Responder<R extends Message> {

    /// Sends the response, which must not be modified afterward because it is encoded later on the
    /// connection's event loop. Its [dev.odradek.log.ReleasableRecords] and
    /// [dev.odradek.log.LogSlice]s are released once they have been sent or can no longer be sent.
    ///
    /// @throws dev.odradek.base.check.BrokenInvariantException if the request was already completed
    void send(R response);

    /// Completes the request without a response, as a producer with acks=0 expects.
    ///
    /// @throws dev.odradek.base.check.BrokenInvariantException if the request was already completed
    void sendNothing();

    /// Closes the connection instead of responding. Responses to earlier requests are sent first.
    ///
    /// @param reason a short description of what is wrong with the request, for the log
    /// @throws dev.odradek.base.check.BrokenInvariantException if the request was already completed
    void closeConnection(String reason);

    /// Neither reads nor starts further requests of the connection for the given time.
    default void throttle(int timeMs) {}

    /// Returns the progress callbacks for a handler that [RequestHandler#readsFrame()].
    default FrameProgress frameProgress() {
        return FrameProgress.NONE;
    }

    /// Reports that this request is an envelope, so that the inner request is counted and logged
    /// instead.
    default void reportInnerRequest(RequestContext inner, Message request) {}

    /// Like [#send], for an envelope response that wraps the response to the inner request.
    default void sendEnvelope(R response, OutgoingResponse inner) {
        send(response);
    }

    /// Runs `work`, which builds a response without records and passes it to [#send]. A small
    /// response is built at once. A large response is built and encoded by [LargeResponses], and is
    /// not built at all if the client has disconnected.
    ///
    /// @param entries an estimate of the number of partitions, topics, settings or the like in the
    ///   response
    /// @param work must not block
    default void build(long entries, Runnable work) {
        work.run();
    }

    /// Like [#build], for a response whose parts come from other threads, so that its size is not
    /// known in advance. The node collects only one response with many keys at a time for each API.
    /// Duplicate keys are dropped from such a request, because each would repeat a part.
    ///
    /// @param keys the groups, partitions or the like that the request names
    /// @param work starts collecting for the given keys, and must not block
    default <K> void collect(List<K> keys, Consumer<List<K>> work) {
        work.accept(keys);
    }
}
