package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;

/// A request's place in the order of its connection's answers; implemented by the network side. The
/// slot owns the request's frame. Any thread; one of the three endings is called, once.
public interface ResponseSlot {
    /// The request has been read, and its handler is about to begin: what is counted and logged of
    /// it. Once more, where it carries another that counts in its place. On the event loop.
    ///
    /// @param request not to be kept: it belongs to the handler
    default void begins(RequestContext context, Message request) {}

    /// The frame is not looked at any more, though the answer is not known yet; the next request of
    /// the connection may start. On the event loop.
    void releaseFrame();

    /// Reads nothing from the connection until the frame is released. On the event loop.
    default void pauseReading() {}

    /// Has the client wait: nothing more is read from its connection for `timeMs`, while answers go
    /// on leaving. Does nothing where the connection is not the client's own. Source: KIP-219.
    default void throttle(int timeMs) {}

    /// Runs `task` when the earlier responses of the connection have been written, or the
    /// connection is closed. Called at most once.
    ///
    /// @param task is short, and does not end the slot on the thread that runs it
    default void whenNext(Runnable task) {
        task.run();
    }

    /// Ends the slot with an answer, which the slot owns from now on.
    void answer(Answer answer);

    /// Ends the slot without an answer.
    void nothing();

    /// Ends the slot and the connection with it, once earlier answers have left.
    void close(CloseReason reason, String detail);
}
