package dev.odradek.broker.dispatch;

import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.wire.codec.Message;

/// A request's position in the response order of its connection; implemented by the network layer.
/// The slot owns the request's frame. Exactly one of [#respond], [#completeWithoutResponse] and
/// [#close] is called, once, on any thread.
public interface ResponseSlot {
    /// Reports a parsed request for metrics and logging, just before its handler starts. For an
    /// envelope, this is called again with the inner request, which is then counted instead of the
    /// envelope. Called on the event loop.
    ///
    /// @param request owned by the handler; must not be retained
    default void onRequestStart(RequestContext context, Message request) {}

    /// Returns the charge for the parsed request, which the slot releases when it completes. The
    /// default never waits, for callers that bound their requests themselves. Called on the event
    /// loop.
    default HeapCharge requestCharge() {
        return ConnectionHeap.UNLIMITED.forRequest();
    }

    /// Dispatches the frame again once [#requestCharge] has that size. Called on the event loop.
    default void awaitHeap(long bytes) {
        close(CloseReason.MEMORY, "the heap has no room for a request");
    }

    /// Releases the frame before the response is ready, which lets a request start that may overlap
    /// with this one. Called on the event loop.
    void releaseFrame();

    /// Stops reading from the connection until the frame is released. Called on the event loop.
    default void pauseReading() {}

    /// Throttles the client: nothing is read from its connection for `timeMs`, while responses are
    /// still sent. Does nothing if the request did not arrive on the client's own connection, as
    /// with a forwarded request. Source: KIP-219.
    default void throttle(int timeMs) {}

    /// Completes the slot with a response, and takes ownership of it.
    void respond(OutgoingResponse response);

    /// Completes the slot without a response.
    void completeWithoutResponse();

    /// Completes the slot and closes the connection once earlier responses have been sent.
    void close(CloseReason reason, String detail);
}
